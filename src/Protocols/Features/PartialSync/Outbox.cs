namespace Hhs.Protocols;

/// <summary>Outbox of a partial copy. It sends locally written entries to peers with a full copy, until a trusted snapshot includes those entries.</summary>
/// <remarks>
/// A retry also sends other authors' entries if the recipient lacks them. Suppose that Ann has sent her entry only to this node.
/// Later local writes depend on her entry, so Bob cannot accept them without it.
/// </remarks>
internal sealed class Outbox(PartContext context)
{
    /// <summary>Sends the next batch of local entries that the peer has not been sent yet.</summary>
    public void Pump(PartPeer peer) => Send(peer, context.Replica.UnconfirmedWrites);

    /// <summary>
    /// Resends the unconfirmed local entries, preceded by any predecessors that the peer may lack.
    /// The peer may have dropped the local entries earlier, because it had no capacity or lacked their predecessors.
    /// </summary>
    public void Resend(PartPeer peer)
    {
        var own = context.Replica.UnconfirmedWrites.Select(entry => entry.Hash).ToHashSet();
        var missing = IsPeerBehind(peer) ? MissingAt(peer, own) : context.Replica.UnconfirmedWrites;
        peer.SentEntries.ExceptWith(own);
        // The peer still lacks these entries, although each was sent once. Forget what was sent, so that they are all sent again.
        if (missing.All(entry => own.Contains(entry.Hash) || peer.SentEntries.Contains(entry.Hash))) peer.SentEntries.Clear();
        Send(peer, missing);
    }

    /// <summary>Returns true if the peer is a full replica whose announced frontier suggests that it lacks entries of this copy.</summary>
    public bool IsPeerBehind(PartPeer peer) => peer is { IsPart: false, Announced.Count: > 0 } && !context.Replica.Frontier.All(peer.Announced.Contains)
        // A peer that announces unknown heads is ahead, and usually has all entries of this copy.
        // So such a peer counts as behind only while local writes are unconfirmed.
        && (context.Replica.UnconfirmedWrites.Count > 0 || peer.Announced.All(context.Replica.Contains));

    private List<Entry> MissingAt(PartPeer peer, HashSet<ContentHash> own)
    {
        var missing = new List<Entry>();
        var peerEntries = peer.Announced.ToHashSet();
        foreach (var entry in context.Replica.Followed.Reverse())
        {
            if (peerEntries.Contains(entry.Hash)) peerEntries.UnionWith(entry.Header.PrevEntryHashes);
            if (!peerEntries.Contains(entry.Hash) || own.Contains(entry.Hash)) missing.Add(entry);
        }
        missing.Reverse();
        return missing;
    }

    private void Send(PartPeer peer, IReadOnlyList<Entry> candidates)
    {
        if (peer.InFlight > 0 || context.IsFull(peer) || context.IsBanned(peer)) return;
        var entries = new List<EntryText>();
        int bytes = 0;
        foreach (var entry in candidates)
        {
            if (entries.Count == EntriesMax || bytes >= BytesMax) break;
            if (!peer.SentEntries.Add(entry.Hash)) continue;
            entries.Add(new(entry.Header, JsonText.Write(entry.Payload)) { IsRespelled = entry.IsRespelled });
            bytes += entries[^1].Json.Length;
        }
        if (entries.Count > 0) context.SendEntries(peer, entries);
    }

    private const int BytesMax = 64 << 10;
    private const int EntriesMax = 256;
}
