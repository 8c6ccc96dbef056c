using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Peer.Tests.App;

/// <summary>The contract for permissions, in an app.</summary>
public sealed class AppPermissionsTests : PermissionsContract
{
    protected override Task<IUser> OpenAsync(string name, HhsNode? relay = null) => Task.FromResult<IUser>(
        new User(Ended(new HhsPeer { Folder = FolderOf(name), Peers = relay is null ? [] : [$"{relay.Address()}"], Types = Types, Warn = Warnings.Enqueue })));

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_of_the_server_takes_no_authority()
    {
        var rules = (await Start("ann").CapabilitiesAsync("team", Permissions)).RequireAll("write");
        var app = Ended(new HhsPeer { Folder = FolderOf("bob"), Server = new("http://127.0.0.1/sync") });   // It never opens, so it dials nothing.
        Assert.Throws<InvalidOperationException>(() => app.Map<Todo>("todos", rules));
        Assert.Throws<InvalidOperationException>(() => app.List<Todo>("todos", rules));
        Assert.Throws<InvalidOperationException>(() => app.Log<Todo>("todos", rules));
        await Assert.ThrowsAsync<InvalidOperationException>(() => app.TextAsync("notes", rules));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task New_permissions_that_manage_themselves_are_refused()
    {
        var app = Start("ann");
        var cycle = new Dictionary<string, string[]> { ["add"] = ["lead"], ["admin"] = ["lead"], ["lead"] = ["admin"] };
        var direct = new Dictionary<string, IReadOnlyList<string>> { ["admin"] = ["admin"] };

        var ofObject = await Assert.ThrowsAsync<HhsException>(() => app.CapabilitiesAsync("team", cycle));
        var ofSpace = await Assert.ThrowsAsync<HhsException>(() => app.SpaceAsync("shop", space => space with { Capabilities = direct }));

        Assert.All([ofObject, ofSpace], refused => Assert.Contains("'admin' would manage itself", refused.Message, StringComparison.Ordinal));
        await app.CapabilitiesAsync("team", Permissions);
    }

    private sealed class User(HhsPeer app) : IUser
    {
        public PublicKey Key { get; } = app.PublicKey;

        public Task<CapabilitiesHandle> TeamAsync(string name = "team") => app.CapabilitiesAsync(name, Permissions);

        public IReplicatedMap<Todo> Map(string name, AuthorityRules? rules = null) =>
            rules is null ? app.Map(name, TodoJson.Default.Todo) : app.Map(name, TodoJson.Default.Todo, rules);

        public IReplicatedList<Todo> List(string name, AuthorityRules? rules = null) =>
            rules is null ? app.List(name, TodoJson.Default.Todo) : app.List(name, TodoJson.Default.Todo, rules);

        public IReplicatedLog<Todo> Log(string name, AuthorityRules? rules = null) =>
            rules is null ? app.Log(name, TodoJson.Default.Todo) : app.Log(name, TodoJson.Default.Todo, rules);

        public Task<IReplicatedSpace<Library>> SpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options) => app.SpaceAsync<Library>(name, options);

        public Task<SpaceHandle> UntypedSpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options) => app.SpaceAsync(name, options);

        public async Task<ObjectHandle> HandleAsync(string kind, string name, AuthorityRules? rules) => kind switch
        {
            "text" => (await (rules is null ? app.TextAsync(name) : app.TextAsync(name, authority: rules))).Object,
            "sequence" => (await (rules is null ? app.SequenceAsync(name) : app.SequenceAsync(name, authority: rules))).Object,
            "values" => (await (rules is null ? app.LogAsync(name) : app.LogAsync(name, authority: rules))).Object,
            "counter" => (await (rules is null ? app.CounterAsync(name) : app.CounterAsync(name, authority: rules))).Object,
            "register" => (await (rules is null ? app.RegisterAsync(name) : app.RegisterAsync(name, authority: rules))).Object,
            "record" => (await (rules is null ? app.RecordAsync(name) : app.RecordAsync(name, authority: rules))).Object,
            "set" => (await (rules is null ? app.SetAsync(name) : app.SetAsync(name, authority: rules))).Object,
            "growset" => (await (rules is null ? app.GrowSetAsync(name) : app.GrowSetAsync(name, authority: rules))).Object,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

        public async Task<ObjectHandle> CreateAsync(Literal.Map create, string name)
        {
            var created = await app.CreateAsync(create);
            await app.NameAsync(created.Id, name);
            return created;
        }

        public Task<ContentHash?> IdOfAsync(string name) => app.IdOfAsync(name);

        public Task<ObjectHandle> FollowAsync(ContentHash id) => app.FollowAsync(id);

        public ValueTask DisposeAsync() => app.DisposeAsync();
    }
}
