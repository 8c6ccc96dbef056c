using Hhs.Actors.Collections;
using Hhs.Groups;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the benchmark <c>blazor-forum</c>. Each returns the text of the top row of a live list.</summary>
public static class ForumCalls
{
    private static IGroup<Forum> _forum = null!;
    private static LiveList<Post> _rows = null!;

    /// <summary>Joins the forum, or opens the stored one if the invitation is null.</summary>
    [JSInvokable]
    public static async Task<string> ShowForum(string? invitation)
    {
        _forum = invitation is null
            ? await Lab.Peer.Groups.OpenAsync<Forum>("forum", null, LabJson.Default)
            : await Lab.Peer.Groups.JoinAsync<Forum>("forum", invitation, LabJson.Default);
        _rows = _forum.Map(forum => forum.Posts).OrderByDescending(post => post.Text).Take(50).Live();
        await _rows.Loaded;
        return _rows[0].Item.Text;
    }

    [JSInvokable]
    public static async Task<string> PostInForum(string text)
    {
        await _forum.Map(forum => forum.Posts).AddAsync(new(_forum.Me, text));
        await _rows.WhenCurrentAsync();
        return _rows[0].Item.Text;
    }
}
