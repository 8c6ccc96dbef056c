using Hhs.Model.Settling;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>One node's copy of a group, as a pure state machine. A relay, a sealing device and a member's device all run this class.</summary>
/// <remarks>
/// <para>
/// Inputs: peers' messages (<see cref="Sync"/>), writes (<see cref="Add"/>) and decisions about members (<see cref="Actions"/>).
/// After any input, and at <see cref="GroupEnvironment.WakeUpAt"/>, the owner calls <see cref="Advance"/>.
/// </para>
/// <para>
/// Outputs: changes of the store, messages, and calls of the observer. The owner commits the store's changes of one step atomically,
/// and lets nothing leave before that. So a crash loses only what nobody has seen.
/// </para>
/// <para>Not thread-safe. Source: docs/protocol/groups.md.</para>
/// </remarks>
internal sealed class GroupReplica : IOutbox
{
    private readonly GroupEnvironment _environment;
    private readonly IWriteObserver _observer;

    private GroupReplica(GroupLogs logs, IWriteObserver observer, GroupEnvironment environment)
    {
        (_environment, _observer) = (environment, observer);
        Parts = new(logs, observer, environment);
        Actions = new(Parts, environment);
        Parts.Reader.FindOpened = Parts.PendingWrites.Take;
        Parts.Reader.Judged += OnJudged;
        Parts.Reader.Replaced += OnReplaced;
        Parts.Reader.BaseLoaded += OnBaseLoaded;
        Parts.Undone.Listed += Parts.Forget.OnItemsUndone;
        logs.Switched += (_, seals) => Parts.Dropper.OnSwitched(seals[0]);
        logs.Switched += (_, _) => Parts.Loader.MustSkip = false;   // The new line may lack that base, and have the missing chapters.
        logs.Switched += (old, seals) => Actions.RepeatDemotions(old, seals[0].Number);
    }

    /// <summary>Raised before the device may encrypt for the roster's readers. A removal that a handler asks for makes it hold back.</summary>
    public event Action? Writing;

    public GroupParts Parts { get; }

    public ContentHash Id => Parts.Logs.Group;

    public Roster Roster => Parts.Logs.Roster;

    public RosterLog RosterLog => Parts.Logs.RosterLog;

    public OwnKeys Own => Parts.Own;

    public MemberActions Actions { get; }

    public GroupSync Sync => Parts.Sync;

    public GroupCondition Condition => GroupCondition.Of(Parts, _environment.IsDiskFull());

    /// <summary>Until this time, <see cref="Advance"/> stores nothing, and only sends statuses. The owner clears it before a write or a message.</summary>
    public TimeSpan? PausedUntil { get; set; }

    public bool IsPaused => PausedUntil is { } end && !_environment.HasCome(end);

    public ContentHash PresentChapter => Roster.Present.Id;

    /// <summary>The present chapter's key, or null while the device lacks it or must not encrypt.</summary>
    public byte[]? PresentKey => Own.IsIn && !Parts.Doubts.HoldsBack ? Parts.Reader.PresentSeed?.Key : null;

    public Reject? WhyNotWritable
    {
        get
        {
            if (Own.WasRemoved) return Ruling.No("this device was removed from the group");
            if (Own.Right < Right.Write) return Ruling.No("the author may not write");
            if (Roster.Present.Format > GroupLimits.Format) return new(RejectCode.Unsupported, "the group has a newer format: update this app");
            return HighestOwnNumber < FieldReader.LongMax / 2 ? null : Ruling.No("the group's base has a false number for this device: ask for a new base");
        }
    }

