using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfTypes() =>
    [
        new("create", ["SetCreate.TryRead", "SpaceCreate.TryRead", "CapabilityCreate.TryRead", "RecordSchema.TryRead", "CounterPayloads.TryReadAmount", "PayloadValue.TryReadInteger"],
            () => [.. Vectors.Objects("action", "type"), .. RandomOperations.Types.SelectMany(type => Enumerable.Range(0, 4).Select(seed => JsonText.Write(RandomOperations.Create(type, new(seed))))), JsonText.Write(Space())], Json(literal =>
        {
            if (literal is not Literal.Map create || !TypeRegistry.BuiltIn.TryGet(create.Text("type") ?? "", out var type)) return Reading.No;
            if (type.CheckCreate(create, TypeRegistry.BuiltIn, null) is { } why) return Reading.Refused(why);
            var replica = MemoryReplica.Of(create);
            return Reading.Taken(() => JsonText.Write(create), $"{type.TypeId} {Shown(replica)}");
        })) { BytesPerByte = 2_000, BytesFree = 1 << 20, Pace = 5_000 },
        .. RandomOperations.Types.Select(type => OfType(type, () => History(type, 6), () => Enumerable.Range(0, 30).Select(seed => RandomOperations.Next(History(type, 6).Replica.Object!, History(type, 6).Log.FrontierVersion, new(seed))))),
        OfType(CapabilityType.Ours.TypeId, () => MemoryReplica.Of(Capabilities(CapabilityType.Ours)), CapabilityOperations),
        OfType(CapabilityType.Original.TypeId, () => MemoryReplica.Of(Capabilities(CapabilityType.Original)), CapabilityOperations),
        OfType(SpaceType.Id, SpaceWithMembers, SpaceOperations),
        OfIndex(TextType.Id), OfIndex(SequenceType.Id),
        new("private-entry", [], () => [.. Vectors.Objects("action", "salt"), .. Vectors.Objects("person", "device")], Json(literal =>
        {
            if (literal is not Literal.Map map) return Reading.No;
            bool isCard = Card.Read(map) is not null || DeviceRevocation.Read(map) is not null || Owner.Read(map) is not null;
            if (PrivateEntry.Read(map, isVerified: false, out var why) is not { } entry) return isCard ? Reading.Taken() : Reading.Refused(why);
            return Reading.Taken(null, $"{entry.Changes.Count} {entry.Keys?.Boxes.Count()} {entry.Needs.Count}");
        })) { BytesPerByte = 400, BytesFree = 256 << 10, Pace = 10_000 },
        new("private-text", ["ContentCipher.Decrypt"], () => [Utf8("{\"do\":{\"action\":\"insert\"}}"), [], new byte[100]], bytes =>
        {
            string sealing = ContentCipher.Encrypt(bytes, new byte[32], default, $"{Alice.KeyId}", default);
            return ContentCipher.Decrypt(sealing, new byte[32], default, $"{Alice.KeyId}", default, out var said) == DecryptResult.Decrypted ? Reading.Taken(() => JsonText.Write(said!)) : Reading.No;
        }) { BytesPerByte = 400, Pace = 10_000 },
    ];

    // Operations by somebody who may do everything: signed once they were changed.
    private static Parser OfType(string typeId, Func<MemoryReplica> make, Func<IEnumerable<Literal.Map>> operations)
    {
        var judge = new Lazy<MemoryReplica>(make);
        return new($"on-{typeId[(typeId.IndexOf('/', StringComparison.Ordinal) + 1)..]}{(typeId.StartsWith("hhs/", StringComparison.Ordinal) ? "-original" : "")}", Operations, () => operations().Select(JsonText.Write), Json(literal =>
        {
            if (literal is not Literal.Map operation) return Reading.No;
            var obj = judge.Value.Replica.Object!;
            var now = judge.Value.Log.FrontierVersion;
            if (obj is ReplicatedCapabilities or ReplicatedSpace)
            {
                // Half are signed by somebody who has no right.
                var author = operation.Count % 8 == 7 ? Bob : Alice;
                operation = obj is ReplicatedSpace space ? space.Sign(operation, now, author) : ((ReplicatedCapabilities)obj).Sign(operation, now, author);
            }
            var verdict = obj.Check(operation, now);
            if (verdict is Verdict.Refused(var why)) return Reading.Refused(why);
            if (verdict != Verdict.Valid) return Reading.No;
            var replica = make();
            var judgement = replica.Admit(Entry.Make(operation, replica.Log.Frontier));
            if (judgement is not Judgement.Admitted) throw new InvalidOperationException($"valid, and then {judgement}");
            return Reading.Taken(null, Shown(replica));
        })) { BytesPerByte = 4_000, BytesFree = 4 << 20, Pace = 1_000, LengthMax = 4 << 10 };
    }

    private static readonly string[] Operations =
    [
        "RunOperation.TryRead", "ElementId.TryRead", "ElementId.TryParse", "ObjectAuthority.TryReadHolds", "CounterPayloads.TryReadBound",
    ];

    // What its state and its last change look like: both are worked out from what was admitted.
    private static string Shown(MemoryReplica replica)
    {
        var (obj, log) = (replica.Replica.Object!, replica.Log);
        if (replica.Replica.References.Any()) return "guarded";   // by an object that is not here
        var state = ObjectState.Of(obj, log.FrontierVersion);
        var delta = obj.Delta(log.VersionOf(0), log.FrontierVersion);
        return $"{delta.GetType().Name} {string.Join(' ', state.Collections.Take(8).Select(name => state.TryGet(name, out var tree) ? Math.Min(tree.Size, 50) : 0))}";
    }

    // An index is kept beside the log, and what is wrong in it must not get into what the object shows.
    private static Parser OfIndex(string typeId)
    {
        var made = new Lazy<(MemoryReplica Replica, string Shown, byte[] Index)>(() =>
        {
            var replica = History(typeId, 40);
            return (replica, Shown(replica), ReplicaStorage.PackIndex(replica.Replica.Object!.SaveIndex(0) ?? throw new InvalidOperationException("no index")));
        });
        return new($"index-{typeId[(typeId.IndexOf('/', StringComparison.Ordinal) + 1)..]}", Indexes, () => [made.Value.Index], bytes =>
        {
            var opened = made.Value.Replica.Reopen();
            ReplicaStorage.LoadIndex(opened.Replica, bytes);
            bool isTaken = opened.Replica.Object!.SaveIndex(0) is not null;
            if (Shown(opened) != made.Value.Shown) throw new InvalidOperationException("it shows something else");
            return isTaken ? Reading.Taken() : Reading.No;
        }) { BytesPerByte = 1_000, BytesFree = 4 << 20, Pace = 1_000 };
    }

    private static readonly string[] Indexes =
    [
        "RunState.TryTake", "ReplicatedRuns.TryTakeElements", "RunIndex.TryTakeLog", "RunIndex.TryTake", "RunIndex.TryTakeAscending", "ReplicatedSequence.TryTakeElements",
        "ReplicatedText.TryTakeElements", "FugueTree.TryTake", "SpanTree.TryTake",
    ];

    private static Literal.Map Capabilities(CapabilityType type) =>
        CapabilityPayloads.Create(type, "s", [Alice.PublicKey], new Dictionary<string, string[]> { ["admin"] = ["admin"], ["write"] = ["admin"] });

    private static IEnumerable<Literal.Map> CapabilityOperations()
    {
        string bob = Bob.KeyId.ToString();
        var create = MemoryReplica.Of(Capabilities(CapabilityType.Ours)).Replica.Id;
        return
        [
            CapabilityPayloads.AddIdentity(Bob.PublicKey), CapabilityPayloads.CreateCap("read", "admin"), CapabilityPayloads.DeleteCap("write", [create]), CapabilityPayloads.DeleteCap("write", null),
            CapabilityPayloads.Grant(bob, "write", [create]), CapabilityPayloads.Revoke(bob, "write", [create]), CapabilityPayloads.Revoke(bob, "write", null),
        ];
    }

    private static Literal.Map Space() => SpacePayloads.Create(new()
    {
        Seed = "s", Creators = [Alice.PublicKey], Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["enroll"] = ["enroll"], ["write"] = ["enroll"] },
        Requires = new Dictionary<string, string> { ["member"] = "write" },
    });

    private static MemoryReplica SpaceWithMembers()
    {
        var replica = MemoryReplica.Of(SpacePayloads.Create(new() { Seed = "s", Creators = [Alice.PublicKey] }));
        foreach (var member in (Literal.Map[])[SpacePayloads.Member("stock", CounterPayloads.Create("a", 5)), SpacePayloads.Member("seat", RegisterPayloads.Create("b"))])
            replica.Append(((ReplicatedSpace)replica.Replica.Object!).Sign(member.With("nonce", "n"), replica.Log.FrontierVersion, Alice));
        return replica;
    }

    private static IEnumerable<Literal.Map> SpaceOperations()
    {
        var log = SpaceWithMembers().Log;
        string stock = log.HashOf(1).ToString(), seat = log.HashOf(2).ToString();
        Literal.Map[] all =
        [
            SpacePayloads.Member("more", CounterPayloads.Create("c", 1)), SpacePayloads.Op(stock, CounterPayloads.Add(1)), SpacePayloads.Op(seat, RegisterPayloads.Set("ann")), SpacePayloads.Seal,
            SpacePayloads.Transact([SpacePayloads.Condition(stock, "atLeast", "1")], [(stock, CounterPayloads.Add(-1)), (seat, RegisterPayloads.Set("bob"))],
                isReviewed: true),
            SpacePayloads.Transact([SpacePayloads.Condition(seat, "is", "ann")], [(seat, RegisterPayloads.Clear)], isReviewed: false),
            SpacePayloads.Resolve(log.HashOf(1), isRetried: true),
        ];
        return all.Select(operation => operation.With("nonce", "m"));
    }
}
