using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Parts;

namespace Hhs.Actors.Objects;

/// <summary>Decisions of a whole object, in a node and in a page: what is stored, who is answered and told, and in which order.</summary>
/// <remarks>
/// An entry is judged and appended to the log in memory at once, so that the next can be judged on top of it. It is acknowledged, shown and gossiped
/// when the journal has it: see <see cref="Stored"/>.
/// </remarks>
/// <param name="local">The object, with all that the journal has counted as durable.</param>
/// <param name="setup">Its surroundings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class ObjectMachine(LocalObject local, ReplicaSetup setup, Action<ObjectEffect> carryOut)
    : ReplicaMachine(setup, carryOut)
{
    private readonly List<(object To, ObjectProtocol.Applied Applied)> _acks = [];
    private readonly ReferenceWatch _references = new(local, setup);
    private readonly MemberUpkeep _upkeep = new(local, setup, carryOut);
    private PartHolders? _partHolders;
    private bool _isClosed;

    public override LocalObject Local => local;

    public override object Status => local.Status;

    /// <summary>Why the journal takes no more writes; null while it does.</summary>
    public string? ReadOnly { get; init; }

    /// <summary>Called in the place of <see cref="Replica.Admit"/> for what is written here, by a driver that watches it.</summary>
    public Func<Entry, Judgement>? Admit { get; init; }

    /// <summary>Whether the journal has refused a batch, and is known to have stored none of it.</summary>
    public bool IsBatchRefused { get; set; }

    /// <summary>How many peers hold a part, and are told of each new claim.</summary>
    public int PartFollowers => _partHolders?.Followers ?? 0;

    /// <summary>Whether something would be lost if the object were unloaded now.</summary>
    public bool IsNeeded
    {
        get
        {
            bool isListenedTo = HasSubscribers || HasWaiting || PartFollowers > 0;
            bool isAllStored = Durable.Count > 0 && Durable.Count == Replica.Log.Count;
            return isListenedTo || !isAllStored || _upkeep.IsScheduled || ReadOnly is not null;
        }
    }

    /// <summary>Whether the driver is to call <see cref="LookForOwed"/> once, after the questions that have woken the object.</summary>
    public bool MayOweUpkeep => _upkeep.MayBeNeeded;

    /// <summary>Makes the object of its create entry, unless something of it is here.</summary>
    /// <param name="create">The entry.</param>
    /// <param name="asker">Answered when it is durable; null for an entry that a peer has shown.</param>
    public void Create(ObjectProtocol.CreateWith create, object? asker)
    {
        if (Replica.Log.Count == 0 && !TryBegin(create, asker)) return;
        if (asker is not null) Acknowledge(asker, new(Replica.Id));
        StoreNext(ObjectEffect.Store.Later);
    }

    /// <summary>Judges entries that a peer offers.</summary>
    /// <param name="offered">The entries, in topological order.</param>
    /// <param name="from">Comes back with the verdicts.</param>
    /// <param name="admit">As <see cref="Admit"/>.</param>
    public void Judge(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit = null)
    {
        if (!TakesEntries) return;   // no verdict: the sync machine holds what it has, and asks for no more than its bound
        var judged = local.Judge(offered, admit);
        if (!judged.IsEmpty) Do(new ObjectEffect.Gossip(judged, from));
        StoreNext(ObjectEffect.Store.AtOnce);
    }

    /// <summary>The journal has a batch that was taken from <see cref="LocalObject.TakeUnstored"/>.</summary>
    public void Stored(IReadOnlyList<JournalEntry> entries)
    {
        var stored = local.Stored(entries);
        // Peers have the longest way.
        Do(new ObjectEffect.Gossip(new(stored, [], [])));
        _partHolders?.Grew();
        StoreNext(ObjectEffect.Store.Later);
        // Followers first: a caller that hears of a grant may use it at once, on an object that must know of it.
        Do(new ObjectEffect.Grew(entries));
        AcknowledgeDurable();
        if (Durable.Count == entries.Count) AskAgain();   // it is here
        TellSubscribers();
        _upkeep.Schedule();   // new entries may leave a member without a key, or use up an invitation
        _references.Stored(isMember: _upkeep.IsScheduled);
    }

    /// <summary>The search for the object is over without it.</summary>
    public void CannotCome(Reject why)
    {
        if (Replica.Log.Count > 0) return;   // it has come by another way
        Do(new ObjectEffect.GiveUp(why));
        RefuseWaiting(why);
    }

    public override void ReferencesGrew()
    {
        Do(ObjectEffect.RetryDeferred.Instance);
        base.ReferencesGrew();
    }

    /// <summary>A peer that holds a part asks something. No state is made as long as none does.</summary>
    public void PartAsked(PeerId peer, PartMessage message) =>
        (_partHolders ??= new(local, Setup, Do)).Asked(peer, message);

    public void PeerLeft(PeerId peer) => _partHolders?.Left(peer);

    public void TimerFired(ObjectTimer timer)
    {
        if (timer == ObjectTimer.Claim) _partHolders!.TimePassed();
        else TendIfDue();
    }

    /// <summary>Catches up on upkeep: the machine before this one may have ended before its timer fired.</summary>
    public void LookForOwed()
    {
        if (!_isClosed) _upkeep.ScheduleIfNeeded();
    }

    /// <summary>Does the upkeep now that a timer is armed for.</summary>
    public void TendIfDue()
    {
        if (!_upkeep.TakeScheduled()) return;
        if (!TakesEntries) return;
        _upkeep.Run(Admit);
        StoreNext(ObjectEffect.Store.Later);
    }

    /// <summary>Takes no more offers and does no upkeep, so that all gets stored and the object can end.</summary>
    public void Close() => _isClosed = true;

    public override void End(Reject why, Reject forSubscribers)
    {
        Close();
        string outcome = IsBatchRefused ? "not stored" : "not known to be stored";
        var unstored = why with { Detail = $"{outcome}: {why.Detail}" };
        foreach (var (to, _) in _acks) Refuse(to, unstored);
        _acks.Clear();
        base.End(why, forSubscribers);
    }

    protected override bool Handle(Request request)
    {
        switch (request.Question)
        {
            case ObjectProtocol.CreateWith create: Create(create, request.Asker); break;
            case ObjectProtocol.GetLog get: Answer(request.Asker, local.Log(get)); break;
            case ObjectProtocol.Open open: OnOpen(open, request); break;
            case ObjectProtocol.Take take: OnTake(take, request); break;
            default: return base.Handle(request);
        }
        return true;
    }

    protected override void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request)
    {
        if (Replica.Object is not null && TryRefuseAsReadOnly(request.Asker)) return;
        var writer = Setup.WriterOf is null ? Setup.Identity : Setup.WriterOf(Replica.Id);
        var written = writer is not null
            ? local.Write(commands, writer, Admit, StampOf(by, request.Asker))
            : new([], default, new(new(RejectCode.InvalidOperation, "the server gives you no right to write here")));
        if (written.Admitted.Count > 0) Do(new ObjectEffect.Wrote(written.Admitted, request.Asker));
        object answer = written.AnswerTo(by);
        if (answer is ObjectProtocol.Applied applied) Acknowledge(request.Asker, applied);
        else Answer(request.Asker, answer);
        StoreNext(ObjectEffect.Store.AtOnce);
    }

    private Replica Replica => local.Replica;

    private DurableReplica Durable => local.Durable;

    private bool TakesEntries => ReadOnly is null && !_isClosed;

    private bool TryBegin(ObjectProtocol.CreateWith create, object? asker)
    {
        if (TryRefuseAsReadOnly(asker)) return false;
        if (create.Rules is { } rules) Replica.Chosen = rules;
        if (local.Judge([create.Create], Admit).Refused is [var (_, why)])
        {
            if (asker is not null) Refuse(asker, why);
            CannotCome(why);   // the id is the hash of this entry, so no peer can show a better one
            return false;
        }
        if (asker is not null) Do(new ObjectEffect.Wrote([Replica.Id], asker));
        return true;
    }

    private void OnOpen(ObjectProtocol.Open open, Request request)
    {
        if (Durable.Count > 0)
        {
            Answer(request.Asker, Status);
            return;
        }
        Wait(request, ObjectProtocol.NotHere(Replica.Id));
        if (Replica.Log.Count == 0) Do(new ObjectEffect.Seek { PiecesMax = open.PiecesMax });
    }

    private void OnTake(ObjectProtocol.Take take, Request request)
    {
        if (TryRefuseAsReadOnly(request.Asker)) return;
        if (Replica.Log.Count == 0) Replica.TakeRules(take.Rules);
        var (last, end) = local.Take(take.Entries);
        if (last is { } taken) Acknowledge(request.Asker, new(taken));
        else if (WaitsForOthers(end)) Wait(request, new(new(RejectCode.Declined, "an object that it depends on is not here")));
        else RefuseTake(request.Asker, end);
        StoreNext(ObjectEffect.Store.Later);

        static bool WaitsForOthers(Judgement? verdict) =>
            verdict is Judgement.Waiting(var on) && on.All(one => one.Object is not null);
    }

    // Others who wait for the object go on waiting: a peer can still bring it.
    private void RefuseTake(object asker, Judgement? verdict)
    {
        var why = verdict is Judgement.Refused(var refusal) ? refusal : ObjectProtocol.Take.Early;
        Refuse(asker, why);
        if (Replica.Log.Count == 0 && !HasWaiting) Do(new ObjectEffect.GiveUp(why));
    }

    private bool TryRefuseAsReadOnly(object? asker)
    {
        if (ReadOnly is null) return false;
        if (asker is not null) Refuse(asker, new(RejectCode.NotStored, $"the journal takes no more writes: {ReadOnly}"));
        return true;
    }

    private void Acknowledge(object to, ObjectProtocol.Applied applied)
    {
        bool isNoEntry = applied.Entry == default;   // of an empty list of commands
        bool isDurable = Durable.Contains(applied.Entry);
        if (isDurable || isNoEntry || Setup.HoldsAnswerBack?.Invoke(to) == true) Answer(to, applied);
        else _acks.Add((to, applied));
    }

    private void AcknowledgeDurable()
    {
        if (_acks.Count == 0) return;
        _acks.RemoveAll(ack =>
        {
            if (!Durable.Contains(ack.Applied.Entry)) return false;
            Answer(ack.To, ack.Applied);
            return true;
        });
    }

    private void StoreNext(ObjectEffect.Store when)
    {
        if (!local.HasUnstored) return;
        _references.Admitted();
        Do(when);
    }
}
