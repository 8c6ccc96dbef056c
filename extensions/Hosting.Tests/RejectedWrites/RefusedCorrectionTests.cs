using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A space refuses the corrections of a key without rights, so the test repairs with such a key.</summary>
public sealed class RefusedCorrectionTests
{
    private readonly SecretKey _creator = SecretKey.Generate(SystemRandom.Instance);

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_repeated_transaction_is_reported_only_if_the_space_refuses_its_correction(bool isRefused)
    {
        using var journal = new MemoryJournal();
        var local = CreateSpace(journal);
        int counter = Write(local, SpacePayloads.Member("stock", CounterPayloads.Create("stock")));
        var sale = SpacePayloads.Transact([], [($"{local.Replica.Log.HashOf(counter)}", CounterPayloads.Add(-1))], isReviewed: false);
        int[] copies = [Write(local, sale), Write(local, sale)];

        var server = isRefused ? SecretKey.Generate(SystemRandom.Instance) : _creator;
        var writer = new RepairWriter(new(local, server, new(local), copies, IsHistory: true));
        new RepeatedTransactions((ReplicatedSpace)local.Replica.Object!, [copies], writer).TakeBack(reportFrom: copies[0]);

        RepairOutcome[] expected = isRefused ? [RepairOutcome.NotCorrected] : [];
        Assert.Equal(expected, writer.Findings.Select(finding => finding.Outcome));
        Assert.All(writer.Findings, finding => Assert.Equal(copies.Select(local.Replica.Log.HashOf).Order(), finding.Entries));
    }

    private LocalObject CreateSpace(IJournal journal)
    {
        var create = TypeRegistry.BuiltIn.CreateEntry(ServedSpace.Create("shop", _creator.PublicKey), null);
        var payloads = new PayloadStore(create.Hash, journal, 0);
        var local = new LocalObject(ReplicaStorage.Load(create.Hash, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance), payloads);
        local.Judge([create]);
        return local;
    }

    private int Write(LocalObject local, Literal.Map payload)
    {
        Assert.Null(local.Write([new SpaceMessages.Write(payload)], _creator).Refused);
        return local.LastOwnEntry;
    }
}
