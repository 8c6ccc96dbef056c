using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Transactions;

/// <summary>The cost of a sealed transaction does not grow with the space.</summary>
/// <remarks>Allocated bytes stand for the work, because they do not depend on the machine.</remarks>
public sealed class TransactionCostTests
{
    private readonly SecretKey _server = SecretKey.FromSeed(new byte[32]), _ann = SecretKey.FromSeed([.. new byte[31], 1]);
    private readonly LocalObject _local;
    private readonly ReplicatedSpace _space;
    private readonly Shop _shop;

    public TransactionCostTests()
    {
        var create = Entry.Make(ServedSpace.Create("cost", _server.PublicKey), Position.Empty);
        var payloads = new PayloadStore(create.Hash, new MemoryJournal(), 1 << 20);
        _local = new(Replica.Empty(create.Hash, payloads, TypeRegistry.BuiltIn), payloads) { ReadsUnstored = true };
        _local.Judge([create]);
        _space = (ReplicatedSpace)_local.Replica.Object!;
        var shape = new SpaceShape<Shop>(null, isServed: true);
        foreach (var (name, member) in shape.MissingIn(new([]))) _local.Write([ServedSpace.AddMember(create.Hash, name, member)], _server);
        _local.Write([new CapabilityMessages.AddIdentity(_ann.PublicKey), new CapabilityMessages.Grant(_ann.KeyId, WriterMessages.Permission)], _server);
        _shop = shape.Make(new((IReadOnlyList<SpaceMember>)new SpaceMessages.GetMembers().Answer(_space, Heads)));
    }

    private DagVersion Heads => _space.Scope.Log.FrontierVersion;

    [Fact, Trait("Category", "Long")]
    public void Late_concurrent_transactions_allocate_about_as_much_as_early_ones()
    {
        long[] costs = [.. Enumerable.Range(0, 1_000).Select(AcceptConcurrentPair)];

        long early = costs[40..60].Order().ElementAt(10), late = costs[^20..].Order().ElementAt(10);
        Assert.InRange(late, early / 2, early * 1.25);
    }

    private long AcceptConcurrentPair(int round)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var sale in new[] { Sale($"a{round}"), Sale($"b{round}") })
        {
            Assert.Single(TransactionPreview.Of(_space, sale, _space.Settle(_space.Scope.Log.FrontierVersion), out _)!.ItemsChangedIn(_shop.Orders));
            ServerSeals.SealHeads(_local, _server);
            _local.Judge([sale]);
            ServerSeals.SealHeads(_local, _server);
            Assert.True(_space.Settle(Heads).Explain(sale.Hash) is { IsFinal: true, Verdict.IsLive: true });
        }
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private Entry Sale(string key)
    {
        var order = new Order("ann");
        var sale = new Transaction().Require(_shop.Sales.Length(0, 1_000_000)).Put(_shop.Orders, key, order).Append(_shop.Sales, order);
        var payload = new SpaceMessages.Transact(sale.Requirements, sale.Operations, OnConflict.Void).Build(_space, Heads, _ann, out _)!;
        return Entry.Make(payload, _space.Scope.Log.Frontier);
    }
}
