using System.Text;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Writes the stores of one group, on a clock that starts at a fixed date. Their keys protect nothing.</summary>
/// <remarks>
/// The relay and Ann, who owns the group, have SQLite stores. Bob has the files of a page. Eve was a manager and is removed, so a second base follows.
/// Ann and Bob each have a snapshot, a refused loan in the review, and a post in the outbox. One post has a file, and one invitation is open.
/// From format 2 on, the group also has the <see cref="StoredBills"/>, and each outbox has typing.
/// </remarks>
public abstract class StoredClubs : Apps
{
    protected sealed record Post(string By, Attachment? File = null);

    protected sealed record Loan(string By);

    protected sealed record Club(MapMember<Post> Posts, MapMember<Loan> Loans);

    private readonly ShiftedClock _clock = new();

    protected async Task WriteStoresAsync()
    {
        await using var relay = await StartRelayAsync();
        await WriteRefusedLoansAsync(relay);
        await using (HhsPeer ann = StartDevice("ann", relay), bob = StartDevice("bob", relay))
        {
            var (ofAnn, ofBob) = (await OpenAsync(ann), await OpenAsync(bob));
            string eve = (await ofAnn.MembersAsync(Cancel)).Single(member => member.Right == MemberRight.Manage).Person;
            var bills = await StoredBills.OpenAsync(ann);
            await bills.WriteBeforeBaseAsync();
            await ofAnn.RemoveAsync(eve, cancel: Cancel);
            await Eventually.Holds(async () => await BasesAsync(ann, ofAnn) >= 2, "Ann has published the second base");
            await bills.WriteAfterBaseAsync();
            var file = await ann.Attachments.AddAsync(new MemoryStream(Encoding.UTF8.GetBytes(Plan)), "plan.txt", cancel: Cancel);
            Assert.True(await (await PostAsync(ofAnn, "plan", file)).WhenFinalAsync(Cancel));
            await Eventually.Holds(async () => (await ann.Attachments.StatusAsync(file, Cancel)).IsElsewhere, "the relay has the file");
            await Eventually.Holds(async () => (await bob.Attachments.StatusAsync(file, Cancel)).Here == file.Size, "Bob has the file");
            await HasFinalAsync(ofBob, "hello", "plan");
            await File.WriteAllTextAsync(FolderOf("invitation.txt"), await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
            await Eventually.Holds(async () => await ofBob.LinksAsync(Cancel) is [{ Used: 0 }], "Bob has the whole roster");
            await SyncAsync(ann);
            await SyncAsync(bob);
        }
        foreach (string name in Members)
        {
            await using var offline = StartDevice(name, relay: null);
            var club = await OpenAsync(offline);
            await PostAsync(club, $"unsent of {name}");
            await (await StoredBills.OpenAsync(offline)).TypeOfflineAsync(name);
            await Eventually.Holds(() => offline.Opened.Journal.Persistent!.Snapshots!.Read(club.Id) is not null, "the group has a snapshot");
        }
    }

    protected void PassDays(int days) => _clock.Shift += TimeSpan.FromDays(days);

    protected async Task<HhsNode> StartRelayAsync() => Ended(await HhsNode.StartAsync(
        new() { DataDirectory = FolderOf("relay"), Clock = _clock, Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } }));

    /// <summary>Starts a device, which is offline without a relay.</summary>
    protected HhsPeer StartDevice(string name, HhsNode? relay)
    {
        // The stores name the port that the relay had then.
        var device = new HhsPeer
        {
            Folder = FolderOf(name), Peers = relay is null ? [] : [$"{relay.Address()}"], Warn = Warnings.Enqueue,
            Connect = _ => relay is null ? throw new IOException("offline") : WebSocketFrames.ConnectAsync(relay.Address().Endpoint),
        };
        var environment = PeerEnvironment.Default with { Time = _clock, Snapshots = new(IdleEntriesMin: 1, ClosingEntriesMin: 1) };
        device.Lifetime = new ChosenStoreLifetime(device, environment, isPage: name == "bob");
        return Ended(device);
    }

    protected static Task<IGroup<Club>> OpenAsync(HhsPeer device) => device.Groups.OpenAsync<Club>("club", cancel: Cancel);

    protected static Task<TransactionOutcome> PostAsync(IGroup<Club> club, string key, Attachment? file = null) =>
        club.TransactAsync((all, tx) => tx.Put(all.Posts, key, new(club.Me, file)), Cancel);

    protected static Task HasFinalAsync(IGroup<Club> club, params string[] keys) => Eventually.Holds(
        async () => (await club.ReadFinalAsync(all => all.Posts, Cancel)).Keys.Order().SequenceEqual(keys.Order()), $"{string.Join(", ", keys)} are final");

    // Eve borrows the drill, while Ann and Bob do so offline.
    private async Task WriteRefusedLoansAsync(HhsNode relay)
    {
        await using var eve = StartDevice("eve", relay);
        await using (HhsPeer ann = StartDevice("ann", relay), bob = StartDevice("bob", relay))
        {
            var founded = await ann.Groups.OpenAsync<Club>("club", Rules, cancel: Cancel);
            string invitation = await founded.InviteAsync(MemberRight.Write, uses: 2, cancel: Cancel);
            await bob.Groups.JoinAsync<Club>("club", invitation, Cancel);
            string manager = (await eve.Groups.JoinAsync<Club>("club", invitation, Cancel)).Me;
            await Eventually.Holds(async () => (await founded.MembersAsync(Cancel)).Count == 3, "Ann lists her guests");
            await founded.SetRightAsync(manager, MemberRight.Manage, cancel: Cancel);
        }
        var ofEve = await OpenAsync(eve);
        await PostAsync(ofEve, "hello");
        Assert.True(await (await BorrowAsync(ofEve)).WhenFinalAsync(Cancel));
        foreach (string name in Members)
        {
            await using (var offline = StartDevice(name, relay: null))
                await File.WriteAllTextAsync(FolderOf($"{name}-refused.txt"), $"{(await BorrowAsync(await OpenAsync(offline))).Entry}", Cancel);
            await using var online = StartDevice(name, relay);
            await (await OpenAsync(online)).WatchReviewAsync(Cancel).FirstAsync(review => review.Count == 1, Cancel);
        }
    }

    private static async Task<int> BasesAsync(HhsPeer device, IGroup<Club> club) =>
        (await new GroupHandle(await device.FollowAsync(club.Id, Cancel)).LogAsync()).Seals.Count(seal => seal.Action == "base");

    private static Task<TransactionOutcome> BorrowAsync(IGroup<Club> club) => club.TransactAsync((all, tx) => tx.Put(all.Loans, "drill", new(club.Me)), Cancel);

    private static async Task SyncAsync(HhsPeer device)
    {
        await device.Opened.PrivateIndex.Home.UpdateAsync();
        Assert.True(await device.SyncAsync(Hang.Wait, Cancel));
    }

    protected static readonly string[] Members = ["ann", "bob"];

    protected const string Plan = "Dig on Monday.";

    private const string Rules = $$"""
        { "maps": { "Posts": { "add": { "Post in your own name.": "after.by == author" } },
                    "Loans": { "add": { "Borrow for yourself.": "after.by == author" } },
                    "Bills": {{StoredBills.Rules}} } }
        """;

    private sealed class ShiftedClock : TimeProvider
    {
        private readonly long _start = System.GetTimestamp();

        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero) + Shift + GetElapsedTime(_start);
    }
}
