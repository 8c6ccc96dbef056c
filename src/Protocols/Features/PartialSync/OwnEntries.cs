using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Outbox of what was written here, until a state that is believed has it: a whole replica passes it on.</summary>
/// <remarks>A peer that tells of an entry here alone would keep from the others all that is written on top: in the end they are sent that, too.</remarks>
internal sealed class OwnEntries(PartContext context)
{
    /// <summary>Sends the peer what it has not been sent, some at a time.</summary>
    public void Pump(PartPeer peer) => Send(peer, context.Replica.OwnUncovered);

    /// <summary>Sends the peer all of it once more, behind what it may stand on: the peer may have had no room, or not that.</summary>
    public void SendAgain(PartPeer peer)
    {
        var own = context.Replica.OwnUncovered.Select(entry => entry.Hash).ToHashSet();
        var lacked = IsLackedBy(peer) ? LackedBy(peer, own) : context.Replica.OwnUncovered;
        peer.Given.ExceptWith(own);
        if (lacked.All(entry => own.Contains(entry.Hash) || peer.Given.Contains(entry.Hash))) peer.Given.Clear();   // it has had its turn of all
        Send(peer, lacked);
    }

    /// <summary>Whether a whole replica has not told that it has all that is here.</summary>
    public bool IsLackedBy(PartPeer peer) => peer is { IsPart: false, Announced.Count: > 0 } && !context.Replica.Frontier.All(peer.Announced.Contains)
        && (context.Replica.OwnUncovered.Count > 0 || peer.Announced.All(context.Replica.Contains));   // who is ahead mostly has it

    private List<Entry> LackedBy(PartPeer peer, HashSet<ContentHash> own)
    {
        var lacked = new List<Entry>();
        var has = peer.Announced.ToHashSet();
        foreach (var entry in context.Replica.Followed.Reverse())
        {
            if (has.Contains(entry.Hash)) has.UnionWith(entry.Header.PrevEntryHashes);
            if (!has.Contains(entry.Hash) || own.Contains(entry.Hash)) lacked.Add(entry);
        }
        lacked.Reverse();
        return lacked;
    }

    private void Send(PartPeer peer, IReadOnlyList<Entry> some)
    {
        if (peer.InFlight > 0 || context.IsShunned(peer)) return;
        var entries = new List<EntryText>();
        int bytes = 0;
        foreach (var entry in some)
        {
            if (entries.Count == EntriesMax || bytes >= BytesMax) break;
            if (!peer.Given.Add(entry.Hash)) continue;
            entries.Add(new(entry.Header, JsonText.Write(entry.Payload)) { IsRespelled = entry.IsRespelled });
            bytes += entries[^1].Json.Length;
        }
        if (entries.Count > 0) context.SendNews(peer, entries);
    }

    private const int BytesMax = 64 << 10;
    private const int EntriesMax = 256;
}
