using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The devices and relays of a test with one group: a forum, a list of tools to borrow, and a time bank.</summary>
public abstract partial class Clubs : Apps
{
    protected sealed record Post(string By, string Text, string? ReplyTo = null)
    {
        [Version] public string? Version { get; init; }
    }

    protected sealed record Loan(string By);

    protected sealed record Account(long Minutes);

    protected sealed record Club(MapMember<Post> Posts, MapMember<Loan> Loans, MapMember<Account> Accounts);

    [JsonSerializable(typeof(Post)), JsonSerializable(typeof(Loan)), JsonSerializable(typeof(Account))]
    protected sealed partial class ClubJson : JsonSerializerContext;

    protected const string Rules = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Posts": { "add": { "Post in your own name.": "after.by == author" }, "edit": { "Edit your own posts.": "before.by == author" } },
            "Loans": { "add": { "Borrow for yourself.": "after.by == author" }, "remove": { "Return your own loans.": "before.by == author" } },
            "Accounts": { "add": { "Managers open accounts.": "right != 'write'" },
              "edit": { "Spend your own time.": "key == author || after.minutes > before.minutes" },
              "check": { "Not enough time.": "after.minutes >= 0" } } } }
        """;

    /// <summary>Starts the test's relay. After a restart it has the same store and key, but another port.</summary>
    protected async Task<HhsNode> StoringRelayAsync() =>
        Ended(await HhsNode.StartAsync(new() { DataDirectory = FolderOf("relay"), Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } }));

    protected async Task<HhsNode> NodeAsync(string name, params HhsNode[] peers) => Ended(await HhsNode.StartAsync(
        new() { DataDirectory = FolderOf(name), Listen = [new("ws://127.0.0.1:0")], Peers = [.. peers.Select(peer => peer.Address())] }));

    /// <summary>Replaces the folder of a stopped host by a copy of another.</summary>
    protected void CopyFolder(string from, string to)
    {
        if (Directory.Exists(FolderOf(to))) Directory.Delete(FolderOf(to), recursive: true);
        foreach (string file in Directory.GetFiles(FolderOf(from), "*", SearchOption.AllDirectories))
        {
            string copy = Path.Join(FolderOf(to), Path.GetRelativePath(FolderOf(from), file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    protected static Task<IGroup<Club>> OpenAsync(UserGroups groups) => groups.OpenAsync<Club>("club", Rules, cancel: Cancel);

    protected static Task<IGroup<Club>> JoinAsync(UserGroups groups, string invitation) => groups.JoinAsync<Club>("club", invitation, Cancel);

    protected static async Task<IGroup<Club>> AdmitAsync(IGroup<Club> club, UserGroups guest, MemberRight right = MemberRight.Write)
    {
        var joined = await JoinAsync(guest, await club.InviteAsync(right, cancel: Cancel));
        await ListsAsync(club, joined.Me, right);
        return joined;
    }

    protected static Task ListsAsync(IGroup<Club> club, string person, MemberRight right) => Eventually.Holds(
        async () => (await club.MembersAsync(Cancel)).Any(member => member.Person == person && member.Right == right), "the guest is listed");

    protected static Task<TransactionOutcome> PostAsync(IGroup<Club> club, string text) =>
        club.TransactAsync((all, tx) => tx.Put(all.Posts, text, new(club.Me, text)), Cancel);

    protected static Task<TransactionOutcome> BorrowAsync(IGroup<Club> club, string tool) =>
        club.TransactAsync((all, tx) => tx.Put(all.Loans, tool, new(club.Me)), Cancel);

    protected static async Task FinalAsync(Task<TransactionOutcome> write) => Assert.True(await (await write).WhenFinalAsync(Cancel));

    protected static async Task<string[]> TextsAsync(IGroup<Club> club) => [.. (await club.ReadAsync(all => all.Posts, Cancel)).Keys.Order()];

    protected static Task ShowsAsync(IGroup<Club> club, params string[] texts) =>
        Eventually.Holds(async () => (await TextsAsync(club)).SequenceEqual(texts.Order()), $"the posts are {string.Join(", ", texts)}");

    protected static ValueTask<GroupStatus> WhenAsync(IGroup<Club> club, Func<GroupStatus, bool> holds) =>
        club.WatchStatusAsync(Cancel).FirstAsync(holds, Cancel);

    protected static async Task RefusedAsync(string words, Func<Task> call) =>
        Assert.Contains(words, (await Assert.ThrowsAnyAsync<HhsException>(call)).Message, StringComparison.Ordinal);

    // The text depends on how far the call has got, so the wait grows until it is the expected one.
    protected static Task CancelledAsync(string awaited, Func<CancellationToken, Task> call)
    {
        var wait = TimeSpan.FromMilliseconds(50);
        return Eventually.Holds(async () =>
        {
            using var soon = new CancellationTokenSource(wait *= 1.5);
            var cancelled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call(soon.Token));
            return cancelled.Message.Contains(awaited, StringComparison.Ordinal);
        }, $"the call waits for {awaited}");
    }
}
