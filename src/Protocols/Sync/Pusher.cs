using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Builds the message that pushes new entries, with the resulting frontier, to an Hhs.Actors peer.</summary>
/// <remarks>
/// A push takes one message, while an announcement, a request and a response take three. It is used only for small changes, and only if the entries
/// that the peer lacks can be determined. If the peer cannot use the entries, it still learns the frontier and requests the missing entries.
/// </remarks>
internal sealed class Pusher(SyncContext context)
{
    // The last message is cached, because most peers lack the same entries.
    private (Position Target, int[] Entries, byte[] Message) _last = (Position.Empty, [], []);
    // The last traversal is cached, because most peers have announced the same frontier.
    private ((ISyncReplica Of, Position Target, Position Given, Position Has, Position Announced) For, int[] Lacks) _walked;

    /// <summary>Returns a message with the entries that the peer lacks, or null if the frontier must be announced instead.</summary>
    public byte[]? MessageFor(SyncPeer peer, Position target)
    {
        var replica = context.ReplicaFor(peer);
        if (!peer.TakesEntries || context.IsShunned(peer) || peer.InFlight >= context.Settings.InFlightBytesPerPeerMax || !target.Equals(replica.Frontier))
            return null;
        int[] lacks = LackedBy(peer, replica, target);
        if (lacks.Length is 0 or > EntriesMax) return null;
        if (_last.Target.Equals(target) && _last.Entries.AsSpan().SequenceEqual(lacks)) return _last.Message;

        if (!EntryTexts.TryRead(context, lacks, EntriesMax, TextBytesMax, out var entries)) return null;
        if (entries.Count < lacks.Length || entries.Sum(e => e.Json.Length) > TextBytesMax) return null;
        var buffer = context.Buffer();
        EntriesWriter.News(target, entries, buffer);
        _last = (target, lacks, buffer.Written.ToArray());
        return _last.Message;
    }

    // Returns the ascending indices of the entries that the peer lacks. The result is empty if nothing is known about the peer's entries.
    private int[] LackedBy(SyncPeer peer, ISyncReplica replica, Position target)
    {
        var announced = peer.Announced ?? Position.Empty;
        var known = (replica, target, peer.Given, peer.Has, announced);
        if (_walked.For.Equals(known)) return _walked.Lacks;
        var has = new List<ContentHash>();
        foreach (var position in (ReadOnlySpan<Position>)[peer.Given, peer.Has, announced])
        {
            foreach (var tip in position.Hashes) if (replica.Contains(tip)) has.Add(tip);
        }
        int[] lacks = has.Count == 0 ? [] : Walks.Above(replica, target, has, [], EntriesMax + 1);
        Array.Sort(lacks);
        _walked = (known, lacks);
        return lacks;
    }

    private const int EntriesMax = 256;
    private const int TextBytesMax = 16 << 10;
}
