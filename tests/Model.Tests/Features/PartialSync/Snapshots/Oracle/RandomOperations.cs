using System.Globalization;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>Objects of each type that can be nested, and what somebody might do to them: few values, so that writers meet.</summary>
internal static class RandomOperations
{
    public static readonly string[] Types =
        [CounterType.Id, GrowSetType.Id, LogType.Id, NativeSetType.Id, RecordType.Id, RegisterType.Id, SequenceType.Id, SetType.Id, TextType.Id];

    /// <summary>A create payload.</summary>
    /// <param name="typeId">Its type.</param>
    /// <param name="random">Where it comes from.</param>
    /// <param name="isMember">Whether it is for a space, where sets have no barriers.</param>
    public static Literal.Map Create(string typeId, Random random, bool isMember = false)
    {
        string seed = random.Next(1000).ToString(CultureInfo.InvariantCulture);
        switch (typeId)
        {
            case CounterType.Id: return CounterPayloads.Create(seed, random.Next(3));
            case GrowSetType.Id: return GrowSetPayloads.Create(seed, random.Next(2) == 0 ? [Value(random)] : []);
            case LogType.Id: return LogPayloads.Create(seed);
            case RecordType.Id: return RecordPayloads.Create(seed, random.Next(2) == 0 ? Literal.Map.Of((Word(random), Value(random))) : null);
            case RegisterType.Id: return RegisterPayloads.Create(seed, random.Next(2) == 0 ? Value(random) : null);
            case SequenceType.Id: return SequencePayloads.Create(seed);
            case TextType.Id: return TextPayloads.Create(seed);
        }
        bool isOfObjects = random.Next(3) == 0;
        int barriers = isMember ? 0 : random.Next(3);
        return SetPayloads.Create(new SetOptions
        {
            Seed = seed, AcceptRedundantDelete = true, AcceptUpdateForDeleted = isOfObjects && random.Next(2) == 0,
            ContentType = !isOfObjects ? null : typeId == SetType.Id ? SetType.Id : Types[random.Next(Types.Length)],
            InitialElements = isOfObjects || random.Next(2) == 0 ? [] : [Word(random)],
            SupportBarrierAdd = barriers == 1 ? true : null, SupportBarrierDelete = barriers == 2 ? true : null,
        }, forOriginals: typeId == SetType.Id);
    }

    /// <summary>Something that can be done at a version; now and then it is refused.</summary>
    public static Literal.Map Next(ReplicatedObject obj, DagVersion at, Random random)
    {
        if (ReplicatedSet.In(obj) is { } set) return OnSet(set, at, random);
        switch (obj)
        {
            case ReplicatedRecord record:
                return OnRecord(record, at, random);
            case ReplicatedSequence sequence:
                var items = sequence.View(at);
                return (items.Count == 0 ? 9 : random.Next(6)) switch
                {
                    0 or 1 => SequencePayloads.Move(items, random.Next(items.Count), random.Next(items.Count + 1)),
                    2 => SequencePayloads.Delete(items, random.Next(items.Count), 1)[0],
                    _ => SequencePayloads.Insert(items, random.Next(items.Count + 1), Value(random), Value(random)),
                };
            case ReplicatedText text:
                var units = text.View(at);
                int index = WholeAt(units, random.Next(units.Count + 1));
                return units.Count > index && random.Next(3) == 0
                    ? TextPayloads.Delete(units, index, WholeAt(units, Math.Min(units.Count, index + random.Next(1, 4))) is var end && end > index ? end - index : 2)[0]
                    : TextPayloads.Insert(units, index, string.Concat(Enumerable.Range(0, random.Next(1, 6)).Select(_ => random.Next(26) is > 0 and var letter ? (char)('a' + letter) : '\n')));
            default:
                return Blind(obj.TypeId, random);
        }

        // Not between the halves of a character.
        static int WholeAt(TextView units, int index) => index > 0 && index < units.Count && char.IsLowSurrogate(units[index]) ? index - 1 : index;
    }

    /// <summary>Something that can be done whatever there is.</summary>
    public static Literal.Map Blind(string typeId, Random random) => typeId switch
    {
        CounterType.Id => CounterPayloads.Add(random.Next(2) == 0 ? 1 : -2),
        GrowSetType.Id => GrowSetPayloads.Add(Value(random), Value(random)),
        LogType.Id => LogPayloads.Append(Value(random)),
        RecordType.Id => random.Next(4) == 0 ? RecordPayloads.Remove(Word(random)) : RecordPayloads.Set((Word(random), Value(random))),
        RegisterType.Id => random.Next(4) == 0 ? RegisterPayloads.Clear : RegisterPayloads.Set(Value(random)),
        _ => random.Next(5) < 2 ? SetPayloads.Delete(CanonicalJson.Hash(Word(random))) : SetPayloads.Add(Word(random)),
    };

    private static Literal.Map OnSet(ReplicatedSet set, DagVersion at, Random random)
    {
        bool? barrier = random.Next(3) == 0 ? true : null;
        if (set.Create.ContentType is not { } contentType)
        {
            return random.Next(5) < 2 ? SetPayloads.Delete(CanonicalJson.Hash(Word(random)), set.Create.SupportBarrierDelete ? barrier : null)
                : SetPayloads.Add(Word(random), set.Create.SupportBarrierAdd ? barrier : null);
        }
        var ids = set.View(at).ElementHashes();
        if (ids.Count == 0 || random.Next(5) == 0) return SetPayloads.Add(Create(contentType, random, isMember: true), set.Create.SupportBarrierAdd ? barrier : null);
        var id = ids[random.Next(ids.Count)];
        if (random.Next(8) == 0 || !set.TryGetChild(id, out var child)) return SetPayloads.Delete(id, set.Create.SupportBarrierDelete ? barrier : null);
        return SetPayloads.Update(id, Next(child, at, random));
    }

    private static Literal.Map OnRecord(ReplicatedRecord record, DagVersion at, Random random)
    {
        var view = record.View(at);
        string field = Word(random);
        if (random.Next(6) == 0) return RecordPayloads.Add(field, Create(Types[random.Next(Types.Length)], random));
        var children = view.Candidates(field).Where(c => c.Child is not null).Select(c => c.Child!.Value).ToList();
        if (children.Count == 0) return Blind(record.TypeId, random);
        var id = children[random.Next(children.Count)];
        if (random.Next(6) == 0 || !record.TryGetChild(id, out var child)) return RecordPayloads.Keep(Word(random), id);
        return RecordPayloads.Update(id, Next(child, at, random));
    }

    private static string Word(Random random) => ((string[])["p", "q", "r", "s"])[random.Next(4)];

    // Now and then one that is so long that its hash stands for it, and whose canonical text is no JSON.
    private static Literal Value(Random random) => random.Next(5) == 0 ? Literal.Map.Of(("n", random.Next(3)), ("rows", Rows), ("text", $"{new string('x', 70)}\n")) : random.Next(20);

    private static readonly Literal Rows = new Literal.Array([.. Enumerable.Range(0, 12).Select(i => (Literal)i)]);
}
