using Hhs.Actors.Collections;
using Hhs.Groups;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the tests for groups.</summary>
public static class GroupCalls
{
    private static IGroup<Forum> _forum = null!;
    private static LiveList<Post> _rows = null!;

    /// <summary>Joins the group, or opens the stored one if the invitation is null. Returns the user's id.</summary>
    [JSInvokable]
    public static async Task<string> OpenGroup(string? invitation)
    {
        _forum = invitation is null
            ? await Lab.Peer.Groups.OpenAsync<Forum>("group", null, LabJson.Default)
            : await Lab.Peer.Groups.JoinAsync<Forum>("group", invitation, LabJson.Default);
        _rows = _forum.Map(forum => forum.Posts).Live(post => post.Text);
        await _rows.Loaded;
        return _forum.Me;
    }

    /// <summary>Adds a post whose key is its text, and returns whether it counts in the end.</summary>
    [JSInvokable]
    public static async Task<bool> PostInGroup(string text) =>
        await (await _forum.TransactAsync((forum, tx) => tx.Put(forum.Posts, text, new Post(_forum.Me, text)))).WhenFinalAsync();

    [JSInvokable]
    public static Task RemoveInGroup(string text) => _forum.Map(forum => forum.Posts).RemoveAsync(text);

    /// <summary>Returns the texts of the live list. It makes no call of the peer.</summary>
    [JSInvokable]
    public static string GroupRows() => _rows.Error?.Message ?? $"[{string.Join(',', _rows.Select(row => row.Item.Text))}]";

    [JSInvokable]
    public static async Task<string> GroupAccess() => $"{(await _forum.StatusAsync()).Access}";
}
