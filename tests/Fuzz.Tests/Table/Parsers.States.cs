using Hhs.Model;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfStates() =>
    [
        new("state-head", ["StateHead.TryRead"], () => Vectors.Objects("collections", "object", "tips"), Json(literal =>
            StateHead.TryRead(literal, out var head, out var why) ? Reading.Taken(() => JsonText.Write(head.ToLiteral()), $"{head.Tips.Count}") : Reading.Refused(why))) { BytesPerByte = 200 },
        new("state-claim", ["SignedSnapshot.TryRead", "CapabilityType.TryReadKey"], () => Vectors.Objects("state", "publicKey"), Json(literal =>
            SignedSnapshot.TryRead(literal, out var claim, out var why) ? Reading.Taken(() => JsonText.Write(claim.ToLiteral())) : Reading.Refused(why))) { BytesPerByte = 200, Pace = 10_000 },
        new("state-range", ["StateRange.TryTake"], () => Ranges.Select(range => Bytes(range.WriteTo)), bytes =>
        {
            ReadOnlyMemory<byte> from = bytes;
            return StateRange.TryTake(ref from, out var range) ? Reading.Taken(() => Bytes(range.WriteTo), range.GetType().Name) : Reading.No;
        }),
        new("proof", ["RangeProof.TryRead", "RangeProof.TryTake", "RangeProof.TryTakeCount", "ProofItem.TryTake", "TreeChild.TryTake"], () => Answers().Select(answer => answer.Bytes), bytes =>
        {
            // An answer is two of them.
            ReadOnlyMemory<byte> from = bytes;
            if (!RangeProof.TryTake(ref from, out var proof, out var why)) return Reading.Refused(why);
            proof.TryVerify(default, default, isKeyed: true, out _, out _);
            if (from.Length > 0 && !RangeProof.TryRead(from, out proof, out why)) return Reading.Refused(why);
            proof.TryVerify(default, default, isKeyed: false, out _, out _);
            return Reading.Taken();
        }) { BytesPerByte = 400, Pace = 20_000 },
        new("state-answer", ["StateAnswer.TryRead"], () => Answers().Select(answer => answer.Bytes), bytes =>
        {
            string shape = "";
            Reject last = default;
            foreach (var (head, collection, isKeyed, _) in Answers())
            {
                if (StateAnswer.TryRead(head, collection, isKeyed, bytes, out var range, out last)) shape += $"{collection} {range.Items.Count}";
            }
            return shape.Length > 0 ? Reading.Taken(null, shape) : Reading.Refused(last);
        }) { BytesPerByte = 4_000, BytesFree = 256 << 10, Pace = 2_000 },
        new("state-changes", ["StateChanges.TryApply"], Changes, bytes =>
            StateChanges.TryApply(bytes, [new("a"u8.ToArray(), "1"u8.ToArray()), new("c"u8.ToArray(), "[2]"u8.ToArray())], new()) ? Reading.Taken() : Reading.No) { BytesPerByte = 200 },
        new("tree-item", ["BinaryFields.TryReadLengthPrefixed", "TreeItem.TryTake", "TreeItem.TryTakeKey"], () => [Bytes(TreeItem.Of(new("a"u8.ToArray(), "1"u8.ToArray())).WriteTo), Bytes(TreeItem.Of(new("a"u8.ToArray(), new byte[100])).WriteTo)], bytes =>
        {
            ReadOnlyMemory<byte> from = bytes;
            return TreeItem.TryTake(ref from, out var item) ? Reading.Taken(() => Bytes(item.WriteTo)) : Reading.No;
        }),
    ];

    private static readonly StateRange[] Ranges = [StateRange.All, new StateRange.Last(3), new StateRange.Keys("a"u8.ToArray(), "q"u8.ToArray()), new StateRange.Places(1, 2)];

    private static readonly Lazy<List<(StateHead Head, string Collection, bool IsKeyed, byte[] Bytes)>> MadeAnswers = new(() => [.. MakeAnswers()]);

    private static List<(StateHead Head, string Collection, bool IsKeyed, byte[] Bytes)> Answers() => MadeAnswers.Value;

    private static IEnumerable<(StateHead Head, string Collection, bool IsKeyed, byte[] Bytes)> MakeAnswers()
    {
        foreach (string typeId in RandomOperations.Types)
        {
            var replica = History(typeId, 12);
            var state = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion);
            foreach (string collection in state.Collections)
                yield return (state.Head, collection, state.TryGet(collection, out var tree) && tree.IsKeyed, Bytes(to => StateAnswer.Write(replica.Replica.Object!, state, collection, StateRange.All, 1000, to)));
        }
    }

    private static IEnumerable<byte[]> Changes()
    {
        var replica = History(Hhs.Model.Types.Record.RecordType.Id, 12);
        var obj = replica.Replica.Object!;
        var state = ObjectState.Of(obj, replica.Log.FrontierVersion);
        yield return Bytes(to => StateChanges.TryWrite(obj, state, StateNames.Fields, StateRange.All, replica.Version(replica.Replica.Id), 100_000, to));
        yield return Bytes(to => StateChanges.TryWrite(obj, state, StateNames.Fields, StateRange.All, replica.Log.FrontierVersion, 100_000, to));
    }

    // The same each time.
    private static MemoryReplica History(string typeId, int operations)
    {
        var random = new Random(operations);
        var replica = MemoryReplica.Of(RandomOperations.Create(typeId, random));
        for (int i = 0; i < operations; i++)
        {
            var payload = RandomOperations.Next(replica.Replica.Object!, replica.Log.FrontierVersion, random);
            if (replica.Replica.Object!.Check(payload, replica.Log.FrontierVersion) == Hhs.Model.Types.Verdict.Valid) replica.Append(payload);
        }
        return replica;
    }
}