    /// <summary>Opens a group from its store. Returns null and the reason if its first entry is invalid.</summary>
    /// <param name="create">The first entry of the group's object.</param>
    /// <param name="store">The group's logs.</param>
    /// <param name="observer">Gets the writes and states to show.</param>
    /// <param name="environment">Keys, clocks and the network.</param>
    /// <param name="snapshot">A result of <see cref="GroupSnapshot.Save"/> by the same build, or null.</param>
    /// <param name="why">Receives the reason.</param>
    public static GroupReplica? TryOpen(
        Entry create, IGroupStore store, IWriteObserver observer, GroupEnvironment environment, byte[]? snapshot, out Reject why)
    {
        var entry = GroupCreate.TryRead(create.Payload);
        var ruling = entry is null ? Ruling.No("the group's first entry is malformed") : RosterJudge.JudgeCreate(create.Hash, entry);
        if (ruling.JudgedSeal is not null && store.Logs.Count == 0 && !entry!.IsSigned) ruling = GroupLogs.BadSignature;
        why = ruling.Why;
        if (ruling.JudgedSeal is not { } founding) return null;

        var (roster, saved) = (new RosterLog(store, entry!, founding), snapshot is null ? null : new GroupSnapshot(snapshot));
        if (saved?.TryRestoreRoster(roster) == false) (roster, saved) = (new(store, entry!, founding), null);
        var (savedLine, savedReigns) = (roster.Roster, roster.Roster.Reigns.Count);
        roster.Load();

        var node = environment.Keys()[0];
        var diary = new Diary(store, new(node, create.Hash, environment.Random), node.Signing.KeyId);
        saved?.RestoreDiary(diary);
        var replica = new GroupReplica(new(store, roster, diary, environment.Seconds), observer, environment);
        replica.Parts.Outbox.Load();
        saved?.Restore(replica.Parts, isSameLine: roster.Roster == savedLine && roster.Roster.Reigns.Count == savedReigns);
        replica.Load();
        return replica;
    }

    /// <summary>Does all work that the inputs since the last call have made possible.</summary>
    public void Advance()
    {
        _environment.WakeUpAt = null;
        if (IsPaused)
        {
            AdvanceSync();
            return;
        }
        Parts.Wait.Advance(Sync.Peers.Select(peer => (peer.Keys, Sync.Access.IsChosenRelay(peer), Sync.HasShownLine(peer))));
        for (long version = -1; version != Parts.Logs.Version;)
        {
            version = Parts.Logs.Version;
            Parts.Apartness.Advance();
            Parts.Logs.CheckRequests();
            Parts.Wishes.Advance();
            Parts.Joining.Advance();
            if (Own.IsSealer && !Parts.Wait.IsWaiting && !Sync.AwaitsOwnSeals) Parts.Sealer.Run();
            else if (Own.IsSealer) Parts.Sealer.NoteArrivals();
            Parts.Forget.Check();
            if (Read()) Write();
        }
        Parts.Clock.Advance();
        Parts.Dropper.Advance();
        Parts.AttachmentEraser.Advance();
        AdvanceSync();
        Parts.Push.Advance();
        Parts.Logs.Flush(awaitsBase: Parts.Reader.Final is null && Own.Device is not null);
    }

    public ContentHash Add(Literal.Map transaction) => Parts.Outbox.Add(transaction, HighestOwnNumber);

    public bool IsUnsent(ContentHash id) => Parts.Outbox.Unsent == id;

    public void Withdraw(ContentHash id) => Parts.Outbox.Withdraw(id);

    public void Dismiss(ContentHash id)
    {
        Parts.Review.Dismiss(id);
        Parts.Undone.List.Dismiss(id);
    }

    public void ReloadKeys()
    {
        Own.Reload();
        Parts.Seeds.CheckAgain();
    }

    /// <summary>Returns true if a reader can read the group without any member being online.</summary>
    public bool IsReadableBy(KeyId reader) => Roster.FindReader(reader) is { IsIn: true } found && Parts.Welcomer.IsReadableBy(found);

    /// <summary>Returns true if a write is final, or a peer has stored it.</summary>
    public bool IsDelivered(ContentHash write)
    {
        if (Parts.Outbox.Find(write) is not { } pending) return !Own.IsSealer || Sync.Peers.Any(Sync.HasDelivered);
        return pending.Number <= Parts.PendingWrites.HighestOf(pending.Device) && Sync.Peers.Any(Sync.HasDelivered);
    }

    /// <summary>Returns the sync's progress. All is taken only when the outbox is encrypted, and a peer has it.</summary>
    public SyncProgress ProgressWith(IReadOnlyCollection<ContentHash>? keys)
    {
        var progress = Sync.ProgressWith(keys);
        bool hasUnsent = Parts.Outbox.Count > 0 && Parts.PendingWrites.Unsent > 0;

        // A sealed admission needs this device's welcome, so an app must not close before that seal.
        bool awaitsSeal = (Parts.Wishes.Count > 0 || Parts.Forget.IsUnderWay)
            && Condition is { IsSealerConnected: true, IsSealerWaiting: false, IsApart: false };
        return hasUnsent || awaitsSeal ? progress with { Untaken = 1 } : progress;
    }

