using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>Drives a partial copy of one object on the event loop, by executing the effects of its <see cref="PartMachine"/>.</summary>
internal sealed class LoopPart : LoopReplica
{
    public LoopPart(ContentHash id, PartTerms terms, LoopObjects objects) : base(id, objects)
    {
        var part = new LocalPart(id, terms, objects.Journal, objects.Types, objects, objects.Identity, objects.Random) { CallFailed = objects.CallFailed };
        Machine = new(part, objects.Sync, objects.Setup, CarryOut, CarryOut);
        part.Open(references =>
        {
            foreach (var reference in references) objects.Get(reference);
        });
        Machine.Start();
    }

    public override PartMachine Machine { get; }

    protected override SyncProgress AskProgress(ContentHash[]? keys) => Machine.AskProgress();

    protected override void Step(SyncInput input) => Machine.Advance(input);

    protected override void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Seek: break;   // No timeout is needed, because the object is requested for as long as the peer runs.
            case ObjectEffect.Stands: Objects.Observe(this); break;
            default: base.CarryOut(effect); break;
        }
    }
}
