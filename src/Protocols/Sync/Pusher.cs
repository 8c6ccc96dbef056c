namespace Hhs.Protocols;

/// <summary>Builds the message that pushes new entries, with the resulting frontier, to an Hhs.Actors peer.</summary>
/// <remarks>
/// A push takes one message, while an announcement, a request and a response take three. It is used only for small changes, and only if the entries
/// that the peer lacks can be determined. If the peer cannot use the entries, it still learns the frontier and requests the missing entries.
/// </remarks>
internal sealed class Pusher(SyncContext context)
{
    // The last message is cached, because most peers lack the same entries.
    private (Position Target, int[] Entries, byte[] Message) _lastMessage = (Position.Empty, [], []);
    // The last traversal is cached, because most peers have announced the same frontier.
    private ((ISyncReplica Of, Position Target, Position Given, Position Has, Position Announced, Position Pushed) For, int[] Lacks) _lastTraversal;

    /// <summary>
    /// Returns a message that pushes the entries that the peer lacks.
    /// Returns null if a push is not possible, for example for too many entries. The caller then announces only the frontier.
    /// </summary>
    public byte[]? MessageFor(SyncPeer peer, Position target)
    {
        var replica = context.Replica;
        if (!peer.TakesEntries || context.IsBlocked(peer) || peer.InFlight >= context.Settings.InFlightBytesPerPeerMax || !target.Equals(replica.Frontier))
            return null;
        int[] missing = MissingAt(peer, replica, target);
        if (missing.Length is 0 or > EntriesMax) return null;
        if (_lastMessage.Target.Equals(target) && _lastMessage.Entries.AsSpan().SequenceEqual(missing)) return _lastMessage.Message;

        // A request would name all heads of both sides, so more heads justify a larger push.
        int bytesMax = TextBytesMax + (BytesPerHead * Math.Min(target.Count - 1, CountedHeadsMax));
        if (!EntryTexts.TryRead(context, missing, EntriesMax, bytesMax, out var entries)) return null;
        if (entries.Count < missing.Length || entries.Sum(e => e.Json.Length) > bytesMax) return null;
        var buffer = context.ResetBuffer();
        EntriesWriter.WriteAnnouncement(target, entries, buffer);
        _lastMessage = (target, missing, buffer.Written.ToArray());
        return _lastMessage.Message;
    }

    // Returns the ascending indices of the entries that the peer lacks. The result is empty if nothing is known about the peer's entries.
    private int[] MissingAt(SyncPeer peer, ISyncReplica replica, Position target)
    {
        var announced = peer.Announced ?? Position.Empty;
        // Announced heads that are not stored yet say nothing about their predecessors, which would then be sent back.
        var pushed = announced.All(replica.Contains) ? Position.Empty : Position.Of([.. peer.PushedEntries]);
        var known = (replica, target, peer.SentHeads, peer.KnownHeads, announced, pushed);
        if (_lastTraversal.For.Equals(known)) return _lastTraversal.Lacks;
        var has = new List<ContentHash>();
        foreach (var position in (ReadOnlySpan<Position>)[peer.SentHeads, peer.KnownHeads, announced, pushed])
        {
            foreach (var tip in position.Hashes) if (replica.Contains(tip)) has.Add(tip);
        }
        int[] missing = has.Count == 0 ? [] : HistoryTraversal.Difference(replica, target, has, [], EntriesMax + 1);
        Array.Sort(missing);
        _lastTraversal = (known, missing);
        return missing;
    }

    public const int EntriesMax = 256;
    private const int TextBytesMax = 16 << 10;
    private const int BytesPerHead = 4 << 10, CountedHeadsMax = 60;
}
