using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The writes of <see cref="MapWorkload"/> in a list, whose items are also placed and moved.</summary>
internal sealed class ListWorkload : MapWorkload
{
    public override IWritePreview Preview { get; } = new CollectionPreview(isList: true);

    public override IReadOnlyList<IObjectCommand> InitialWrites(ContentHash id) =>
        [new ListMessages.Begin(), new ListMessages.Insert(0, InitialKeys), .. base.InitialWrites(id)];

    public override WriteCall NextUserWrite(SimulatedDevice device, Random random)
    {
        if (random.Next(5) > 0) return base.NextUserWrite(device, random);
        var items = Read(device.Copy!);
        var (key, index) = (items.GetAt(random.Next(items.Count)).Key, random.Next(items.Count));
        return new($"moves '{key}' to {index}", [new ListMessages.Move(key, index)]);
    }

    protected override IEnumerable<StoredItem> ItemsOf(ReplicatedObject target, DagVersion at) =>
        (IReadOnlyList<StoredItem>)new ListMessages.Get().Answer(target, at);

    protected override IObjectCommand[] Insert(StoredItem item, Random random) =>
        [new ListMessages.Insert(random.Next(6), [item.Key]), .. base.Insert(item, random)];

    protected override IObjectCommand[] Remove(string key) => [.. base.Remove(key), new ListMessages.Forget(key)];
}
