using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Parts;

/// <summary>
/// The state machine of a partial copy, in a node or a page. It finds the object, fetches a snapshot, follows new entries, and handles requests.
/// </summary>
/// <remarks>
/// The copy and its sync run on one thread, so this class owns both. It stores entries synchronously. Requests wait until the first snapshot has arrived.
/// </remarks>
internal sealed class PartMachine : ReplicaMachine
{
    private readonly LocalPart _part;
    private readonly ObjectSync _sync;
    private readonly Action<SyncEffect> _carryOutSync;

    /// <param name="part">The partial copy, already opened.</param>
    /// <param name="settings">The limits and rates of sync.</param>
    /// <param name="setup">The services that the host provides.</param>
    /// <param name="carryOut">Executes each effect of the object.</param>
    /// <param name="carryOutSync">Executes the effects of the sync: timers, messages, penalty points and issue reports.</param>
    public PartMachine(LocalPart part, SyncSettings settings, ReplicaSetup setup, Action<ObjectEffect> carryOut, Action<SyncEffect> carryOutSync)
        : base(setup, carryOut)
    {
        (_part, _sync, _carryOutSync) = (part, new(part.Id), carryOutSync);
        part.MayName = setup.MayName;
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

    /// <summary>Whether writes are paused because the full copy is taking over the local writes.</summary>
    public bool AreWritesHeld { get; set; }

    /// <summary>Resumes from the stored snapshot. Without a snapshot, it searches peers for the object for as long as the machine runs.</summary>
    public void Start()
    {
        if (Local is not null)
        {
            _part.Found(_part.Create!);
            Carry(_sync.Start(Sync.Advance, Setup.Now()));
        }
        else if (!Setup.IsAlone) Carry(_sync.Seek(within: null, Setup.Now()));
    }

    /// <summary>Passes a peer event or a timer event to the sync.</summary>
    public void Advance(SyncInput input) => Carry(_sync.Advance(input));

    /// <summary>Returns the sync progress. Because a caller is waiting, it also asks peers earlier whether they have the local writes.</summary>
    public SyncProgress AskProgress()
    {
        if (_part.OwnUncovered.Count > 0) Advance(new SyncInput.Awaited(Setup.Now()));
        return _part.ProgressOf(Sync.Progress);
    }

    protected override bool Handle(Request request)
    {
        object asker = request.Asker;
        switch (request.Question)
        {
            case ObjectProtocol.CreateWith: Answer(asker, new ObjectProtocol.Applied(_part.Id)); break;
            case ObjectProtocol.GetStatus: return base.Handle(request);
            case ObjectProtocol.Take: Decline(asker, "a partial copy of the object is here: drop it before you import a full copy"); break;
            case var _ when Local is null: return TryWait(request);
            case ObjectProtocol.GetLog: Decline(asker, "only a part of the object is here, and not its log: get a full copy"); break;
            case ObjectProtocol.Open { IsAsWanted: true } when _part.IsLacking:
                TryWait(request);
                Do(ObjectEffect.Seek.Instance);
                break;
            case ObjectProtocol.Open: Answer(asker, Status); break;
            case ObjectProtocol.ShareWith: Decline(asker, "only a part of the object is here: get a full copy"); break;
            default: return base.Handle(request) || TryWait(request);   // The request waits, because the full copy may arrive and handle it.
        }
        return true;
    }

    protected override void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request)
    {
        if (AreWritesHeld && TryWait(request)) return;
        var written = _part.Write(commands, StampOf(by, request.Asker));
        var admitted = written.Admitted;
        if (admitted.Count > 0)
        {
            Do(new ObjectEffect.Wrote(admitted, request.Asker));
            TellSync(new(admitted, [], []));
        }
        Answer(request.Asker, written.AnswerTo(by));
        if (admitted.Count > 0) TellSubscribers();
    }

    private bool TryWait(Request request)
    {
        if (!ObjectProtocol.IsQuestion(request.Question)) return false;
        Wait(request, ObjectProtocol.NotHere(_part.Id));
        return true;
    }

    private void Decline(object asker, string why) => Refuse(asker, new(RejectCode.Declined, why));

    private void Carry(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case SyncEffect.BaseMoved moved: OnBaseMoved(moved); break;
                case SyncEffect.Found(var create): OnFound(create); break;
                case SyncEffect.GaveUp(var why): CannotCome(why); break;
                case SyncEffect.Offer(_, var entries):
                    TellSync(_part.Judge(entries));
                    TellSubscribers();
                    break;
                default: _carryOutSync(effect); break;
            }
        }
    }

    private void TellSync(ObjectProtocol.Judged judged)
    {
        foreach (var input in judged.Inputs(Setup.Now())) Advance(input);
    }

    private void OnFound(Entry create)
    {
        if (_part.Found(create) is { } why) CannotCome(why);
        else Carry(_sync.Start(Sync.Advance, Setup.Now()));
    }

    private void CannotCome(Reject why)
    {
        Do(new ObjectEffect.Warn(why.Detail));
        RefuseWaiting(why);
        Do(new ObjectEffect.GiveUp(why));
    }

    private void OnBaseMoved(SyncEffect.BaseMoved claimed)
    {
        var moved = _part.Move(claimed, DateTimeOffset.UtcNow, Setup.Now());
        if (moved is SyncInput.EntryRefused refused)
            Do(new ObjectEffect.Warn($"{claimed.Claim.Author.KeyId} signed a snapshot that is not a state of the object: {refused.Why.Detail}"));
        if (moved is not SyncInput.EntriesAdmitted)
        {
            Advance(moved);
            return;
        }
        Do(ObjectEffect.Stands.Instance);
        TellSubscribers();
        Advance(moved);
        AskAgain();
    }
}
