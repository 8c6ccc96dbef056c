using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>A part of one object in a tab: what a part's actor does in a node.</summary>
internal sealed class LoopPart : LoopReplica
{
    private readonly LocalPart _part;
    private readonly PartSync _sync;
    private readonly List<(IObjectDelta Delta, IObjectQuery? First, ChannelWriter<object> Changes)> _early = [];   // subscribed before there was something to show

    public LoopPart(ContentHash id, PartTerms terms, LoopObjects objects) : base(id, objects)
    {
        _part = new(id, terms, objects.Journal, objects.Types, objects, objects.Identity, objects.Random);
        _sync = new(_part, objects.Random, objects.Sync);
        _part.Open(references => { foreach (var reference in references) objects.Get(reference); });
        if (_part.Object is null) Seek();
        else
        {
            _part.Found(_part.Create!);
            Sync(_sync.Advance);
        }
    }

    public override LocalObject? Local => _part.Object;

    public override object Status => _part.Object is null ? ObjectProtocol.NotHere(Id)
        : new ObjectProtocol.Status(Id, Object!.TypeId, _part.Entries, _part.Frontier) { Part = _part.Status };

    protected override SyncProgress Progress => _part.ProgressOf(_sync.Progress);

    public override void Say(object message, TaskCompletionSource<object> answer)
    {
        if (IsHere && message is ObjectProtocol.GetLog) answer.TrySetResult(new ObjectProtocol.Refused(new(RejectCode.Declined, "only a part of the object is here, and not its log")));
        else base.Say(message, answer);
    }

    public override void Subscribe(IObjectDelta delta, IObjectQuery? first, ChannelWriter<object> changes)
    {
        _early.Add((delta, first, changes));
        SubscribeEarly();
    }

    public override void Unsubscribe(ChannelWriter<object> changes)
    {
        _early.RemoveAll(one => one.Changes == changes);
        base.Unsubscribe(changes);
    }

    public override void Retry()
    {
        SubscribeEarly();
        base.Retry();
    }

    public override void End(Reject why)
    {
        base.End(why);
        foreach (var (_, _, changes) in _early) changes.TryComplete(new HhsException(why));
    }

    protected override LocalObject.Written Write(IReadOnlyList<IObjectCommand> commands)
    {
        var written = _part.Write(commands);
        if (written.Admitted.Count > 0) Hear(new(written.Admitted, [], []));
        return written;
    }

    protected override void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.BaseMoved moved: OnBaseMoved(moved); break;
            case SyncEffect.Found(var create): OnFound(create); break;
            case SyncEffect.Offer(_, var entries): Hear(_part.Judge(entries)); break;
            default: base.CarryOut(effect); break;
        }
    }

    private void OnFound(Entry create)
    {
        if (_part.Found(create) is not { } why)
        {
            Sync(_sync.Advance);
            return;
        }
        Objects.Note($"part of object {Id.Short}: {why.Detail}");
        CannotCome(why);
    }

    private void OnBaseMoved(SyncEffect.BaseMoved claimed)
    {
        var moved = _part.Move(claimed, DateTimeOffset.UtcNow, Loop.Now);
        Advance(moved);
        if (moved is not SyncInput.EntriesAdmitted) return;
        Objects.Observe(this);
        Retry();
    }

    private void Hear(ObjectProtocol.Judged judged)
    {
        foreach (var input in judged.Inputs(Loop.Now)) Advance(input);
        Subscribers.Tell(_part.Object!);
    }

    private void SubscribeEarly()
    {
        if (!IsHere || References.Any(id => !((IForeignObjects)Objects).TryGet(id, out _))) return;
        foreach (var (delta, first, changes) in _early) base.Subscribe(delta, first, changes);
        _early.Clear();
    }
}
