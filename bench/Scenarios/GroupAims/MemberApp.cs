using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Bench.RuledSpaces;
using Hhs.Model.Hashing;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The two formats that are compared.</summary>
internal enum Format
{
    Group,
    Space,
}

/// <summary>A member's app, which makes the same calls on a group and on a space with rules.</summary>
internal sealed class MemberApp(HhsPeer peer) : IAsyncDisposable
{
    private IReplicatedMap<Post> _posts = null!;
    private Func<Action<Coop, Transaction>, Task<TransactionOutcome>> _transact = null!;
    private Func<int, Task<string>> _invite = null!;
    private string _me = "";

    public ContentHash Id { get; private set; }

    /// <summary>Joins by an invitation, or founds the forum if there is none.</summary>
    public static async Task<MemberApp> OpenAsync(Format format, HhsPeer peer, string? invitation)
    {
        var app = new MemberApp(peer);
        await (format == Format.Group ? app.OpenGroupAsync(invitation) : app.OpenSpaceAsync(invitation));
        return app;
    }

    public Task<string> InviteAsync(int uses) => _invite(uses);

    /// <summary>Adds a post. Its number must be the highest so far.</summary>
    public Task<TransactionOutcome> PostAsync(int number) =>
        _transact((coop, change) => change.Put(coop.Posts, Town.KeyOf(number), new(_me, number, Town.TextOf(number))));

    /// <summary>Reads the first screen's posts, and returns the newest one's number.</summary>
    public async Task<long> NewestAsync() =>
        await _posts.Where(post => post.ReplyTo == null).OrderByDescending(post => post.At).Take(GroupScreen.PageSize).ToListAsync() is [var newest, ..]
            ? newest.Value.At
            : -1;

    public async Task WhenShownAsync(int number)
    {
        while (await _posts.GetAsync(Town.KeyOf(number)) is null) await Task.Delay(5);
    }

    public ValueTask DisposeAsync() => peer.DisposeAsync();

    private async Task OpenGroupAsync(string? invitation)
    {
        var group = await (invitation is null ? peer.Groups.OpenAsync<Coop>(Name, GroupLog.Rules) : peer.Groups.JoinAsync<Coop>(Name, invitation));
        (Id, _me, _posts) = (group.Id, group.Me, group.Map(coop => coop.Posts));
        (_transact, _invite) = (build => group.TransactAsync(build), uses => group.InviteAsync(MemberRight.Write, uses));
    }

    private async Task OpenSpaceAsync(string? invitation)
    {
        var space = await (invitation is null ? peer.RuledSpaceAsync<Coop>(Name, GroupLog.Rules) : peer.JoinSpaceAsync<Coop>(Name, invitation));
        (Id, _me, _posts) = ((await space.SpaceAsync()).Object.Id, await space.AuthorAsync(), space.Map(coop => coop.Posts));
        (_transact, _invite) = (build => space.TransactAsync(build), uses => space.InviteAsync(MemberRight.Write, uses));
    }

    private const string Name = "coop";

    private sealed record Post(string By, long At, string Text, string? ReplyTo = null);

    private sealed record Coop(MapMember<Post> Posts);
}
