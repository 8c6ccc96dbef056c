using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Samples;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Permissions and custom types. They behave alike on a node and in an app.</summary>
public abstract class PermissionsContract : Apps
{
    public sealed record Library(MapMember<Todo> Loans);

    /// <summary>Starts a device. The same name has the same store.</summary>
    protected abstract Task<IUser> OpenAsync(string name, HhsNode? relay = null);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_guest_reads_a_protected_map_list_and_log_and_writes_them_only_between_a_grant_and_a_revocation()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay));
        var team = await ann.TeamAsync();
        var rules = team.RequireAll("write");
        var (map, list, log) = (ann.Map("map", rules), ann.List("list", rules), ann.Log("log", rules));
        await Task.WhenAll(map.PutAsync("ann", new("milk")), list.AddAsync(new("milk")), log.AppendAsync(new("milk")));
        var (bobsMap, bobsList, bobsLog) = (bob.Map("map"), bob.List("list"), bob.Log("log"));
        await bobsMap.JoinAsync(await map.InviteAsync());
        await bobsList.JoinAsync(await list.InviteAsync());
        await bobsLog.JoinAsync(await log.InviteAsync());
        int count = 0;
        Func<Task>[] writes =
            [() => bobsMap.PutAsync("bob", new($"tea {++count}")), () => bobsList.AddAsync(new("tea")), () => bobsLog.AppendAsync(new("tea"))];
        ObjectHandle[] anns = [(await map.RecordAsync()).Object, (await list.Items.RecordAsync()).Object, (await log.LogAsync()).Object];

        await ReceiveAsync(bob, anns);
        Assert.Equal("milk", (await bobsMap.GetAsync("ann"))?.Text);
        foreach (var write in writes) await RefusedAsync("is not an identity", write);

        await team.GrantNowAsync(bob.Key, "write");
        await ReceiveAsync(bob, anns);
        foreach (var write in writes) await write();
        await Eventually.Holds(async () => await map.CountAsync() + await list.Items.CountAsync() + await log.CountAsync() == 6, "Ann has Bob's writes");

        await team.RevokeNowAsync(bob.Key.KeyId, "write");
        await ReceiveAsync(bob, anns);
        foreach (var write in writes) await RefusedAsync("does not have capability 'write'", write);
        Assert.Equal(2, await bobsMap.CountAsync());
        var found = await Task.WhenAll(bobsMap.CapabilitiesAsync(), bobsList.CapabilitiesAsync(), bobsLog.CapabilitiesAsync());
        Assert.All(found, permissions => Assert.Equal(team.Id, permissions.Id));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_manager_lets_a_newcomer_write_and_revokes_a_writer_while_the_creator_is_away_and_the_map_is_not_open()
    {
        var relay = await RelayAsync();
        var (ann, bob, eve) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay), await OpenAsync("eve", relay));
        var team = await ann.TeamAsync();
        await team.GrantNowAsync(bob.Key, "admin");
        await team.GrantNowAsync(eve.Key, "write");
        var forum = ann.Map("forum", team.RequireAll("write"));   // after the grants
        string invitation = await forum.InviteAsync();
        var record = (await forum.RecordAsync()).Object;
        foreach (var guest in (IUser[])[bob, eve])
        {
            await guest.Map("forum").JoinAsync(invitation);
            await ReceiveAsync(guest, record);
        }
        await eve.Map("forum").PutAsync("early", new("hello"));
        await ReceiveAsync(bob, await eve.FollowAsync(record.Id));
        foreach (var away in (IUser[])[ann, bob, eve]) await away.DisposeAsync();

        // Eve's device dials the relay that her invitation names.
        relay.Peers.Block(eve.Key.KeyId);
        await Eventually.Holds(async () => (await relay.Peers.ListAsync()).Count == 0, "all have left");
        eve = await OpenAsync("eve");
        await eve.Map("forum").PutAsync("late", new("spam"));
        await eve.DisposeAsync();
        (bob, var cy) = (await OpenAsync("bob", relay), await OpenAsync("cy", relay));
        var bobsTeam = new CapabilitiesHandle(await bob.FollowAsync(team.Id));
        await bobsTeam.RevokeNowAsync(eve.Key.KeyId, "write");
        await bobsTeam.GrantNowAsync(cy.Key, "write");

        await cy.Map("forum").JoinAsync(invitation);
        await ReceiveAsync(cy, await bob.FollowAsync(record.Id));
        await cy.Map("forum").PutAsync("new", new("hi"));
        relay.Peers.Unblock(eve.Key.KeyId);
        eve = await OpenAsync("eve", relay);
        foreach (var writer in (IUser[])[cy, eve]) await ReceiveAsync(bob, await writer.FollowAsync(record.Id));
        Assert.Equal(["early", "new"], (await bob.Map("forum").ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_manager_can_advance_an_object_with_the_default_rules_and_is_told_of_one_that_only_creators_may_advance()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay));
        var team = await ann.TeamAsync();
        var usual = await ann.OpenAsync("record", "usual", team.RequireAll("write"));
        var strict = await ann.OpenAsync("record", "strict", team.RequireAll("write") with { RefAdvance = [] });
        var unrelated = await ann.OpenAsync("record", "unrelated", team.RequireAll("admin"));
        await team.GrantNowAsync(bob.Key, "admin");
        await ReceiveAsync(bob, strict, usual, unrelated);
        var (bobsTeam, bobsUsual) = (new CapabilitiesHandle(await bob.FollowAsync(team.Id)), await bob.FollowAsync(usual.Id));

        await bobsTeam.GrantAsync(bob.Key.KeyId, "write");
        await RefusedAsync("does not have capability", () => new RecordHandle(bobsUsual).SetAsync("a", "b"));
        await bobsUsual.AdvanceReferenceAsync();
        await new RecordHandle(bobsUsual).SetAsync("a", "b");

        var refused = await RefusedAsync($"no effect yet in object {strict.Id}", () => bobsTeam.RevokeNowAsync(bob.Key.KeyId, "write"));
        Assert.DoesNotContain($"{unrelated.Id}", refused.Message, StringComparison.Ordinal);
        await RefusedAsync("does not have capability", () => new RecordHandle(bobsUsual).SetAsync("a", "c"));

        var stranger = NewKey();
        await RefusedAsync("may not grant or revoke 'admin'", () => bobsTeam.GrantNowAsync(stranger, "admin"));
        Assert.DoesNotContain($"{stranger.KeyId}", (await bobsTeam.ContentsAsync()).Identities);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_repeated_grant_writes_nothing_and_a_manager_may_enroll_only_while_being_a_manager()
    {
        var (ann, bob) = (await OpenAsync("ann"), NewKey());
        var team = await ann.TeamAsync();
        var notes = await ann.OpenAsync("text", "notes", team.RequireAll("write"));
        await RefusedAsync("there is no permission 'wirte'", () => team.GrantNowAsync(bob, "wirte"));
        await RefusedAsync("give the user's public key", () => team.GrantNowAsync(bob.KeyId, "write"));
        await RefusedAsync("is not enrolled", () => team.RevokeNowAsync(bob.KeyId, "write"));
        await RefusedAsync("is a creator", () => team.RevokeNowAsync(ann.Key.KeyId, "write"));
        Assert.Equal((1, 1), await EntriesAsync());

        await Task.WhenAll(team.GrantNowAsync(bob, "admin"), team.GrantNowAsync(bob, "admin"));
        Assert.Equal((5, 2), await EntriesAsync());
        Assert.True(await team.HasAsync(bob.KeyId, "enroll"));
        await team.RevokeNowAsync(bob.KeyId, "admin");
        Assert.False(await team.HasAsync(bob.KeyId, "enroll"));

        async Task<(int, int)> EntriesAsync() => ((await team.Object.StatusAsync()).Entries, (await notes.StatusAsync()).Entries);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_plain_grant_advances_neither_an_existing_object_nor_a_new_one()
    {
        var (ann, bob) = (await OpenAsync("ann"), NewKey());
        var team = await ann.TeamAsync();
        var before = await ann.OpenAsync("text", "before", team.RequireAll("write"));
        await team.AddIdentityAsync(bob);
        await team.GrantAsync(bob.KeyId, "write");
        var after = await ann.OpenAsync("text", "after", team.RequireAll("write"));
        Assert.Equal((1, 1), ((await before.StatusAsync()).Entries, (await after.StatusAsync()).Entries));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Each_type_gets_its_permissions_and_a_stored_name_with_other_permissions_or_none_is_refused()
    {
        string[] kinds = ["map", "list", "log", "text", "sequence", "values", "counter", "register", "record", "set", "growset"];
        var ann = await OpenAsync("ann");
        var (team, other) = (await ann.TeamAsync(), await ann.TeamAsync("other"));
        var ids = new Dictionary<string, ContentHash>();
        foreach (string kind in kinds)
        {
            await ann.OpenAsync(kind, $"open {kind}", null);
            ids[kind] = (await ann.OpenAsync(kind, kind, team.RequireAll("write"))).Id;
        }
        await ann.DisposeAsync();

        ann = await OpenAsync("ann");
        await (await ann.TeamAsync()).GrantNowAsync(NewKey(), "write");   // while none of the objects is open
        foreach (string kind in kinds)
        {
            var found = await ann.OpenAsync(kind, kind, team.RequireAll("write"));
            Assert.Equal((ids[kind], team.Id, 2), (found.Id, (await found.CapabilitiesAsync()).Id, (await found.StatusAsync()).Entries));
            await RefusedAsync("has no permissions", () => ann.OpenAsync(kind, $"open {kind}", team.RequireAll("write")));
            await RefusedAsync("another permissions object", () => ann.OpenAsync(kind, kind, other.RequireAll("write")));
            await RefusedAsync("does not need the permission 'admin'", () => ann.OpenAsync(kind, kind, team.RequireAll("admin")));
        }
        var unprotected = ann.Map("open map", team.RequireAll("write"));
        await RefusedAsync("has no permissions", () => unprotected.PutAsync("a", new("milk")));
        await RefusedAsync("has no permissions", () => unprotected.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel).AsTask());
        await RefusedAsync("without permissions", () => ann.Map("open map").CapabilitiesAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_guest_who_asks_for_permissions_joins_a_protected_map_and_is_refused_an_unprotected_one()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay));
        var (anns, bobs) = (await ann.TeamAsync(), await bob.TeamAsync());
        var (shared, joined) = (ann.Map("todos", anns.RequireAll("write")), bob.Map("todos", bobs.RequireAll("write")));
        await shared.PutAsync("ann", new("milk"));
        string open = await ann.Map("open").InviteAsync();

        await RefusedAsync("without the permissions", () => joined.JoinAsync(open));
        Assert.Equal(bobs.Id, (await joined.CapabilitiesAsync()).Id);
        await joined.JoinAsync(await shared.InviteAsync());
        Assert.Equal("milk", (await joined.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item?.Text);
        Assert.Equal(anns.Id, (await bob.Map("todos", bobs.RequireAll("write")).CapabilitiesAsync()).Id);

        // Another instance, which asks for no permissions, gives the name to the unprotected map.
        var moved = bob.Map("moved", bobs.RequireAll("write"));
        Assert.Equal(0, await moved.CountAsync());
        await bob.Map("moved").JoinAsync(open);
        await RefusedAsync("has no permissions", () => moved.PutAsync("bob", new("tea")));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_typed_space_takes_permissions_and_its_manager_grants_them_while_the_creator_is_away()
    {
        var relay = await RelayAsync();
        var (ann, bob, cy) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay), await OpenAsync("cy", relay));
        var (anns, bobs, cys) = (await ann.SpaceAsync("library", Protect), await bob.SpaceAsync("library", Protect), await cy.SpaceAsync("library", Protect));
        await (await anns.CapabilitiesAsync()).GrantNowAsync(bob.Key, "admin");
        var space = (await anns.SpaceAsync()).Object;
        foreach (var guest in (IReplicatedSpace<Library>[])[bobs, cys]) await guest.JoinAsync(await anns.InviteAsync());
        foreach (var guest in (IUser[])[bob, cy]) await ReceiveAsync(guest, space);
        await ann.SpaceAsync("open", options => options);
        await RefusedAsync("has no permissions", () => ann.SpaceAsync("open", Protect));
        await RefusedAsync("has no permissions", () => ann.UntypedSpaceAsync("open", Protect));
        await ann.DisposeAsync();

        await RefusedAsync("'write'", LendAsync);
        await (await bobs.CapabilitiesAsync()).GrantNowAsync(cy.Key, "write");
        await ReceiveAsync(cy, await bob.FollowAsync(space.Id));
        await LendAsync();
        await (await bobs.CapabilitiesAsync()).RevokeNowAsync(cy.Key.KeyId, "write");
        await ReceiveAsync(cy, await bob.FollowAsync(space.Id));
        await RefusedAsync("'write'", LendAsync);

        Task LendAsync() => cys.TransactAsync((library, tx) => tx.Put(library.Loans, "drill", new Todo("drill")));

        static SpaceOptions Protect(SpaceOptions space) => space with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["admin"] = [], ["write"] = ["admin"] },
            Requires = new Dictionary<string, string> { ["all"] = "write" },
        };
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_custom_type_enforces_its_rule_and_its_permissions_and_is_found_by_name_after_a_restart()
    {
        var (ann, bob) = (await OpenAsync("ann"), await OpenAsync("bob"));
        var team = await ann.TeamAsync();
        var create = Literal.Map.Of(("action", "create"), ("type", ScoresType.Id), ("seed", "game"));
        await Assert.ThrowsAsync<HhsException>(() => ann.CreateAsync(create.With("type", "example/unknown_v1"), "unknown"));
        var scores = await ann.CreateAsync(team.RequireAll("write").WriteTo(create, new ScoresType()), "scores");
        await RefusedAsync("a whole number", () => ReportAsync(scores, -1));
        await ReportAsync(scores, 7);
        foreach (var user in (IUser[])[ann, bob]) await user.DisposeAsync();

        var relay = await RelayAsync();
        (ann, bob) = (await OpenAsync("ann", relay), await OpenAsync("bob", relay));
        scores = await ann.FollowAsync((await ann.IdOfAsync("scores"))!.Value);
        await ReceiveAsync(bob, scores);
        var bobs = await bob.FollowAsync(scores.Id);
        await RefusedAsync("is not an identity", () => ReportAsync(bobs, 9));
        await (await scores.CapabilitiesAsync()).GrantNowAsync(bob.Key, "write");
        await ReceiveAsync(bob, scores);
        await ReportAsync(bobs, 9);
        await ReceiveAsync(ann, bobs);
        Assert.Equal(new Literal.Array(9, 7), (await scores.AskAsync<PlainValue>(new ObjectMessages.GetValue())).Value);

        static Task ReportAsync(ObjectHandle target, int score) => target.ApplyAsync(new ObjectMessages.Do("report", score));
    }

    // Waits until a user has all entries that the given copies have now.
    private static async Task ReceiveAsync(IUser user, params ObjectHandle[] copies)
    {
        foreach (var copy in copies)
        {
            await copy.Host.ShareAsync(copy.Id, Cancel);
            var (sent, own) = ((await copy.StatusAsync()).Frontier, await user.FollowAsync(copy.Id));
            await own.WhenHereAsync(Cancel);
            await Eventually.Holds(async () => !sent.Except(await own.LogAsync(Cancel).Select(entry => entry.Hash).ToListAsync(Cancel)).Any(), "all is here");
        }
    }

    private static PublicKey NewKey() => SecretKey.Generate(SystemRandom.Instance).PublicKey;

    private static async Task<HhsException> RefusedAsync(string says, Func<Task> call)
    {
        var refused = await Assert.ThrowsAnyAsync<HhsException>(call);
        Assert.Contains(says, refused.Message, StringComparison.Ordinal);
        return refused;
    }

    /// <summary>The calls that <see cref="HhsNode"/> and <see cref="HhsPeer"/> have in common.</summary>
    protected interface IUser : IAsyncDisposable
    {
        PublicKey Key { get; }

        Task<CapabilitiesHandle> TeamAsync(string name = "team");

        IReplicatedMap<Todo> Map(string name, AuthorityRules? rules = null);

        IReplicatedList<Todo> List(string name, AuthorityRules? rules = null);

        IReplicatedLog<Todo> Log(string name, AuthorityRules? rules = null);

        Task<IReplicatedSpace<Library>> SpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options);

        Task<SpaceHandle> UntypedSpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options);

        Task<ObjectHandle> HandleAsync(string kind, string name, AuthorityRules? rules);

        Task<ObjectHandle> CreateAsync(Literal.Map create, string name);

        Task<ContentHash?> IdOfAsync(string name);

        Task<ObjectHandle> FollowAsync(ContentHash id);

        async Task<ObjectHandle> OpenAsync(string kind, string name, AuthorityRules? rules) => kind switch
        {
            "map" => (await Map(name, rules).RecordAsync()).Object,
            "list" => (await List(name, rules).Items.RecordAsync()).Object,
            "log" => (await Log(name, rules).LogAsync()).Object,
            _ => await HandleAsync(kind, name, rules),
        };
    }

    protected static readonly TypeRegistry Types = TypeRegistry.BuiltIn.With(new ScoresType());

    protected static readonly Dictionary<string, string[]> Permissions = new() { ["admin"] = [], ["write"] = ["admin"] };
}
