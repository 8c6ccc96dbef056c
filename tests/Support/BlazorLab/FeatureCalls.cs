using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Samples;
using Hhs.Groups;
using Hhs.Model.Types.Authority;
using Hhs.Peer;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the tests of the peer's features.</summary>
public static class FeatureCalls
{
    private static IGroup<Forum>? _forum;

    [JSInvokable]
    public static Task Finish(string name, string key) => Lab.Map(name).UpdateAsync(key, todo => todo with { Done = true });

    /// <summary>Returns the open items that have a prefix or one of some texts, in descending order.</summary>
    [JSInvokable]
    public static async Task<string> Query(string name, string prefix, string[] others)
    {
        var query = Lab.Map(name).Where(todo => !todo.Done && (todo.Text.StartsWith(prefix) || others.Contains(todo.Text)));
        return string.Join(',', (await query.OrderByDescending(todo => todo.Text).ToListAsync()).Select(row => row.Value.Text));
    }

    [JSInvokable]
    public static async Task<string> Rejected(string name) =>
        string.Join(',', (await Lab.Peer.RejectedAsync(name, LabJson.Default.Todo)).Select(write => $"{write.Item?.Text}: {write.Reason}"));

    [JSInvokable]
    public static async Task<string> HashOfFile(string name, string key)
    {
        await using var file = await Lab.Peer.Attachments.OpenAsync((await Lab.Map(name).GetAsync(key))!.File!);
        return Convert.ToHexString(await SHA256.HashDataAsync(file));
    }

    /// <summary>Reads an attachment without awaiting, which a browser cannot do beyond the first piece.</summary>
    [JSInvokable]
    public static async Task ReadBlocking(string name, string key)
    {
        await using var file = await Lab.Peer.Attachments.OpenAsync((await Lab.Map(name).GetAsync(key))!.File!);
        file.CopyTo(Stream.Null);
    }

    /// <summary>Appends to the notes of a row, and returns them.</summary>
    [JSInvokable]
    public static async Task<string> AddNote(string name, string key, string note)
    {
        var rows = Lab.Peer.Rows(name);
        var visits = rows.Table(LabJson.Default.Visit);
        await rows.TransactAsync(tx => tx.Update(visits, key, visit => visit with { Notes = visit.Notes + note }));
        return (await visits.GetAsync(key))!.Notes;
    }

    [JSInvokable]
    public static Task<string> Invite(string name) => Lab.Map(name).InviteAsync(MemberRight.Write);

    [JSInvokable]
    public static Task Join(string name, string invitation) => Lab.Map(name).JoinAsync(invitation);

    [JSInvokable]
    public static async Task JoinForum(string invitation) => _forum = await Lab.Peer.Groups.JoinAsync<Forum>("forum", invitation, LabJson.Default);

    /// <summary>Posts in a name, or in the user's own if it is null.</summary>
    [JSInvokable]
    public static async Task AddPost(string? by, string text) =>
        await _forum!.Map(forum => forum.Posts).PutAsync(text, new(by ?? _forum.Me, text));

    [JSInvokable]
    public static async Task<string> Posts() =>
        string.Join(',', (await _forum!.Map(forum => forum.Posts).ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));

    /// <summary>Creates a poll, which is a custom type, votes in it, and returns the ids of its permissions and of the poll.</summary>
    [JSInvokable]
    public static async Task<string[]> Vote(string option)
    {
        var people = await Lab.Peer.CapabilitiesAsync("people", new Dictionary<string, string[]> { ["voter"] = ["creator"] });
        var needs = new Dictionary<string, string> { ["vote"] = "voter", ["close"] = "voter" };
        var poll = await Lab.Peer.CreateAsync(PollType.Create("lunch", new AuthorityRules($"{people.Id}", needs, [], true), "soup", "salad"));
        await poll.AdvanceReferenceAsync();
        await poll.ApplyAsync(new PollMessages.Write(PollType.Vote(option)));
        return [$"{people.Id}", $"{poll.Id}"];
    }

    /// <summary>Writes and reads an item without source-generated metadata. The code reads only some of its properties.</summary>
    [JSInvokable]
    public static async Task<string> PutByReflection(string name)
    {
        var map = Lab.Peer.Map<Chore>(name);
        await map.PutAsync("dishes", new() { Title = "dishes", Due = new(2030, 1, 2), Tags = ["home"], Step = new("rinse", 2) });
        return (await map.Where(chore => chore.Due.Year == 2030).ToListAsync()).Single().Value.Title;
    }

    /// <summary>The same with a class of .NET, which is trimmed.</summary>
    [JSInvokable]
    public static Task PutTrimmedByReflection(string name) => Lab.Peer.Map<Tuple<string, int>>(name).PutAsync("pair", new("one", 1));

    /// <summary>Uses the other data types once, and returns what each of them reads.</summary>
    [JSInvokable]
    public static async Task<string> UseOtherTypes()
    {
        var list = Lab.Peer.List("steps/a", LabJson.Default.Todo);
        await list.AddAsync(new("second"));
        await list.InsertAsync(0, new("first"));
        var log = Lab.Peer.Log("private log", LabJson.Default.Todo, isPrivate: true);
        await log.AppendAsync(new("logged"));
        var text = await Lab.Peer.TextAsync("notes/a");
        await text.InsertAsync(0, "typed");
        var shop = await Lab.Peer.ServerSpaceAsync<Shop>("shops/a");
        var sale = await shop.TransactAsync((members, tx) => tx.Increment(members.Stock, "pen", 2).Put(members.Orders, "pens", new Todo("pens")));
        object?[] results =
        [
            (await list.ToListAsync())[0].Item?.Text, (await log.ReadAsync())[0].Item?.Text, await text.TextAsync(), await sale.WhenFinalAsync(),
            (await text.Object.HistoryAsync()).Count > 0, (await Lab.Peer.Devices.WordsAsync())?.Split(' ').Length,
        ];
        return string.Join(',', results);
    }

    [JSInvokable]
    public static async Task SaveFile(string name, string key) => await Lab.Peer.Attachments.SaveAsync((await Lab.Map(name).GetAsync(key))!.File!, "/");

    [JSInvokable]
    public static Task OpenWithStoreKey() => new HhsPeer { Folder = "encrypted", StoreKey = new byte[32] }.OpenAsync();

    private sealed class Chore
    {
        public string Title { get; set; } = "";

        public DateOnly Due { get; init; }

        public List<string> Tags { get; set; } = [];

        public ChoreStep? Step { get; set; }
    }

    private sealed record ChoreStep(string Name, int Minutes);
}
