using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Drives a partial copy of one object on the event loop, by executing the effects of its <see cref="PartMachine"/>.</summary>
internal sealed class PartialCopyDriver : ObjectDriver
{
    public PartialCopyDriver(ContentHash id, PartTerms terms, OpenObjects objects) : base(id, objects)
    {
        var part = new LocalPart(id, terms, objects.Journal, objects.Types, objects, objects.Identity, objects.Random) { CallFailed = objects.CallFailed };
        Machine = new(part, objects.Sync, objects.Setup, Execute, Execute);
        part.Open(references =>
        {
            foreach (var reference in references) objects.GetOrOpen(reference);
        });
        Machine.Start();
    }

    public override PartMachine Machine { get; }

    protected override SyncProgress GetProgress(ContentHash[]? keys) => Machine.AskProgress();

    protected override void Step(SyncInput input) => Machine.Advance(input);

    protected override void Execute(ObjectEffect effect)
    {
        switch (effect)
        {
            // Nothing to do: this peer keeps requesting the object for as long as it runs, so there is no fetch timeout to start.
            case ObjectEffect.Fetch: break;
            case ObjectEffect.SnapshotChanged: Objects.OpenDependencies(this); break;
            default: base.Execute(effect); break;
        }
    }
}
