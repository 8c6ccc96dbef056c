using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>
/// The state machine of a partial copy, in a node or a page. It finds the object, fetches a snapshot, follows new entries, and handles requests.
/// </summary>
/// <remarks>
/// The copy and its sync run on one thread, so this class owns both. It stores entries synchronously. Requests wait until the first snapshot has arrived.
/// </remarks>
internal sealed class PartMachine : ObjectMachineBase
{
    private readonly LocalPart _part;
    private readonly ObjectSync _sync;
    private readonly Action<SyncEffect> _executeSync;

    /// <param name="part">The partial copy, already opened.</param>
    /// <param name="settings">The limits and rates of sync.</param>
    /// <param name="setup">The services that the host provides.</param>
    /// <param name="execute">Executes each effect of the object.</param>
    /// <param name="executeSync">Executes the effects of the sync: timers, messages, penalty points and issue reports.</param>
    public PartMachine(LocalPart part, SyncSettings settings, ObjectMachineSetup setup, Action<ObjectEffect> execute, Action<SyncEffect> executeSync)
        : base(setup, execute)
    {
        (_part, _sync, _executeSync) = (part, new(part.Id), executeSync);
        part.OnAttachmentReference = setup.OnAttachmentReferences;
        Sync = new(part, setup.Random, settings);
    }

    /// <summary>The sync state machine. Callers may only read it.</summary>
    public PartSync Sync { get; }

    public override LocalObject? Local => _part.Object;

    public override object Status
    {
        get
        {
            if (Local is null) return ObjectProtocol.NotHere(_part.Id);
            return new ObjectProtocol.Status(_part.Id, Local.Replica.Object!.TypeId, _part.Entries, _part.Frontier) { Part = _part.Status };
        }
    }

    /// <summary>
    /// Whether writes are paused. They are paused while a full copy of the object replaces this partial copy and takes over its local writes.
    /// </summary>
    public bool AreWritesPaused { get; set; }

    /// <summary>Resumes from the stored snapshot. Without a snapshot, it searches peers for the object for as long as the machine runs.</summary>
    public void Start()
    {
        if (Local is not null)
        {
            _part.AcceptCreateEntry(_part.Create!);
            Execute(_sync.Start(Sync.Advance, Setup.Now()));
        }
        else if (!Setup.IsOffline) Execute(_sync.Seek(timeout: null, Setup.Now()));
    }

    /// <summary>Passes a peer event or a timer event to the sync.</summary>
    public void Advance(SyncInput input) => Execute(_sync.Advance(input));

    /// <summary>
    /// Returns the sync progress. The call implies that a caller is waiting for the sync, so it also brings forward the next check of
    /// whether peers have received the local writes.
    /// </summary>
    public SyncProgress AskProgress()
    {
        if (_part.UnconfirmedWrites.Count > 0) Advance(new SyncInput.Awaited(Setup.Now()));
        return _part.ProgressOf(Sync.Progress);
    }

    protected override bool Handle(Request request)
    {
        object sender = request.Caller;
        switch (request.Unwrapped)
        {
            case ObjectProtocol.CreateWith: Answer(sender, new ObjectProtocol.Applied(_part.Id)); break;
            case ObjectProtocol.GetStatus: return base.Handle(request);
            case ObjectProtocol.Take: Decline(sender, "a partial copy of the object is here: drop it before you import a full copy"); break;
            case var _ when Local is null: return TryWait(request);
            case ObjectProtocol.GetLog: Decline(sender, "only a part of the object is here, and not its log: get a full copy"); break;
            case ObjectProtocol.Open { IsAsWanted: true } when _part.HasMissingRanges:
                TryWait(request);
                Do(ObjectEffect.Fetch.Instance);
                break;
            case ObjectProtocol.Open: Answer(sender, Status); break;
            // If this partial copy cannot handle the request, queue it. A full copy of the object may arrive later and handle it.
            default: return base.Handle(request) || TryWait(request);
        }
        return true;
    }

    protected override void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request)
    {
        if (AreWritesPaused && TryWait(request)) return;
        var written = _part.Write(commands, StampOf(by, request.Caller));
        var admitted = written.Admitted;
        if (admitted.Count > 0)
        {
            Do(new ObjectEffect.Wrote(admitted, request.Caller));
            NotifySync(new(admitted, [], []));
        }
        Answer(request.Caller, written.ToResponse(by));
        if (admitted.Count > 0) TellSubscribers();
    }

    private bool TryWait(Request request)
    {
        if (!ObjectProtocol.IsRequest(request.Unwrapped)) return false;
        Wait(request, ObjectProtocol.NotHere(_part.Id));
        return true;
    }

    private void Decline(object sender, string why) => Refuse(sender, new(RejectCode.Declined, why));

    private void Execute(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case SyncEffect.BaseMoved moved: OnBaseMoved(moved); break;
                case SyncEffect.Found(var create): OnFound(create); break;
                case SyncEffect.GaveUp(var why): Fail(why); break;
                case SyncEffect.Offer(_, var entries):
                    NotifySync(_part.Judge(entries));
                    TellSubscribers();
                    break;
                default: _executeSync(effect); break;
            }
        }
    }

    private void NotifySync(ObjectProtocol.Judged judged)
    {
        foreach (var input in judged.Inputs(Setup.Now())) Advance(input);
    }

    private void OnFound(Entry create)
    {
        if (_part.AcceptCreateEntry(create) is { } why) Fail(why);
        else Execute(_sync.Start(Sync.Advance, Setup.Now()));
    }

    private void Fail(Reject why)
    {
        Do(new ObjectEffect.Warn(why.Detail));
        RefuseWaiting(why);
        Do(new ObjectEffect.GiveUp(why));
    }

    private void OnBaseMoved(SyncEffect.BaseMoved claimed)
    {
        var moved = _part.SwitchBase(claimed, DateTimeOffset.UtcNow, Setup.Now());
        if (moved is SyncInput.EntryRefused refused)
            Do(new ObjectEffect.Warn($"{claimed.Claim.Author.KeyId} signed a snapshot that is not a state of the object: {refused.Why.Detail}"));
        if (moved is not SyncInput.EntriesAdmitted)
        {
            Advance(moved);
            return;
        }
        Do(ObjectEffect.SnapshotChanged.Instance);
        TellSubscribers();
        Advance(moved);
        RetryWaiting();
    }
}
