using Hhs.Actors.Collections;
using Hhs.Groups;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the tests for groups.</summary>
public static class GroupCalls
{
    private static IGroup<Club> _club = null!;
    private static LiveList<Post> _rows = null!;

    /// <summary>Joins the group, or opens the stored one if the invitation is null. Returns the user's id.</summary>
    [JSInvokable]
    public static async Task<string> OpenGroup(string? invitation)
    {
        _club = invitation is null
            ? await Lab.Peer.Groups.OpenAsync<Club>("group", null, LabJson.Default)
            : await Lab.Peer.Groups.JoinAsync<Club>("group", invitation, LabJson.Default);
        _rows = _club.Map(club => club.Posts).Live(post => post.Text);
        await _rows.Loaded;
        return _club.Me;
    }

    /// <summary>Adds a post whose key is its text, and returns whether it counts in the end.</summary>
    [JSInvokable]
    public static async Task<bool> PostInGroup(string text) =>
        await (await _club.TransactAsync((club, tx) => tx.Put(club.Posts, text, new Post(_club.Me, text)))).WhenFinalAsync();

    [JSInvokable]
    public static Task RemoveInGroup(string text) => _club.Map(club => club.Posts).RemoveAsync(text);

    /// <summary>Returns the texts of the live list. It makes no call of the peer.</summary>
    [JSInvokable]
    public static string GroupRows() => _rows.Error?.Message ?? $"[{string.Join(',', _rows.Select(row => row.Item.Text))}]";

    [JSInvokable]
    public static async Task<string> GroupAccess() => $"{(await _club.StatusAsync()).Access}";

    /// <summary>Returns the agenda in its order, with all properties of each topic but its place.</summary>
    [JSInvokable]
    public static async Task<string> Agenda()
    {
        var topics = (await _club.Map(club => club.Agenda).ToDictionaryAsync()).Values;
        return string.Join('|', topics.Select(topic => FormattableString.Invariant($"{topic.Title} {topic.Cost} {topic.Due:u} {topic.Minutes}")));
    }

    [JSInvokable]
    public static Task AddTopic(string title, decimal cost, DateTimeOffset due) => _club.Map(club => club.Agenda).PutAsync(title, new(title, "", cost, due));

    [JSInvokable]
    public static Task MoveTopic(string key, string before) => _club.TransactAsync((club, tx) => tx.Move(club.Agenda, key, before));

    [JSInvokable]
    public static Task SetCost(string key, decimal cost) => _club.TransactAsync((club, tx) => tx.Set(club.Agenda, key, topic => topic.Cost, cost));

    [JSInvokable]
    public static async Task TypeMinutes(string key, int index, string text)
    {
        await using var typing = (await _club.TextAsync(club => club.Agenda, key, topic => topic.Minutes)).Typing();
        await typing.InsertAsync(index, text);
    }

    /// <summary>Waits for a final rollback, retries it, and returns its reason.</summary>
    [JSInvokable]
    public static async Task<string> RetryInGroup()
    {
        var lost = (await _club.WatchReviewAsync().FirstAsync(review => review is [{ Account.IsFinal: true }]))[0];
        await (await lost.RetryAsync()).WhenFinalAsync();
        return lost.Reason;
    }

    /// <summary>Takes back the latest write of a topic, and returns its author and the cost that it has replaced.</summary>
    [JSInvokable]
    public static async Task<string> RevertTopic(string key)
    {
        var latest = (await _club.HistoryAsync(club => club.Agenda, key))[0];
        await _club.RevertAsync(latest);
        return FormattableString.Invariant($"{latest.Author} {latest.ChangesOf(club => club.Agenda)[0].Before!.Cost}");
    }
}
