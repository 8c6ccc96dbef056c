using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Eager push of new entries to a peer of our kind, with the frontier that they lead to.</summary>
/// <remarks>
/// One way, where a frontier, a request and an answer take three.
/// Only what is little, and only if what the peer is known to have says exactly what it lacks. If that was wrong, or the peer had no
/// room, it has heard the frontier all the same, and asks.
/// </remarks>
internal sealed class Pusher(SyncContext context)
{
    private (Position Target, int[] Entries, byte[] Message) _last = (Position.Empty, [], []);   // most peers lack the same
    private ((ISyncReplica Of, Position Target, Position Given, Position Has, Position Announced) For, int[] Lacks) _walked;   // since most have told the same

    /// <summary>A message with what the peer lacks of our frontier; null if it has to be told of it instead.</summary>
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

    // In ascending order; none if nobody knows what the peer has.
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
