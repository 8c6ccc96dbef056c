using System.Threading.Channels;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>One replicated object in a tab: what an object's actor and its gossip channel do in a node.</summary>
/// <remarks>An entry counts (is acknowledged, shown, sent) when the journal has it, as it does in a node: <see cref="LoopPeer.InOneGoAsync"/> holds answers back until then.</remarks>
internal sealed class LoopObject : LoopReplica
{
    private readonly LocalObject _local;
    private readonly EntryIntake _intake;
    private TopicSync? _sync;
    private LoopPartServer? _parts;
    private bool _isMadeHere, _isToTend;

    public LoopObject(ContentHash id, LoopObjects objects) : base(id, objects)
    {
        var payloads = new PayloadStore(id, objects.Journal, PayloadCacheBytes);
        _local = new(StoredReplica.Read(id, objects.Journal, payloads, objects.Types, objects, objects.Random), payloads)
        {
            AnswersAhead = true, Reader = objects.Identity,
        };
        _local.Durable.AdvanceTo(_local.Replica.Log.Count);
        _intake = new(() => Object, () => Loop.Post(_intake!.Next), objects.Verify, VerifiedTogetherMin);
        if (IsHere) StartSyncing();
        else Seek();
        if (!objects.AreAlone && Object is SealedObject) Loop.Post(LookForOwed);
    }

    public override LocalObject Local => _local;

    public override object Status => _local.Status;

    /// <summary>Its sync machine; null before the object is here.</summary>
    public TopicSync? Machine => _sync;

    public override bool IsSought => !IsHere && !_isMadeHere;

    protected override SyncProgress Progress => _sync?.ProgressAt(Loop.Now) ?? default;

    /// <summary>Makes the object; it is here when the journal has its create entry.</summary>
    public void Create(Entry create, TaskCompletionSource<object>? answer, RuleSet? rules = null)
    {
        if (_local.Replica.Log.Count == 0)
        {
            if (rules is not null) _local.Replica.Chosen = rules;
            if (_local.Judge([create]).Refused is [var (_, why)])
            {
                answer?.TrySetResult(new ObjectProtocol.Refused(why));
                CannotCome(why);
                return;
            }
            _isMadeHere = answer is not null;
            Objects.ToStore(this);
            if (_isMadeHere) Objects.Wrote(this, [Id], answer);
        }
        answer?.TrySetResult(new ObjectProtocol.Applied(Id));
    }

    /// <summary>Takes entries that no peer has sent, and judges them as if one had.</summary>
    public void Take(IReadOnlyList<Entry> entries)
    {
        _local.Take(entries);
        if (_local.HasUnstored) Objects.ToStore(this);
    }

    public override void Subscribe(IObjectDelta delta, IObjectQuery? first, ChannelWriter<object> changes)
    {
        if (IsHere) base.Subscribe(delta, first, changes);
        else changes.TryComplete(new ObjectNotHereException(Id));
    }

    /// <summary>Those who listen, with what they have heard of, for the object that is read again in the place of this one.</summary>
    public IReadOnlyList<(ChannelWriter<object> Changes, IObjectDelta Delta, Position Told)> TakeSubscribers() => Subscribers.Take();

    /// <summary>Tells them from there on: nobody was told of what is not stored.</summary>
    public void GoOnTelling(IReadOnlyList<(ChannelWriter<object> Changes, IObjectDelta Delta, Position Told)> listening)
    {
        foreach (var (changes, delta, told) in listening) Subscribers.Add(changes, delta, _local, told);
    }

    public override void Left(PeerId peer)
    {
        _parts?.Left(peer);
        base.Left(peer);
    }

    public override void Retry()
    {
        Advance(new SyncInput.RetryDeferred(Loop.Now));
        base.Retry();
    }

    /// <summary>The journal has what was taken from <see cref="LocalObject.TakeUnstored"/>.</summary>
    public void Stored(IReadOnlyList<JournalEntry> entries)
    {
        var names = _local.Stored(entries);
        if (_sync is null)
        {
            Loop.Post(AskAgain);   // who has waited goes on at once, and would do so in the middle of a commit
            StartSyncing();
        }
        else Advance(new SyncInput.EntriesAdmitted(names, Loop.Now));
        _parts?.Grew();
        Subscribers.Tell(_local);
        TendLater();
    }

    public override void End(Reject why)
    {
        base.End(why);
        _parts?.End();
        _sync?.Release();
    }

    protected override LocalObject.Written Write(IReadOnlyList<IObjectCommand> commands)
    {
        var written = _local.Write(commands, Objects.Identity);
        if (written.Admitted.Count > 0) Objects.ToStore(this);
        return written;
    }

    private void Judge(IReadOnlyList<Entry> offered)
    {
        if (IsOver) return;   // the object that was read again is asked
        var judged = _local.Judge(offered);
        if (_local.HasUnstored) Objects.ToStore(this);
        foreach (var input in judged.Inputs(Loop.Now)) Advance(input);
    }

    // The page may have been closed before its time for upkeep had come.
    private void LookForOwed()
    {
        if (!IsOver && LinkMessages.Tend.IsOwed(_local)) TendLater();
    }

    // What came may leave a member without a key: see LinkMessages.Tend.
    private void TendLater()
    {
        if (_isToTend || Objects.AreAlone || !_local.IsTended) return;
        _isToTend = true;
        Loop.After(LinkMessages.Tend.After(Objects.Random), () =>
        {
            _isToTend = false;
            if (!IsOver) Objects.Wrote(this, Write([new LinkMessages.Tend()]).Admitted);
        });
    }

    private void StartSyncing()
    {
        if (Objects.AreAlone) return;
        _sync = new(_local.Durable, Objects.Random, Objects.Sync, Objects.WaitingRoom);
        Sync(_sync.Advance);
    }

    protected override void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.Found(var create): Create(create, null); break;
            case SyncEffect.Offer(_, var entries): _intake.Add(entries, () => Judge(entries)); break;
            case SyncEffect.PartAsked(var from, var asked): (_parts ??= new(this, Objects, Advance)).Asked(from, asked); break;
            default: base.CarryOut(effect); break;
        }
    }

    private const int PayloadCacheBytes = 4 << 20;
    private const int VerifiedTogetherMin = 2;
}
