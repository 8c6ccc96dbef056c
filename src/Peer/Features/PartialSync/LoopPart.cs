using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>A part of one object on the event loop: carries out what its <see cref="PartMachine"/> decides.</summary>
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
            case ObjectEffect.Seek: break;   // it is looked for as long as the peer runs
            case ObjectEffect.Stands: Objects.Observe(this); break;
            default: base.CarryOut(effect); break;
        }
    }
}
