using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>Signed entries that a peer offers, many at once: their signatures are verified beside the object.</summary>
public sealed class OfferTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("offers", LogProbe.Config.WithFallback(HhsSettings.Reference));
    private readonly SecretKey _author = SecretKey.Generate(SystemRandom.Instance);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private IActorRef Start()
    {
        var journal = new FaultyJournal();
        var writer = _system.ActorOf(JournalActor.Props(journal, new()));
        return _system.ActorOf(ObjectsActor.Props(new(journal, writer, _system.DeadLetters, _author, TypeRegistry.BuiltIn, SystemRandom.Instance, SyncSettings.Default, new())));
    }

    private static async Task<T> Ask<T>(IActorRef objects, ContentHash id, object message) =>
        Assert.IsType<T>(await objects.Ask(new ObjectsProtocol.ToObject(id, message), Hang.Wait, TestContext.Current.CancellationToken));

    /// <summary>A capability object with so many entries, each on top of the one before.</summary>
    private async Task<IReadOnlyList<Entry>> Write(int count)
    {
        var source = Start();
        var create = CapabilityPayloads.Create(CapabilityType.Ours, "team", [_author.PublicKey], new Dictionary<string, string[]>());
        var id = Assert.IsType<ObjectProtocol.Applied>(await source.Ask(new ObjectsProtocol.Create(create), Hang.Wait, TestContext.Current.CancellationToken)).Entry;
        await Ask<ObjectProtocol.Applied>(source, id, new ObjectProtocol.ApplyAll([.. Enumerable.Range(1, count - 1).Select(i => new CapabilityMessages.CreateCap($"cap {i}", ["creator"]))]));
        return (await Ask<ObjectProtocol.Log>(source, id, new ObjectProtocol.GetLog(0, count))).Entries;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Entries_from_a_peer_are_validated_in_order_and_only_invalid_ones_are_refused()
    {
        var entries = await Write(400);
        var id = entries[0].Hash;
        var other = Start();
        await Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([entries[0]]));

        var forged = Entry.Make(((Literal.Map)entries[100].Payload).With("capName", "forged"), entries[100].Header.PrevEntryHashes);
        foreach (var one in entries.Skip(1).Take(120)) other.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Offered([one])));   // as a long sync brings them
        var judged = Ask<ObjectProtocol.Judged>(other, id, new ObjectProtocol.Offered([.. entries.Skip(121).Take(130), forged]));
        // These are judged on top of those before; the last alone has nothing to verify beside the object, and waits all the same.
        other.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Offered([.. entries.Skip(251).Take(148)])));
        var last = Ask<ObjectProtocol.Judged>(other, id, new ObjectProtocol.Offered([entries[399], Entry.Make("nonsense", entries[399].Header.PrevEntryHashes)]));

        Assert.Equal([(forged.Hash, RejectCode.BadSignature)], (await judged).Refused.Select(one => (one.Entry, one.Why.Code)));
        Assert.Equal(RejectCode.InvalidOperation, Assert.Single((await last).Refused).Why.Code);
        await Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([entries[399]]));   // answered when all that it stands on is stored
        Assert.Equal(400, (await Ask<ObjectProtocol.Status>(other, id, ObjectProtocol.GetStatus.Instance)).Entries);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Imported_entries_are_accepted_in_order_up_to_the_first_invalid_signature()
    {
        var entries = await Write(200);
        var id = entries[0].Hash;
        var other = Start();
        await Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([entries[0]]));
        var many = Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([.. entries.Skip(1).Take(149)]));
        var one = Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([entries[150]]));   // has nothing to verify beside the object, and waits all the same
        Assert.Equal(entries[149].Hash, (await many).Entry);
        Assert.Equal(entries[150].Hash, (await one).Entry);

        var forged = Entry.Make(((Literal.Map)entries[170].Payload).With("capName", "forged"), entries[170].Header.PrevEntryHashes);
        Assert.Equal(entries[169].Hash, (await Ask<ObjectProtocol.Applied>(other, id, new ObjectProtocol.Take([.. entries.Skip(151).Take(19), forged, .. entries.Skip(170)]))).Entry);
        Assert.Equal(RejectCode.BadSignature, (await Ask<ObjectProtocol.Refused>(other, id, new ObjectProtocol.Take([forged]))).Why.Code);
        Assert.Equal(170, (await Ask<ObjectProtocol.Status>(other, id, ObjectProtocol.GetStatus.Instance)).Entries);
    }
}
