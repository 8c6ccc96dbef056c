using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Presence;

/// <summary>Presence between real nodes.</summary>
public sealed class PresenceTests : IDisposable
{
    private static readonly HhsSettings Patient = new() { Objects = new() { FetchTimeout = Hang.Wait }, Introduce = false };
    private static readonly HhsSettings Listening = Patient with { Listen = [new("ws://127.0.0.1:0")] };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-presence-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_forwards_presence_of_an_unloaded_idle_object_and_starts_its_presence_actor_only_when_needed()
    {
        var relaying = Listening with
        {
            Relay = new() { Enabled = true }, DataDirectory = _folder.FullName, Objects = new() { PassivateAfter = TimeSpan.FromSeconds(1) },
        };
        await using HhsNode ann = await HhsNode.StartAsync(Patient with { Name = "Ann" }), bob = await HhsNode.StartAsync(Patient);
        var notes = await ann.Objects.CreateAsync<TextHandle>("notes");
        var (anns, bobs) = (notes.Object, await bob.FollowAsync(notes.Id, Cancel));
        await using (var before = await StartRelayAsync()) await bobs.WhenHereAsync(Cancel);
        Assert.All((HhsNode[])[ann, bob], node => Assert.Null(node.Actors("mesh/presence")));
        await using var relay = await StartRelayAsync();   // after a start, objects sleep
        Assert.Null(relay.Actors("mesh/presence"));

        await anns.Presence.SetAsync(Literal.Map.Of(("status", "reading")), Cancel);
        await bobs.Presence.SetAsync(Named("Bob"), Cancel);
        var people = await SeesAsync(bobs, "Ann Bob");
        Assert.Equal("""{"name":"Ann","status":"reading"}""", Assert.Single(people, one => !one.IsMe).Value.ToString());
        await SeesAsync(anns, "Ann Bob");
        await anns.Presence.RemoveAsync("status", Cancel);
        await bobs.Presence.ChangesAsync(Cancel).FirstAsync(now => now.All(one => !one.Value.Has("status")), Cancel);
        await anns.Presence.SetAsync(null, Cancel);
        await SeesAsync(bobs, "Bob");
        Assert.NotNull(relay.Actors("mesh/presence"));

        // The peers' sync may have woken it. Then it falls asleep again, although presence passes all the time.
        int round = 0;
        await Eventually.Holds(async () =>
        {
            await anns.Presence.SetAsync(Named($"Ann{++round}"), Cancel);
            await SeesAsync(bobs, $"Ann{round} Bob");
            return !IsAwake();
        }, "presence has passed while the object sleeps");
        await Eventually.Holds(async () =>
        {
            await notes.InsertAsync(0, "this wakes it");
            return IsAwake();
        }, "an object that is awake is counted");

        bool IsAwake() => relay.Actors("objects")!.ChildCount > 1;   // one child speaks for all that sleep

        async Task<HhsNode> StartRelayAsync()
        {
            var started = await HhsNode.StartAsync(relaying);
            foreach (var node in (HhsNode[])[ann, bob]) node.Peers.Add(started.Address());
            return started;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_members_read_presence_of_an_encrypted_object_and_a_removed_member_reads_no_new_presence()
    {
        await using var relay = await HhsNode.StartAsync(Listening with { Relay = new() { Enabled = true } });
        var guest = Patient with { Peers = [relay.Address()] };
        await using HhsNode ann = await HhsNode.StartAsync(guest), bob = await HhsNode.StartAsync(guest), eve = await HhsNode.StartAsync(guest);
        var anns = (await ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        await anns.Presence.SetAsync(Named("Ann"), Cancel);
        var bobs = await bob.JoinAsync(await anns.InviteAsync(MemberRight.Read, cancel: Cancel), Cancel);
        var (eves, relays) = (await eve.FollowAsync(anns.Id, Cancel), await relay.FollowAsync(anns.Id, Cancel));
        await bobs.Presence.SetAsync(Named("Bob"), Cancel);
        await eves.Presence.SetAsync(Named("Eve"), Cancel);
        await SeesAsync(anns, "Ann Bob");
        await SeesAsync(bobs, "Ann Bob");

        // Upkeep closes the spent invitation, which calls for a new key although nobody writes.
        await anns.ApplyAsync(new LinkMessages.Tend(), Cancel);
        await anns.Presence.SetAsync(Named("Anna"), Cancel);
        await SeesAsync(bobs, "Anna Bob");
        await anns.Presence.SetAsync(Named("Ann"), Cancel);
        Assert.Empty(await relays.Presence.ChangesAsync(Cancel).FirstAsync(Cancel));
        Assert.True(Assert.Single(await eves.Presence.ChangesAsync(Cancel).FirstAsync(Cancel)).IsMe);

        await anns.AddMemberAsync(await eve.Devices.CardAsync(Cancel), MemberRight.Read, Cancel);
        await SeesAsync(eves, "Ann Bob Eve");
        await SeesAsync(bobs, "Ann Bob Eve");

        // Eve hears all presence from here on, and the news of her removal, too.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var overheard = eves.Presence.ChangesAsync(end.Token).AnyAsync(people => people.Any(one => one.Name == "Secret"), end.Token).AsTask();
        await anns.RemoveMemberAsync(eve.KeyId, Cancel);
        await anns.Presence.SetAsync(Named("Secret"), Cancel);
        await SeesAsync(bobs, "Bob Secret");
        await SeesAsync(eves, "Eve");
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => overheard);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_that_is_removed_from_the_allow_list_receives_no_more_presence()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(Patient with { Peers = [ann.Address()] });
        var (notes, other) = ((await ann.Objects.CreateAsync<TextHandle>()).Object, (await ann.Objects.CreateAsync<SetHandle>()).Object);
        var (bobsNotes, bobsOther) = (await bob.FollowAsync(notes.Id, Cancel), await bob.FollowAsync(other.Id, Cancel));
        await notes.Presence.SetAsync(Named("Ann"), Cancel);
        await SeesAsync(bobsNotes, "Ann");

        await ann.Peers.OfferToAsync(notes.Id, new Audience.Keys([ann.KeyId]), Cancel);
        await Eventually.Holds(async () => (await bobsNotes.ProgressAsync(Cancel)).Peers == 0, "Bob takes part no more");
        await (await ann.OpenAsync(notes.Id, Cancel)).Presence.SetAsync(Named("Secret"), Cancel);
        await other.Presence.SetAsync(Named("Later"), Cancel);
        await SeesAsync(bobsOther, "Later");
        Assert.DoesNotContain(await bobsNotes.Presence.ChangesAsync(Cancel).FirstAsync(Cancel), one => one.Name == "Secret");

        await ann.Peers.OfferToAsync(notes.Id, new Audience.Everyone(), Cancel);
        await SeesAsync(bobsNotes, "Ann Secret");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_presence_updates_apply_in_order_an_oversized_one_is_refused_and_watching_ends_with_the_node()
    {
        var node = await HhsNode.StartAsync(new() { IsOffline = true });
        var diary = (await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        var values = Enumerable.Range(0, 50).Select(i => i == 25 ? null : Literal.Map.Of(("name", $"{i}"), ($"f{i / 10}", i)));
        await Task.WhenAll(values.Select(value => diary.Presence.SetAsync(value, Cancel)));
        var tooLong = await Assert.ThrowsAsync<HhsException>(() => diary.Presence.SetAsync(Named(new string('a', 1000)), Cancel));
        Assert.Equal(RejectCode.OverLimit, tooLong.Why.Code);
        await diary.Presence.SetAsync(Literal.Map.Empty, Cancel);

        await using var people = diary.Presence.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await people.MoveNextAsync());
        Assert.Equal("""{"f2":29,"f3":39,"f4":49,"name":"49"}""", Assert.Single(people.Current).Value.ToString());
        var next = people.MoveNextAsync().AsTask();
        await node.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => next);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => diary.Presence.SetAsync(Named("late"), Cancel));
    }

    private static Literal.Map Named(string name) => Literal.Map.Of(("name", name));

    private static async Task<IReadOnlyList<PresentPerson>> SeesAsync(ObjectHandle handle, string names) =>
        await handle.Presence.ChangesAsync(Cancel)
            .FirstAsync(people => string.Join(' ', people.Select(one => one.Name).Order(StringComparer.Ordinal)) == names, Cancel);
}
