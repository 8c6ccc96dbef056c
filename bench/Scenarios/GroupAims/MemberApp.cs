using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Model.Hashing;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>A member's app.</summary>
internal sealed class MemberApp : IAsyncDisposable
{
    private readonly HhsPeer _peer;
    private readonly IGroup<Coop> _group;
    private readonly IReplicatedMap<Post> _posts;

    private MemberApp(HhsPeer peer, IGroup<Coop> group) => (_peer, _group, _posts) = (peer, group, group.Map(coop => coop.Posts));

    public ContentHash Id => _group.Id;

    /// <summary>Joins by an invitation, or founds the forum if there is none.</summary>
    public static async Task<MemberApp> OpenAsync(HhsPeer peer, string? invitation) =>
        new(peer, await (invitation is null ? peer.Groups.OpenAsync<Coop>(Name, Town.Rules) : peer.Groups.JoinAsync<Coop>(Name, invitation)));

    public Task<string> InviteAsync(int uses) => _group.InviteAsync(MemberRight.Write, uses);

    /// <summary>Adds a post. Its number must be the highest so far.</summary>
    public Task<TransactionOutcome> PostAsync(int number) =>
        _group.TransactAsync((coop, change) => change.Put(coop.Posts, Town.KeyOf(number), new(_group.Me, number, Town.TextOf(number))));

    /// <summary>Reads the first screen's posts, and returns the newest one's number.</summary>
    public async Task<long> NewestAsync() =>
        await _posts.Where(post => post.ReplyTo == null).OrderByDescending(post => post.At).Take(GroupScreen.PageSize).ToListAsync() is [var newest, ..]
            ? newest.Value.At
            : -1;

    public async Task WhenShownAsync(int number)
    {
        while (await _posts.GetAsync(Town.KeyOf(number)) is null) await Task.Delay(5);
    }

    public ValueTask DisposeAsync() => _peer.DisposeAsync();

    private const string Name = "coop";

    private sealed record Post(string By, long At, string Text, string? ReplyTo = null);

    private sealed record Coop(MapMember<Post> Posts);
}