    /// <summary>Reads the kept chapters again, and returns their writes with the verdicts, the oldest first.</summary>
    public IEnumerable<(GroupWrite Write, SettledVerdict Verdict)> History() =>
        Parts.Reader.History().Select(each => (each.Write.At(Roster, each.At, Own.Find(each.Write.Device) is not null), each.Verdict));

    private long HighestOwnNumber =>
        Own.Reader?.Key is { } device ? Math.Max(Parts.Reader.Final?.NumberOf(device) ?? 0, Parts.PendingWrites.HighestOf(device)) : 0;

    private void AdvanceSync()
    {
        Sync.WantsToFreeRoom = Parts.Outbox.HasDeletion || Parts.Forget.IsUnderWay;
        (Sync.Erasure, Sync.HasSparedFiles) = (Parts.Dropper.Erasure, Parts.AttachmentEraser.HasSpared);
        Sync.Advance();
    }

    private void Load()
    {
        Parts.Logs.LoadPending();
        Parts.Wishes.Load();
        Read();
        Parts.Review.Load();
    }

    // Returns false on a relay, and on a new device that has not got the line which it waits for.
    private bool Read()
    {
        bool hasOrigin = Parts.Loader.Origin is not null;
        if (!hasOrigin && (Own.Device is null || !Parts.Joining.Accepts(Roster))) return false;
        var reader = Parts.Reader;
        Parts.Undone.BeforeReading();
        reader.Advance();
        Parts.Undone.AfterReading(_environment.Random);
        Parts.PendingWrites.Advance(reader);
        Parts.Outbox.GiveUpHopeless(reader.IsCurrent ? reader.Final : null);
        if (reader.PresentSeed?.Key is not null) Own.Phrase = null;
        return true;
    }

    private void Write()
    {
        Parts.Duties.CloseExposedLinks();
        Writing?.Invoke();
        if (Parts.Apartness.IsApart || Parts.Reader.Choice.AwaitsLine) return;
        Parts.Duties.EndSharedChapter(Parts.Doubts);
        if (!Own.IsIn || Roster.Present.Format > GroupLimits.Format || Parts.Doubts.HoldsBack || !Sync.HasSyncedRoster) return;

        // A base with "now" comes first, because it makes any other needless.
        bool isLevel = Sync.IsLevelWithSealer;
        if (Parts.Forget.IsUnderWay) Parts.Forget.Run(isLevel, isLevel ? Sync.RoomForBaseAfter(Parts.Loader.Newest) : null);
        Parts.Duties.Run(hasWrites: Parts.Outbox.Count > 0 || Parts.Forget.IsUnderWay, isLevel);
        if (isLevel && (Parts.Outbox.Count == 0 || Sync.IsRelayFull)) Parts.Renewal.Run(Sync.IsRelayFull);
        if (Parts.Reader.PresentSeed?.Key is { } key && !Parts.Doubts.HoldsBack) Parts.PendingWrites.Send(Parts.Reader.Final!, key);
    }

    private void OnJudged(OpenedWrite write, int at, SettledVerdict verdict, GroupItems after)
    {
        bool isOwn = Own.Find(write.Device) is not null;
        _observer.AddFinal(write.At(Roster, at, isOwn), verdict, after);
        Parts.SeenAttachments.OnJudged(write);
        if (isOwn) Parts.Outbox.OnJudged(write, verdict, Roster.ChapterAt(at));
    }

    private void OnBaseLoaded(FinalState loaded, Origin? former)
    {
        bool wasContested = former?.IsContestedIn(Roster) == true;
        Parts.Review.OnBaseLoaded(loaded, areVerdictsUncertain: wasContested || Parts.Undone.IsUnchecked);
        Parts.SeenAttachments.OnBegun(loaded.State);
        if (!wasContested) return;
        Parts.Loader.WithdrawOwnContest();

        // A false state may have shown own writes as live, although the group refused them.
        Parts.Logs.Diary.Archive.Remove(Note.DroppedVerdicts);
        if (Own.All.Any(key => loaded.NumberOf(key.Signing.KeyId) > 0))
            _environment.Warn("this device has replaced contested items by a newer base. Its earlier writes may not count there, and cannot be repeated");
    }

    private void OnReplaced(FinalState state, bool isRewind)
    {
        Parts.PendingWrites.Clear();
        _observer.Reset(state.State.Items);
        if (isRewind) Parts.Undone.OnWentBack();
    }
}
