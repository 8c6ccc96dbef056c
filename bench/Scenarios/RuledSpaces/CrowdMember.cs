using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Protocols.Wire;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The app of one member of <see cref="CrowdScenario"/>.</summary>
internal sealed class CrowdMember(HhsPeer peer, IRuledSpace<CrowdMember.Forum> space, ObjectHandle log) : IAsyncDisposable
{
    public sealed record Post(string By, string Text, int Day, string? ReplyTo = null);

    public sealed record Forum(MapMember<Post> Posts);

    public IRuledSpace<Forum> Space => space;

    public IReplicatedMap<Post> Posts { get; } = space.Map(forum => forum.Posts);

    /// <summary>Joins the space, or founds it if there is no link.</summary>
    public static async Task<CrowdMember> OpenAsync(string folder, string relay, string? link)
    {
        var peer = new HhsPeer { Folder = folder, Peers = [relay] };
        var space = await (link is null ? peer.RuledSpaceAsync<Forum>("town", Town.Rules) : peer.JoinSpaceAsync<Forum>("town", link));
        return new(peer, space, (await space.SpaceAsync()).Object);
    }

    /// <summary>Writes a post of 100 characters, and waits until the relay has it.</summary>
    public async Task PostAsync()
    {
        await Posts.AddAsync(new(await space.AuthorAsync(), new('x', 100), Day: 1));
        while (await log.ProgressAsync() is not { Peers: > 0, Untaken: 0 }) await Task.Delay(100);
    }

    public async Task<int> CountEntriesAsync() => (await log.StatusAsync()).Entries;

    /// <summary>Returns the size of each entry with its predecessors, in the packed form that peers send.</summary>
    public async Task<int[]> EntrySizesAsync() => await log.LogAsync().Select(PackedSizeOf).ToArrayAsync();

    public ValueTask DisposeAsync() => peer.DisposeAsync();

    private static int PackedSizeOf(Entry entry) =>
        EntriesWriter.EncodeAnnouncement(Position.Empty, [new(entry.Header, JsonText.Write(entry.Payload))]).Length;
}
