using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Entries that come whole, header and payload at once: asked for, or sent because they are new.</summary>
/// <remarks>Their names follow by hashing, so whoever sends something else than it should sends other entries, for the object to judge.</remarks>
internal sealed partial class Fetcher
{
    /// <summary>Takes in what a peer has sent unasked; whether any of it was news.</summary>
    /// <remarks>What there is no room for, or does not lead to our history, is asked for later, like all that is announced.</remarks>
    public bool Pushed(SyncPeer peer, List<(Entry Entry, int Bytes)> entries)
    {
        bool isNews = false;
        long vain = 0;
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            bool isNew = pending.IsUnknown(entry.Hash) || pending.Find(entry.Hash) is { State: PendingState.AwaitingPayload };
            if (isNew && IsOtherwiseSpelled(peer, entry)) return false;
            isNews |= isNew;
            // What there is no room for was read in vain, too: it may come again at once.
            if (!isNew || !pending.IsLinked(entry.Header) || !TryTake(peer, share, entry, bytes)) vain += bytes + PendingEntries.SizeOf(entry.Header);
        }
        peer.Vain.Spend(VainWork.Reading(vain), context.Now);
        if (isNews) tree.Asking(peer);
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyAhead, Penalties.HashMismatch);
        return isNews;
    }

    /// <summary>Part of the answer to a request for entries.</summary>
    public void Answered(SyncPeer peer, EntriesMessage message)
    {
        peer.Speed.Brought(message.Length);
        if (_payloads.Find(peer, message.RequestId!) is { } payloads)
        {
            Answered(payloads, message);
            return;
        }
        if (_headers.Find(peer, message.RequestId!) is not { IsPacked: true } walk)
        {
            Stray(peer, message.RequestId!);
            return;
        }
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(peer, why, Penalties.Malformed);
            return;
        }
        walk.LastHeard = context.Now;
        if (entries.Count == 0 && message.Number > 0 && walk.Received == 0)
        {
            peer.Retired.Add(walk.RequestId);
            _headers.IsTooMuch(walk);
            return;
        }
        walk.Received += entries.Count;
        walk.Bytes += message.Length;
        if (walk.Received > walk.MaxHeaders || (entries.Count == 0 && message.Number > 0))
        {
            Fail(peer, "more entries than were asked for, or none though some are left");
            return;
        }
        bool waited = pending.PayloadBytes == pending.HeldBytes;   // the object had judged all that came before
        var share = pending.ShareOf(peer.Id);
        foreach (var (entry, bytes) in entries)
        {
            if (IsOtherwiseSpelled(peer, entry)) return;
            if (TryTake(peer, share, entry, bytes))
            {
                if (walk.Reachable.ContainsKey(entry.Hash)) walk.Reachable[entry.Hash] = true;
                walk.IsForLater |= pending.Waiting.Contains(entry.Hash);
                walk.IsUseful |= pending.Find(entry.Hash) is not null;
                continue;
            }
            GiveUp(walk);
            Pause();
            return;
        }
        if (share.Weight > _settings.PendingEntriesPerPeerMax) Fail(peer, TooManyAhead, Penalties.HashMismatch);
        else if (message.Number == 0) FinishEntries(walk);
        else if (waited && IsTooSlow(walk, message.Number))
        {
            // Large entries come from all who have them. Of small ones the headers would take as long: another brings it all.
            _headers.IsShared = walk.Bytes / walk.Received >= SharedBytesMin;
            peer.Speed.TooLate(walk.Received, walk.SentAt, context.Now);
            GiveUp(walk);
            JudgeSpeed(peer, walk.LastHeard);
        }
        else walk.IsLong = true;
    }

    private void Answered(Fetch.Payloads fetch, EntriesMessage message)
    {
        if (!message.TryRead(out var entries, out _, out var why))
        {
            Fail(fetch.Peer, why, Penalties.Malformed);
            return;
        }
        fetch.LastHeard = context.Now;
        foreach (var (entry, bytes) in entries)
        {
            if (!fetch.Expected.Remove(entry.Hash))
            {
                Fail(fetch.Peer, new(RejectCode.HashMismatch, "an entry that was not asked for"), Penalties.HashMismatch);
                return;
            }
            if (IsOtherwiseSpelled(fetch.Peer, entry)) return;
            fetch.Received++;
            if (pending.Find(entry.Hash) is not { State: PendingState.AwaitingPayload } awaiting) continue;
            if (!TryHold(fetch, awaiting, entry, bytes + PendingEntries.SizeOf(entry.Header))) return;
        }
        if (message.Number == 0) Finish(fetch);
        else if (entries.Count == 0) Fail(fetch.Peer, "no entries, though some are left");
    }

    // Another peer may have the right payload for that name, so the entry stays to be asked for.
    private bool IsOtherwiseSpelled(SyncPeer peer, Entry entry)
    {
        if (entry.WhyNotSpelledBy(context.Replica.Spelling) is not { } why) return false;
        Fail(peer, why, why.Code == RejectCode.OtherVersion ? Penalties.OtherVersion : Penalties.HashMismatch);
        return true;
    }

    // False if there is no room.
    private bool TryTake(SyncPeer peer, PeerShare share, Entry entry, int bytes)
    {
        bytes += PendingEntries.SizeOf(entry.Header);
        if (!pending.HasRoomFor(bytes)) return false;
        bool isHeaderHere = pending.Find(entry.Hash) is not null;
        if ((pending.Find(entry.Hash) ?? pending.Add(entry.Header, share)) is not { } taken) return true;   // here already, or refused
        if (isHeaderHere) pending.MarkHeld(entry.Hash, peer.Id);
        if (taken.State != PendingState.AwaitingPayload) return true;
        if (taken.Missing == 0 || pending.HeldBytes + bytes <= pending.HeldBytesMax) pending.AddPayload(taken, entry, bytes, peer.Id);
        else if (!isHeaderHere) _payloads.AskLater([taken]);   // what is far ahead of its predecessors only fills the room that they need
        return true;
    }

    private void FinishEntries(Fetch.Headers walk)
    {
        walk.Complete = true;
        if (walk.Received > 0) walk.Peer.Speed.Done(walk.Received, walk.SentAt, context.Now);
        if (walk.IsForLater && !walk.IsUseful)
        {
            BackOff(walk.Peer);   // without blame: the others have their turn
            walk.Peer.IsForLater = true;
        }
        Finish(walk);
    }

    private void GiveUp(Fetch.Headers walk)
    {
        Retire(walk);
        _headers.Remove(walk);
        _deadlinesDue = true;
    }

    // One that keeps the object waiting, for a second or more to come, while others have something that we lack, and may be faster.
    private bool IsTooSlow(Fetch.Headers walk, int left)
    {
        var taken = context.Now - walk.SentAt;
        if (taken < SlowAfter || taken * left / walk.Received < SlowAfter) return false;
        double enough = walk.Bytes / walk.Received >= SharedBytesMin ? 0 : 1.5 * walk.Received / taken.TotalSeconds;
        return context.Peers.Values.Any(p => IsFree(p) && p.Speed.PerSecond > enough && p.Announced?.Any(pending.IsUnknown) == true);

        bool IsFree(SyncPeer other) => other != walk.Peer && !context.IsShunned(other) && other.NotBefore <= context.Now;
    }

    private const int SharedBytesMin = 100;   // an entry; its header takes 33
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);
    private static readonly Reject TooManyAhead = new(RejectCode.OverLimit, "too many entries that do not lead to our history");
}
