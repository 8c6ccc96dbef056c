using Hhs.Protocols;
using Hhs.Protocols.Sync;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>Syncs one group with all connected peers: it handles their messages, and tells them of this node's progress.</summary>
/// <remarks>
/// The roster and each chapter are chains, so a status of a few hundred bytes says all that a node has.
/// <see cref="Downloader"/> asks for the rest, and <see cref="Uploader"/> sends it. Source: docs/protocol/groups.md#sync.
/// </remarks>
internal sealed class GroupSync
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly OwnProofs _proofs;
    private readonly RosterAccess _rosterAccess;
    private readonly Holdings _holdings;
    private readonly GroupEnvironment _environment;
    private readonly RelayQuota _quota;
    private readonly Downloader _downloader;
    private readonly Uploader _uploader;
    private readonly LaterSeals _laterSeals;
    private readonly AttachmentSync _attachments;
    private readonly ActiveDevices _active;
    private readonly RestoreWait _wait;
    private readonly List<GroupPeer> _peers = [];
    private readonly Dictionary<PeerId, GroupPeer> _byId = [];
    private readonly RecentCache<PeerId, GroupPeer> _departedStrangers = new(DepartedMax);
    private (bool IsFull, int MissingBases, Erasure Erasure, bool WantsAttachments, int FirstChapter, (int, KeyId?, KeyProof?) Proofs) _announced;

    public GroupSync(
        GroupLogs logs, OwnKeys own, OwnProofs proofs, Holdings holdings, LineChooser lines, AttachmentSync attachments, ActiveDevices active,
        RestoreWait wait, GroupEnvironment environment)
    {
        (_proofs, _attachments, _active, _wait) = (proofs, attachments, active, wait);
        (_logs, _own, _holdings, _environment) = (logs, own, holdings, environment);
        (Access, _quota) = (new(logs, active, environment), new(logs, wait, environment));
        _rosterAccess = new(logs, Access, environment);
        Branches = new(logs);
        _downloader = new(logs, own, lines, Branches, holdings, Access, _quota, environment);
        _uploader = new(logs, Access, environment);
        _laterSeals = new(logs, Access, _downloader, environment);
        logs.Switched += (_, _) => AskAgain();
    }

    public PeerAccess Access { get; }

    public BranchComparer Branches { get; }

    /// <summary>This node's state, for its status.</summary>
    public Erasure Erasure { get; set; }

    /// <inheritdoc cref="Status.HasSparedFiles"/>
    public bool HasSparedFiles { get; set; }

    public IReadOnlyList<GroupPeer> Peers => _peers;

    /// <summary>True if a device may encrypt: a trusted peer has shown its roster, and none is delivering a later one.</summary>
    public bool HasSyncedRoster => (_own.IsSealer || _peers.Exists(IsOnThisLine)) && !_peers.Exists(_laterSeals.AwaitsRoster);

    /// <summary>True if a peer has seals of this node that it lacks, as after a restore. Sealing before they have arrived would fork.</summary>
    public bool AwaitsOwnSeals => _peers.Exists(peer => _laterSeals.AwaitsRoster(peer) || _laterSeals.AwaitsChapter(peer));

    /// <summary>True if this node is the sealer, or is connected to it and has the same seals. A waiting sealer may lack some.</summary>
    public bool IsLevelWithSealer => _own.IsSealer
        ? !_wait.IsWaiting
        : _peers.Exists(peer => Access.IsSealer(peer) && peer.Known == _holdings.Progress && !peer.Status!.IsWaiting);

    /// <summary>True if the sealer or a chosen relay has no room for further writes.</summary>
    public bool IsRelayFull => _peers.Exists(peer => peer.Status is { IsFull: true } && IsSealerOrRelay(peer));

    /// <summary>Returns the pieces of the largest base that the sealer takes after a given one, or null if it is not known to be full.</summary>
    public long? RoomForBaseAfter(Request.Base? newest) =>
        _peers.Exists(peer => peer.Status is { IsFull: true } && Access.IsSealer(peer)) ? _quota.PiecesMaxAfter(newest?.Pieces.Length ?? 1) : null;

    /// <summary>True if this device's writes must reach a full relay, because they delete items, or an erasure waits for them.</summary>
    public bool WantsToFreeRoom { get; set; }

    /// <summary>The highest term of the trusted peers' lines.</summary>
    public long HighestTerm => _peers.Where(Access.IsTrusted).Select(peer => (peer.Status?.Takeover?.Body as Takeover)?.Term ?? 0).DefaultIfEmpty().Max();

    /// <summary>Raised for each message about notifications.</summary>
    public event Action<GroupPeer, GroupMessage>? PushMessageReceived;

    public void Join(PeerId id, KeyId node)
    {
        Leave(id);
        var peer = _byId[id] = new(id, node, _environment.Send);

        // Opening the group again costs a stranger one message, so it must not renew her budgets.
        if (_departedStrangers.Find(id) is { } earlier && !Access.IsTrusted(earlier)) peer.TakeBudgetsOf(earlier);
        _departedStrangers.Remove(id);

        // The sealer is asked first, because it has everything.
        _peers.Insert(Access.IsSealer(peer) ? 0 : _peers.Count, peer);
    }

    public void Leave(PeerId id)
    {
        if (!_byId.Remove(id, out var peer)) return;
        _peers.Remove(peer);
        peer.Side = null;
        if (!Access.IsTrusted(peer)) _departedStrangers.Set(id, peer);
    }

    /// <summary>Returns true if a peer has shown a line that this node has not downloaded yet.</summary>
    public bool HasOtherLine(GroupPeer peer) => _downloader.HasOtherLine(peer);

    /// <inheritdoc cref="Downloader.HasShownLine"/>
    public bool HasShownLine(GroupPeer peer) => _downloader.HasShownLine(peer);

    /// <summary>Asks the peers again for the lines and chapters that this node did not want or get.</summary>
    public void AskAgain()
    {
        foreach (var peer in _peers)
        {
            peer.ReconsiderLine();
            peer.Failed.Clear();
        }
    }

    /// <summary>Parses a peer's message. Returns null if the peer is ignored, as it is from now on if the bytes are malformed.</summary>
    public GroupMessage? Parse(PeerId id, ReadOnlyMemory<byte> bytes)
    {
        if (!_byId.TryGetValue(id, out var peer) || peer.IsIgnored) return null;
        var message = MessageCodec.TryRead(_logs.Group, bytes, out _);
        if (message is null) peer.Strikes = GroupPeer.StrikesMax;
        return message;
    }

    /// <summary>Returns true if a message's signatures are worth verifying ahead, because it was asked for or comes from a trusted peer.</summary>
    public bool IsExpected(PeerId id) => _byId.TryGetValue(id, out var peer) && (peer.Asked is not null || Access.IsTrusted(peer));

    /// <summary>Handles a result of <see cref="Parse"/>, which had the given length.</summary>
    public void Receive(PeerId id, GroupMessage message, int length)
    {
        if (!_byId.TryGetValue(id, out var peer) || peer.IsIgnored) return;
        peer.Received += length;
        if (message is Status status) OnStatus(peer, status);
        else if (peer.Status is null) peer.Strikes = GroupPeer.StrikesMax;
        else OnOther(peer, message);

        // An honest stranger sends a few messages for each seal of the roster.
        if (!Access.IsTrusted(peer) && ++peer.StrangerMessages > StrangerMessagesMin + (4L * _logs.Roster.Line.Count)) peer.Strikes = GroupPeer.StrikesMax;
    }

    /// <summary>Sends all that is due. Call it at the end of each step.</summary>
    public void Advance()
    {
        _quota.Advance();
        _proofs.Advance();
        if (_peers.Count == 0) return;
        _downloader.SkipIfUnserved(_peers);
        var wanted = _holdings.WantedBases.ToList();
        int missingBases = wanted.Count + LostOwnBases;
        var news = (_environment.IsFull(), missingBases, Erasure, _attachments.WantsList, _holdings.First.Start, _proofs.Version);
        var full = _holdings.Progress;
        bool hasSealer = _peers.Exists(peer => Access.IsSealer(peer) && IsTaking(peer));
        var isWithheld = _wait.FindWithheld();
        foreach (var peer in _peers.Where(peer => !peer.IsIgnored))
        {
            bool isTrusted = Access.IsTrusted(peer);
            var own = isTrusted ? full : RosterFor(peer);
            if (own != peer.Told && (_own.IsSealer || !_holdings.IsDevice)) _uploader.Push(peer, own);
            if (peer.AskedForReserve != NeedsReserveOf(peer)) AskForReserve(peer);
            peer.NeedsStatus |= peer.WasToldOfWait != _wait.IsWaiting || peer.WasAskedForBlocks != (!isTrusted && _downloader.HasLostBlocks(peer));
            peer.NeedsStatus |= peer.ToldRefused != Branches.FindRefused(peer);
            bool mustConfirm = peer.Received - peer.ReceivedAsTold >= GroupPeer.ConfirmBytes;
            if (own != peer.Told || peer.NeedsStatus || mustConfirm || news != _announced) SendStatus(peer, own);
            if (!isTrusted || peer.Known is null) continue;
            if (Access.IsSealer(peer)) _wait.OnSealerStatus(peer.Status!.IsWaiting);
            if (peer is { Known.IsCut: true, IsHeard: true, HasKeptCard: false }) SendKeptCard(peer);
            if (peer.Known.Head == own.Head && !Access.IsDevice(peer)) _attachments.Advance(peer);
            _uploader.ForwardRequests(peer, own);

            // While the sealer is connected, the others get the entries from it, with their seals.
            if (Access.IsSealer(peer) || !(hasSealer || isWithheld(peer.Keys))) _uploader.ForwardEntries(peer, own);
        }
        _announced = news;

        // A request must follow the status. Otherwise the peer would not count its answer, and take this node to be behind.
        _downloader.Advance(_peers, wanted);
    }

    /// <summary>Returns true if a trusted peer has stored all blocks and pending entries of this node.</summary>
    public bool HasDelivered(GroupPeer peer)
    {
        // A removed device is not told of the peer's chapters, and only a restored sealer takes anything from it.
        if (_own.WasRemoved && !_own.IsSealer && _logs.Requests.List.Count == 0) return peer.Known?.Head == _logs.Roster.Head.Id && !peer.Status!.WantsBlocks;
        if (peer.Known != _holdings.Progress || peer.RetryAt is not null || !Access.IsTrusted(peer)) return false;
        var (requests, entries) = (_logs.Requests.List, _logs.Entries.List);
        if (requests.After(peer.Forwarded.Request).Any() || entries.After(peer.Forwarded.Entry).Any()) return false;
        return peer.HasConfirmed || (Access.IsSealer(peer) && requests.Count + entries.Count == 0);
    }

    /// <summary>Returns the progress with the given peers, or with all. <c>Untaken</c> is 1 until one of them has all that this node has.</summary>
    public SyncProgress ProgressWith(IReadOnlyCollection<ContentHash>? keys)
    {
        var peers = _peers.FindAll(peer => !peer.IsIgnored && keys?.Contains(peer.Node.Hash) != false);
        int heard = peers.Count(peer => peer.IsHeard);
        return new(heard, peers.Count - heard, peers.Count(_downloader.IsBehind), Waiting: 0, IsUnderWay: false)
        {
            Untaken = peers.Exists(HasDelivered) ? 0 : 1,
        };
    }

    // A restored device cannot deliver such a base. The peer that has asked for it asks again after the next status.
    private int LostOwnBases => _logs.Requests.List.Entries
        .Count(entry => entry.Body is Request.Base request && _own.Find(entry.Author) is not null && !_logs.Files.IsComplete(request));

    private Progress RosterFor(GroupPeer peer) =>
        _rosterAccess.CutFor(peer) is { } last ? new(last.Id, null) { IsCut = true } : new(_logs.Roster.Head.Id, null);

    // A device that came in by the phrase on a former owner's line has nothing else that the true line would accept.
    private void SendKeptCard(GroupPeer peer)
    {
        if (_proofs.KeptCard is not { } card) return;
        peer.HasKeptCard = true;
        peer.Send(MessageCodec.WriteUnsealed([card]));
    }

    private bool IsOnThisLine(GroupPeer peer) => peer.Known is { IsCut: false } && Access.IsTrusted(peer) && _logs.Roster.Has(peer.Known.Head);

    private bool IsTaking(GroupPeer peer) => peer is { IsIgnored: false, Status.IsFull: false } && !Branches.Contradicts(peer);

    // Anybody can claim to be full, and the flag shows that a write deletes.
    private bool NeedsReserveOf(GroupPeer peer) => WantsToFreeRoom && peer.Status is { IsFull: true } && Access.IsTrusted(peer);

    // The peer has declined the earlier writes, and may take them now.
    private void AskForReserve(GroupPeer peer)
    {
        (peer.AskedForReserve, peer.NeedsStatus) = (NeedsReserveOf(peer), true);
        if (peer.AskedForReserve) OfferAgain(peer);
    }

    // A member could change her status again and again, and get all unsealed entries each time.
    private void OfferAgain(GroupPeer peer) => peer.RetryAt = _environment.Elapsed() + (IsSealerOrRelay(peer) ? TimeSpan.Zero : RetryDelay);

    private bool IsSealerOrRelay(GroupPeer peer) => Access.IsSealer(peer) || Access.IsChosenRelay(peer);

    private void OnStatus(GroupPeer peer, Status status)
    {
        Verify(peer, status.Proofs, peer.Keys);
        Verify(peer, status.Passes, peer.ProvedPasses);

        // The peer waits for the answer, even if its proofs get it nothing.
        peer.NeedsStatus |= (peer.Told is { IsCut: true } || _wait.IsWaiting) && status.ClaimsMoreThan(peer.Status);
        peer.Confirm(status.Received);
        NoteDevice(peer);

        // A status that has crossed this node's blocks does not have them yet.
        var (known, next) = (peer.Known?.Next, status.Progress.Next);
        bool isOvertaken = !peer.HasConfirmed && known?.ChapterId == next?.ChapterId && known?.Count > next?.Count;

        // A stranger's messages are limited, so a guest waits longer each time.
        if (status.HasDeclined) peer.RetryAt = _environment.Elapsed() + (RetryDelay * (next is null ? ++peer.DeclinedAsStranger : 1));
        if (peer.Status is { IsFull: true } && !status.IsFull) OfferAgain(peer);

        // A peer that comes back from another line has dropped the entries that it got for this one.
        if (peer.Known is { } before && !_logs.Roster.Has(before.Head) && _logs.Roster.Has(status.Progress.Head)) OfferAgain(peer);
        peer.Failed.Clear();
        (peer.Status, peer.Known) = (status, isOvertaken ? status.Progress with { Next = known } : status.Progress);
    }

    private void Verify(GroupPeer peer, KeyProof[] proofs, List<KeyId> proved)
    {
        foreach (var proof in proofs.Where(proof => !proved.Contains(proof.Member.KeyId)))
        {
            if (proved.Count <= 2 * MessageCodec.ProofsMax && proof.IsValid(_logs.Group, peer.Node)) proved.Add(proof.Member.KeyId);
            else peer.Strikes++;
        }
    }

    // A chosen peer's key counts even if it is out, or this node lacks its card so far. The next status could omit the proof.
    private void NoteDevice(GroupPeer peer)
    {
        var device = Access.DeviceOf(peer);
        if (peer.Keys.Count > 1 && _environment.IsChosenPeer(peer.Node)) _active.Add(peer.Node, device ?? peer.Keys[^1]);
        else if (_own.Device is null && device is not null) _active.Add(peer.Node, device.Value);
    }

    private void OnOther(GroupPeer peer, GroupMessage message)
    {
        // The peers are asked in their order. A member who stayed ahead could keep the others from delivering, by useless answers.
        if (message is Piece or Blocks { IsAnswer: true } && !Access.IsSealer(peer) && _peers.Remove(peer)) _peers.Add(peer);
        switch (message)
        {
            case GetRoster request: _uploader.Answer(peer, request, _rosterAccess.CutFor(peer) ?? _logs.Roster.Head); break;
            case GetChapter request: _uploader.Answer(peer, request); break;
            case GetPiece request: _uploader.Answer(peer, request); break;
            case Piece piece: _downloader.Take(peer, piece); break;
            case Attachments named: _attachments.Receive(peer, named, Access); break;
            case Unsealed unsealed: OnUnsealed(peer, unsealed.Entries); break;
            case PushRequest or PushReply or Seen: PushMessageReceived?.Invoke(peer, message); break;
            case Blocks blocks: OnBlocks(peer, blocks); break;
        }
    }

    private void OnBlocks(GroupPeer peer, Blocks blocks)
    {
        var (version, head, tip) = (_logs.Version, _logs.Roster.Head.Id, PresentTip);
        _downloader.Take(peer, blocks, _peers);

        // A relay needs no confirmation, but a device wants to know when it may go offline.
        peer.NeedsStatus |= Access.IsDevice(peer);
        if (_logs.Version == version) return;

        var roster = _logs.Roster;
        _laterSeals.OnDelivered(hasRosterChanged: roster.Head.Id != head);
        bool hasNewSeal = roster.Head.Id == head ? PresentTip != tip : roster.Has(head) && roster.Head != roster.Reigns[^1];
        if (_own.IsSealer && hasNewSeal) _wait.OnLostSeal();
    }

    private ChapterPlace PresentTip => _logs.Chapters.Of(_logs.Roster.Present).Tip;

    private void OnUnsealed(GroupPeer peer, GroupEntry[] entries)
    {
        bool isTrusted = Access.IsTrusted(peer);
        foreach (var entry in entries.TakeWhile(_ => !peer.IsIgnored))
        {
            var why = _quota.Takes(entry, peer) ? _logs.TryAddPending(entry, peer.Id) : PendingEntries.NoRoom;
            if (why == GroupLogs.BadSignature) peer.Strikes = GroupPeer.StrikesMax;
            else if (MayPassLater(why)) peer.HasDeclined = true;
            else if (why is not null && !isTrusted) peer.Strikes++;
        }

        // The sealer's seal is its confirmation.
        bool sealsAtOnce = _own.IsSealer && !_wait.IsWaiting && entries[0].Body is ChapterEntry;
        peer.NeedsStatus |= peer.HasDeclined || !sealsAtOnce;
    }

    // A link may have expired only by this node's clock, which somebody may correct.
    private static bool MayPassLater(Reject? why) => why == PendingEntries.NoRoom || why == PendingRequests.NoRoom || why == GrantRules.Expired;

    private void SendStatus(GroupPeer peer, Progress own)
    {
        var (roster, log) = (_logs.Roster, _logs.RosterLog);
        var head = roster.Find(own.Head)!;
        var status = new Status(own)
        {
            HeadSeal = log.SealOf(head),
            Takeover = log.SealOf(roster.Reigns.Last(reign => reign.Number <= head.Number)),
            Proofs = _proofs.OfMembers(),
            Passes = _proofs.Passes(isChosen: Access.IsSealer(peer) || _environment.IsChosenPeer(peer.Node)),
            Refused = Branches.FindRefused(peer),
            Received = peer.Received,
            HasDeclined = peer.HasDeclined,
            IsFull = _environment.IsFull(),
            IsWaiting = _wait.IsWaiting,
            WantsBlocks = _downloader.HasLostBlocks(peer),
        };
        peer.SendStatus(own.IsCut ? status : status with
        {
            ChapterSeal = own.Next is null ? null : _logs.Chapters.Of(_holdings.Next).TipSeal,
            FirstChapter = _holdings.First.Start,
            WantsToFreeRoom = peer.AskedForReserve,
            WantsAttachments = _attachments.WantsList,
            Erasure = Erasure,
            HasSparedFiles = HasSparedFiles,
        });
        (peer.Told, peer.ReceivedAsTold, peer.NeedsStatus, peer.HasDeclined) = (own, peer.Received, false, false);
    }

    private const int StrangerMessagesMin = 1_024, DepartedMax = 64;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
}
