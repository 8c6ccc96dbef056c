using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>
/// Drives a full copy of one object on the event loop, by executing the effects of its <see cref="ObjectMachine"/> and <see cref="ObjectSync"/>.
/// </summary>
/// <remarks>A request is answered from memory, and <see cref="CallRunner"/> holds the result back until the commit.</remarks>
internal sealed class LoopObject : LoopReplica
{
    private readonly ObjectSync _sync;
    private readonly EntryIntake _intake;
    private readonly LoopTimers<ObjectTimer> _timers;
    private bool _isMadeHere, _isInCommit;

    public LoopObject(ContentHash id, LoopObjects objects) : base(id, objects)
    {
        var payloads = new PayloadStore(id, objects.Journal, PayloadCacheBytes);
        var replica = StoredReplica.Read(id, objects.Journal, payloads, objects.Types, objects, objects.Random);
        var local = new LocalObject(replica, payloads) { AnswersAhead = true, Reader = objects.Identity, CallFailed = objects.CallFailed };
        local.Durable.AdvanceTo(replica.Log.Count);
        Machine = new(local, objects.Setup, CarryOut);
        _sync = new(id);
        _intake = new(() => Object, () => Loop.Post(_intake!.Next), objects.Verify, VerifiedTogetherMin);
        _timers = new(Loop, Machine.TimerFired);
        objects.NoteIfQuiet(this);
        if (IsHere) StartSyncing();
        else Seek();
        if (Machine.MayOweUpkeep) Loop.Post(Machine.LookForOwed);
    }

    public override ObjectMachine Machine { get; }

    public override LocalObject Local => Machine.Local;

    /// <summary>The sync state machine; null until the object's create entry is stored, or if the peer never syncs.</summary>
    public TopicSync? Sync { get; private set; }

    public override bool IsSought => !IsHere && !_isMadeHere;

    public override void Say(object message, object asker)
    {
        // Register the call as a writer, so that it fails if the store refuses the entries.
        if (message is ObjectProtocol.Take) Objects.Wrote(this, [], asker);
        if (message is ObjectProtocol.ShareWith(var original)) Answer(asker, (object?)Objects.ShareWith(this, original) ?? new ObjectProtocol.Applied(Id));
        else base.Say(message, asker);
    }

    public override void Left(PeerId peer)
    {
        Machine.PeerLeft(peer);
        base.Left(peer);
    }

    /// <summary>Reports that the journal has stored the entries from <see cref="LocalObject.TakeUnstored"/>.</summary>
    public void Stored(IReadOnlyList<JournalEntry> entries)
    {
        _isInCommit = true;
        Machine.Stored(entries);
        _isInCommit = false;
    }

    public override void End(Reject why)
    {
        _timers.CancelAll();
        base.End(why);
        Sync?.Release();
    }

    protected override SyncProgress AskProgress(ContentHash[]? keys) => Sync?.ProgressAt(Loop.Now, keys) ?? default;

    protected override void Step(SyncInput input) => Carry(_sync.Advance(input));

    protected override void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.ArmTimer(var timer, var after): _timers.Arm(timer, after); break;
            // An answered call continues inline, which must not happen during a commit.
            case ObjectEffect.AskAgain when _isInCommit: Loop.Post(AskAgain); break;
            case ObjectEffect.Gossip(var judged, _): Gossip(judged); break;
            case ObjectEffect.Grew: break;   // The dependent objects are notified later, after all objects have processed the commit.
            case ObjectEffect.RetryDeferred: Advance(new SyncInput.RetryDeferred(Loop.Now)); break;
            case ObjectEffect.Seek: Seek(); break;
            case ObjectEffect.Store:
                if (!IsHere) Objects.NoteIfQuiet(this);
                Objects.ToStore(this);
                break;
            case ObjectEffect.TellPart(var peer, var message, var took): Advance(new SyncInput.PartTold(peer, message, Loop.Now) { Took = took }); break;
            case ObjectEffect.Wrote([var first, ..], _) when first == Id:
                _isMadeHere = true;
                base.CarryOut(effect);
                break;
            default: base.CarryOut(effect); break;
        }
    }

    protected override void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.Found(var create) when !Objects.IsAsExpected(create): Machine.CannotCome(QuietObjects.NoAttachment); break;
            case SyncEffect.Found(var create): Machine.Create(new(create), asker: null); break;
            case SyncEffect.GaveUp(var why): Machine.CannotCome(why); break;
            case SyncEffect.Offer offer: Offer(offer); break;
            case SyncEffect.PartAsked(var from, var asked): Machine.PartAsked(from, asked); break;
            default: base.CarryOut(effect); break;
        }
    }

    // Requests the object from peers without a timeout, for as long as this peer runs.
    private void Seek()
    {
        if (!Objects.AreAlone) Carry(_sync.Seek(within: null, Loop.Now));
    }

    private void StartSyncing()
    {
        if (Objects.AreAlone) return;
        Sync = new(Local.Durable, Objects.Random, Objects.Sync, Objects.WaitingRoom);
        Carry(_sync.Start(Sync.Advance, Loop.Now));
    }

    private void Gossip(ObjectProtocol.Judged judged)
    {
        if (Sync is null) StartSyncing();
        else foreach (var input in judged.Inputs(Loop.Now)) Advance(input);
    }

    private void Offer(SyncEffect.Offer offer) => _intake.Add(offer.Entries, () => Machine.Judge(offer.Entries, from: this));

    private void Carry(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects) CarryOut(effect);
    }

    private const int PayloadCacheBytes = 4 << 20;
    private const int VerifiedTogetherMin = 2;
}
