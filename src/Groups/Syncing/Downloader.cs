using Hhs.Protocols;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>Asks peers for the blocks and pieces that this node lacks, and takes their answers.</summary>
/// <remarks>
/// Each peer has at most one unanswered request. Trusted peers take turns, so nothing is downloaded twice, but a slow one holds up the others
/// only for <see cref="Patience"/>. A stranger is asked only for a roster that no trusted peer has, or for this sealer's lost blocks, and holds up nobody.
/// </remarks>
internal sealed class Downloader(
    GroupLogs logs, OwnKeys own, LineChooser lines, BranchComparer branches, Holdings holdings, PeerAccess access, RelayQuota room,
    GroupEnvironment environment)
{
    private readonly Dictionary<ContentHash, (PeerId Peer, TimeSpan At)> _refills = [];   // The peer that fills a chapter's new copy, and its last delivery.
    private (ChapterPlace? Place, TimeSpan Until) _awaited;   // How far peers have delivered a dropped chapter, and the end of the wait for more.
    private GroupPeer? _sealer;   // The sealer or its stand-in at the last step.

    public void Advance(IReadOnlyList<GroupPeer> peers, IReadOnlyList<Request.Base> wanted)
    {
        var next = holdings.Next;
        ReconsiderNewSealer(peers);
        foreach (var peer in peers.Where(peer => peer.Asked is null && peer.Known is not null && !peer.IsIgnored))
        {
            if (peer.Side is { IsKept: true } && Roster.Has(peer.Known!.Head)) peer.Side = null;
            if (RequestFor(peer, next, wanted) is not { } request || !IsTurnOf(peer, request, peers)) continue;
            peer.Asked = (request, environment.Elapsed());
            peer.Send(request switch
            {
                GetRoster roster => MessageCodec.Write(roster),
                GetChapter chapter => MessageCodec.Write(chapter),
                _ => MessageCodec.Write((GetPiece)request),
            });
        }
    }

    /// <summary>Goes on from the newest base if the next chapter is dropped. Call it before <see cref="Advance"/>, because no further step may come.</summary>
    public void SkipIfUnserved(IReadOnlyList<GroupPeer> peers)
    {
        var next = holdings.Next;
        if (!holdings.CanSkip || !peers.Any(HasDroppedNext)) _awaited = default;
        else if (!peers.Any(peer => access.IsTrusted(peer) && HasMoreOf(peer, next)) || HasStalled(next)) holdings.Skip();
    }

    /// <summary>Returns true if a peer has something that this node lacks, and has not failed to deliver it.</summary>
    public bool IsBehind(GroupPeer peer) => !peer.IsIgnored && (peer.Asked is not null || RequestFor(peer, holdings.Next, holdings.WantedBases) is not null);

    /// <summary>Returns true if this node has all seals and blocks of a peer that could make it fork, or has found the peer on another branch.</summary>
    public bool HasShownLine(GroupPeer peer)
    {
        if (peer is not { IsIgnored: false, Status.Progress: (var head, { } place) }) return false;
        if (!Roster.Has(head)) return !HasOtherLine(peer);
        return place.ChapterId != Roster.Present.Id || place.Count <= logs.Chapters.CountOf(Roster.Present)
            || peer.Failed.Contains(place.ChapterId) || branches.FindRefused(peer) is not null;
    }

    /// <summary>Returns true if a peer that is not trusted has blocks of the next chapter, which this node has sealed and lost.</summary>
    /// <remarks>The request shows how many blocks this node has, so the peer must show a true seal first, or be past that chapter.</remarks>
    public bool HasLostBlocks(GroupPeer peer)
    {
        if (!own.IsSealer || peer.Known?.Next is null || access.IsTrusted(peer)) return false;
        var next = holdings.Next;
        if (next.Sealer != Roster.Sealer || logs.Chapters.HasBranches(next) || IsOnWrongBranch(next) || !HasMoreOf(peer, next)) return false;
        return HasWhole(peer, next) || (peer.Status!.ChapterSeal is { } seal && seal.Author == next.Sealer && seal.IsSigned);
    }

    public void Take(GroupPeer peer, Blocks blocks, IReadOnlyList<GroupPeer> peers)
    {
        var asked = blocks.IsAnswer ? peer.Asked?.Request : null;
        if (asked is not null) peer.Asked = null;
        if (!room.MayDownloadFrom(peer)) return;
        var (version, bytes) = (logs.Version, (peer.Side?.Bytes ?? 0) + blocks.Items.Sum(block => block.Bytes.Length));
        if (asked is GetRoster) TakeRoster(peer, blocks.Items, RoomForLineOf(peer, peers), SourceOf(peer, peers));

        // The blocks may depend on roster seals that the peer has got since the request. This node then fetches those, and asks again.
        else if (!TakeChapter(peer, blocks) && asked is GetChapter request && !HasOtherLine(peer) && !IsOutdated(request)) Fail(peer, request.Chapter);
        if (logs.Version != version) room.OnStored(bytes);
        else if (asked is GetChapter(_, var after) && AwaitsEnding(peer) && after == logs.Chapters.CountOf(Roster.Present))
            peer.Ending = (peer.Ending.Last, IsAnswered: true);
    }

    public void Take(GroupPeer peer, Piece piece)
    {
        if (peer.Asked?.Request is not GetPiece(var file, var index))
        {
            peer.Strikes++;
            return;
        }
        peer.Asked = null;
        if (peer.Ending.Last is { } last && last.Tip == file)
        {
            lines.OnDroppedSeals(last, piece.Bytes.Span);
            peer.Ending = (last, IsAnswered: true);
        }
        var dropped = holdings.WantedSeals.FirstOrDefault(chapter => chapter.Last!.Tip == file);
        if (dropped is not null && !logs.DroppedSeals.TryAdd(dropped, piece.Bytes))
        {
            peer.Failed.Add(file);
            peer.LackedSeals = file;
        }
        var request = holdings.WantedBases.FirstOrDefault(wanted => wanted.File == file);
        if (request is not null && logs.Files.CountOf(file) == index && !logs.Files.TryAdd(request, piece.Bytes)) peer.Failed.Add(file);
    }

    private Roster Roster => logs.Roster;

    // This node takes seals from the sealer's stand-in that it has declined while another peer had that role.
    private void ReconsiderNewSealer(IReadOnlyList<GroupPeer> peers)
    {
        var sealer = own.IsSealer ? null : access.SealerAmong(peers);
        if (sealer != _sealer) sealer?.ReconsiderLine();
        _sealer = sealer;
    }

    private GroupMessage? RequestFor(GroupPeer peer, Chapter next, IEnumerable<Request.Base> wanted)
    {
        if (peer.Known is null) return null;
        if (AwaitsEnding(peer) && room.MayDownloadFrom(peer)) return RequestForEnding(peer);
        if (HasOtherLine(peer) && room.MayDownloadFrom(peer)) return new GetRoster(KnownSeals(peer.Side?.Roster ?? Roster, peer.SkippedTo));
        if (peer.Known.Next is null) return null;
        if (!access.IsTrusted(peer)) return HasLostBlocks(peer) && room.MayDownloadFrom(peer) ? new GetChapter(next.Id, logs.Chapters.CountOf(next)) : null;
        if (DroppedSealsToAsk(peer) is { } last) return new GetPiece(last, 0);
        if (HasMoreOf(peer, next) && room.MayDownloadFrom(peer) && !IsFilledByOther(peer, next))
            return new GetChapter(next.Id, logs.Chapters.CountOf(next) - (IsOnWrongBranch(next) ? 1 : 0));
        var files = wanted.Where(room.MayDownload).Select(request => request.File).Where(file => !peer.Failed.Contains(file));
        return files.Select(file => new GetPiece(file, logs.Files.CountOf(file))).FirstOrDefault();
    }

    private GroupMessage RequestForEnding(GroupPeer peer) => peer.Status!.FirstChapter > Roster.Present.Start && MayGiveDroppedSeals(peer)
        ? new GetPiece(peer.Ending.Last!.Tip, 0)
        : new GetChapter(Roster.Present.Id, logs.Chapters.CountOf(Roster.Present));

    // A false list would make devices apart, so only those are asked who could also give a false base or hide a true one.
    private bool MayGiveDroppedSeals(GroupPeer peer) => access.IsSealer(peer) || access.IsChosenRelay(peer) || access.RightOf(peer) >= Right.Manage;

    private ContentHash? DroppedSealsToAsk(GroupPeer peer)
    {
        if (holdings.WantedSeals.FirstOrDefault(chapter => chapter.Start < peer.Status!.FirstChapter)?.Last!.Tip is not { } last) return null;

        // A device asks again after each status, because its relay may be getting the list. A relay could ask for years for one that nobody has.
        bool hasFailed = holdings.IsDevice ? peer.Failed.Contains(last) : peer.LackedSeals == last;
        return MayGiveDroppedSeals(peer) && !hasFailed ? last : null;
    }

    private bool IsTurnOf(GroupPeer peer, GroupMessage request, IReadOnlyList<GroupPeer> peers)
    {
        bool isTrusted = access.IsTrusted(peer);
        return !peers.Any(other => other.Asked is var (running, at) && running.GetType() == request.GetType() && access.IsTrusted(other)
            && (isTrusted || other.Known!.Head == peer.Known!.Head) && !access.IsSealer(peer) && !environment.HasCome(at + Patience));
    }

    public bool HasOtherLine(GroupPeer peer) => !Roster.Has(peer.Known!.Head) && peer.Considered != peer.Known.Head;

    private bool AwaitsEnding(GroupPeer peer) =>
        peer.Ending is ({ } last, IsAnswered: false) && last.ChapterId == Roster.Present.Id && last.Count > logs.Chapters.CountOf(Roster.Present);

    private bool HasMoreOf(GroupPeer peer, Chapter chapter)
    {
        if (peer.Known?.Next is not { } place || peer.Failed.Contains(chapter.Id) || peer.Status!.FirstChapter > chapter.Start) return false;
        if (place.ChapterId != chapter.Id) return HasWhole(peer, chapter);

        // The blocks of another branch would fail again and again, and use up the budget that this node needs once it follows them.
        if (chapter.End is null && (branches.Contradicts(peer) || branches.FindRefused(peer) is not null)) return false;
        return !logs.Chapters.HasBranches(chapter) && Math.Min(place.Count, chapter.Last?.Count ?? int.MaxValue) > logs.Chapters.CountOf(chapter);
    }

    private bool HasWhole(GroupPeer peer, Chapter chapter) => peer.Known?.Next is { } place && Roster.FindChapter(place.ChapterId)?.Index > chapter.Index;

    // Only the last block shows that a branch is the right one. Each peer may start again once, so no other must spoil its copy meanwhile.
    // The sealer never waits, because a member could otherwise slow this node by sending one block at a time.
    private bool IsFilledByOther(GroupPeer peer, Chapter chapter) =>
        _refills.TryGetValue(chapter.Id, out var refill) && refill.Peer != peer.Id && !access.IsSealer(peer) && !environment.HasCome(refill.At + Patience);

    // A member could claim to have dropped chapters only to make this node load a false base. So her word counts only if all nodes may drop them.
    private bool HasDroppedNext(GroupPeer peer)
    {
        bool isReliable = access.IsSealer(peer) || access.IsChosenRelay(peer) || (!holdings.IsDevice && access.RightOf(peer) >= Right.Manage);
        if (peer.Known is not { Next: not null } known || known.Head != Roster.Head.Id || peer.Status!.FirstChapter <= holdings.Next.Start) return false;
        return isReliable || (access.IsTrusted(peer) && Retention.FirstKeptIn(Roster, environment.Seconds()).Index > holdings.Next.Index);
    }

    // A member could claim to have the chapter, and never send it.
    private bool HasStalled(Chapter dropped)
    {
        var place = logs.Chapters.Of(dropped).Tip;
        if (place.ChapterId != _awaited.Place?.ChapterId || place.Count > _awaited.Place.Count) _awaited = (place, environment.Elapsed() + StallTime);
        return environment.HasCome(_awaited.Until);
    }

    // The copy has as many blocks as the ended chapter, but another last one.
    private bool IsOnWrongBranch(Chapter incomplete) => logs.Chapters.Of(incomplete).Count >= incomplete.Last?.Count;

    // The newest seals, and then ever sparser ones, so that one round trip finds a recent common seal.
    private static ContentHash[] KnownSeals(Roster line, int common)
    {
        List<ContentHash> known = [];
        for (long back = 0; line.Head.Number - back > common; back = back < 8 ? back + 1 : back * 2) known.Add(line.Line[(int)(line.Head.Number - back)].Id);
        return [.. known, line.Line[Math.Min(common, line.Head.Number)].Id, line.Line[0].Id];
    }

    // Peers of one standing share their room, because a member can open any number of connections. She cannot use up that of a higher right.
    private long RoomForLineOf(GroupPeer peer, IReadOnlyList<GroupPeer> peers)
    {
        long used = peers.Where(other => other != peer && other.Side is not null && StandingOf(other) == StandingOf(peer)).Sum(other => other.Side!.Bytes);
        return Math.Max(SideLineBytesMax - used, GroupLimits.BlockBytesMax);

        (bool, Right) StandingOf(GroupPeer each) => (access.IsTrusted(each), access.RightOf(each));
    }

    private SealSource SourceOf(GroupPeer peer, IReadOnlyList<GroupPeer> peers)
    {
        if (peer == access.SealerAmong(peers)) return SealSource.Sealer;
        bool isPastChapter = peer.Known!.Next is { } place && Roster.FindChapter(place.ChapterId) is null;
        return isPastChapter && peer.Status!.FirstChapter <= Roster.Present.Start && access.IsTrusted(peer) ? SealSource.Holder : SealSource.Other;
    }

    private void TakeRoster(GroupPeer peer, Block[] blocks, long sideBytesMax, SealSource source)
    {
        var before = (Roster.Head, peer.Side?.Roster.Head, peer.SkippedTo);
        bool isValid = blocks.Length > 0 && Array.TrueForAll(blocks, block => TryTakeRosterBlock(peer, block, sideBytesMax, source));
        if (AwaitsEnding(peer)) return;
        bool hasAdvanced = isValid && before != (Roster.Head, peer.Side?.Roster.Head, peer.SkippedTo);
        bool hasMore = hasAdvanced && peer.Side?.Roster.Has(peer.Known!.Head) != true;

        // A full relay may get no further answer, so it decides by the part that it has.
        if (peer.Side is { } side && (!hasMore || !room.MayDownloadFrom(peer))) lines.Consider(side, source);
        if (hasMore) return;
        EndRoster(peer, hasAdvanced, source);

        // The answer is also empty if this node has kept the peer's whole line.
        peer.Declined = blocks.Length > 0 || peer.Side is not null ? peer.Considered : null;
    }

    // A device's user may accept a declined line much later. Downloading it again for each new seal would use up both sides' budgets.
    private void EndRoster(GroupPeer peer, bool hasAdvanced, SealSource source)
    {
        bool isDeclined = !Roster.Has(peer.Known!.Head), isWhole = peer.Side?.Connects(Roster, peer.Known.Head) == true;
        bool keeps = isDeclined && isWhole && (source == SealSource.Sealer || (holdings.IsDevice && access.IsTrusted(peer)));

        // One of the two nodes has changed its line since, so the download starts again.
        bool isOutdated = peer.Side is { IsKept: true } && !isWhole;
        (peer.Side, peer.SkippedTo, peer.Considered) = (keeps ? peer.Side : null, 0, isOutdated ? null : peer.Known.Head);
        peer.Side?.IsKept = true;
        if (isDeclined && !(keeps && hasAdvanced)) peer.Strikes += access.IsTrusted(peer) ? 1 : StrangerStrikes;
    }

    private bool TryTakeRosterBlock(GroupPeer peer, Block block, long sideBytesMax, SealSource source)
    {
        if (peer.Side is null)
        {
            if (Roster.Find(block.Id) is { } known)
            {
                peer.SkippedTo = Math.Max(peer.SkippedTo, known.Number);
                return true;
            }
            if (block.Seal.Body is not LineSeal seal || Roster.Find(seal.After) is not { } common) return false;
            if (common == Roster.Head)
            {
                if (lines.TryExtend(block, source) is not { } why) return true;
                if (why == LineChooser.NeedsBlocks && peer.Ending.Last != seal.Ending) peer.Ending = (seal.Ending, IsAnswered: false);
                if (AwaitsEnding(peer)) return false;
            }

            // Building another line costs a replay, and a former sealer or owner can sign any number of them.
            if (!access.IsTrusted(peer) && !lines.MayFollow(block, peer.Status!.Takeover)) return false;
            peer.Side = new(Roster.UpTo(common.Number));
        }
        return peer.Side.Bytes < sideBytesMax && peer.Side.TryAdd(block) is null;
    }

    // Returns true if the chapter's copy has changed, or had these blocks already.
    private bool TakeChapter(GroupPeer peer, Blocks blocks)
    {
        if (!access.IsTrusted(peer) && !HasLostBlocks(peer)) return false;
        if (blocks.Items is not [{ Seal.Body: ChapterSeal first }, ..] || blocks.Items[^1].Seal.Body is not ChapterSeal last) return false;
        var end = new ChapterPlace(first.After.ChapterId, last.Number, blocks.Items[^1].Id);
        if (peer.Known?.Next is { } known && known.ChapterId == end.ChapterId && known.Count < end.Count) peer.Known = peer.Known with { Next = end };
        if (peer.Told?.Next is { } told && told.ChapterId == end.ChapterId && told.Count < end.Count) peer.Told = peer.Told with { Next = end };
        if (Roster.FindChapter(end.ChapterId) is not { } chapter || chapter.Index < holdings.First.Index) return false;
        if (logs.Chapters.FindComplete(chapter) is not null) return true;

        // Any other peer may be on the wrong branch too, and would spoil the new copy.
        if (logs.Chapters.HasBranches(chapter) && (!HasWhole(peer, chapter) || IsFilledByOther(peer, chapter))) return true;
        var log = logs.Chapters.Of(chapter);
        foreach (var block in blocks.Items.SkipWhile(block => (block.Seal.Body as ChapterSeal)?.Number <= log.Count).TakeWhile(_ => !IsOnWrongBranch(chapter)))
        {
            var why = logs.TryAppend(chapter, block);
            if (why == GroupLogs.BadSignature) peer.Strikes = GroupPeer.StrikesMax;
            if (why is not null && chapter.End is null) branches.OnMisfit(peer, block);

            // A further copy counts as a sign of a fork. So a block that a member has only sent out of turn must not start one.
            if (why is not null) return (log.HasOtherRecords || log.IsContradictedBy(block)) && TryStartAgain(peer, chapter, block);
            if (logs.Chapters.HasBranches(chapter)) _refills[chapter.Id] = (peer.Id, environment.Elapsed());
        }
        if (logs.Chapters.FindComplete(chapter) is not null) return true;
        return IsOnWrongBranch(chapter) ? TryStartAgain(peer, chapter, blocks.Items[^1]) : log.Reaches(end);
    }

    // Another peer's blocks have started a new copy since, which the answer cannot continue.
    private bool IsOutdated(GetChapter request) => Roster.FindChapter(request.Chapter) is { } chapter && request.After > logs.Chapters.CountOf(chapter);

    // Only a seal of the chapter's sealer shows that the copy is on a wrong branch.
    private bool TryStartAgain(GroupPeer peer, Chapter chapter, Block block)
    {
        // A removed member could make this node start a chapter's copy again and again, with the blocks that she has kept.
        if (!access.IsTrusted(peer)) return false;
        if (chapter.End is null || block.Seal.Author != chapter.Sealer || !block.Seal.IsSigned || peer.Restarted.Contains(chapter.End.Id)) return false;
        logs.Chapters.StartAgain(chapter);

        // A peer without the whole chapter cannot fill the copy, so it keeps its turn.
        if (!HasWhole(peer, chapter)) return true;
        peer.Restarted.Add(chapter.End.Id);
        _refills[chapter.Id] = (peer.Id, environment.Elapsed());
        return true;
    }

    private static void Fail(GroupPeer peer, ContentHash wanted)
    {
        peer.Failed.Add(wanted);
        peer.Strikes++;
    }

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5), StallTime = TimeSpan.FromMinutes(2);

    private const int SideLineBytesMax = 64 << 20, StrangerStrikes = 32;
}
