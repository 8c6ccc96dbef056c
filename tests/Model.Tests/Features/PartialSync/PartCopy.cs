using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;

namespace Hhs.Model.Tests.Parts;

/// <summary>A part of an object, taken from a whole replica at one of its versions, that follows what is written on top.</summary>
internal sealed class PartCopy : IPayloadSource
{
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];

    public PartCopy(MemoryReplica whole, DagVersion at, IReadOnlyList<SnapshotRange> ranges, IForeignObjects? foreign = null)
    {
        Ranges = ranges;
        var create = Entry.Make(whole.PayloadOf(whole.Replica.Id), Position.Empty);
        Replica = Replica.OpenPartialCopy(create, whole.Log.PositionOf(at), new(ranges, "a part"), this, (name, payload) => _payloads[name] = payload, TypeRegistry.BuiltIn, foreign, null,
            whole.Replica.StoredRuleSetName);
    }

    public Replica Replica { get; }

    public IReadOnlyList<SnapshotRange> Ranges { get; }

    public ReplicatedObject Object => Replica.Object!;

    public DagVersion Now => Replica.Log.FrontierVersion;

    public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

    public Judgement Admit(Entry entry)
    {
        var judgement = Replica.Admit(entry);
        if (judgement is Judgement.Admitted) _payloads.Add(entry.Hash, (Literal.Map)entry.Payload);
        return judgement;
    }

    /// <summary>What a whole replica has of a range, as a peer would show it.</summary>
    public static SnapshotRange Take(ReplicatedObject whole, DagVersion at, string collection, bool isKeyed, StateRange wish)
    {
        var items = ItemsOf(whole, at, collection, isKeyed);
        int size = items.Sum(item => item.Size), place = 0, before = 0;
        var held = new List<StateItem>();
        foreach (var item in items)
        {
            bool isIn = wish switch
            {
                StateRange.Keys(var from, var upTo) => StateTree.Compare(item.Key, from) >= 0 && StateTree.Compare(item.Key, upTo) <= 0,
                StateRange.Last(var count) => place + item.Size > size - count,
                StateRange.Places(var skip, var take) => place + item.Size > skip && place < (long)skip + take,
                _ => throw new InvalidOperationException(),
            };
            if (isIn) held.Add(item);
            else if (held.Count == 0 && (wish is not StateRange.Keys(var first, _) || StateTree.Compare(item.Key, first) < 0)) before += item.Size;
            place += item.Size;
        }
        return new(collection, wish, held, before, size);
    }

    /// <summary>What an object has in a range, as lines that a person can read.</summary>
    /// <param name="obj">A whole object or a part of it.</param>
    /// <param name="at">The version.</param>
    /// <param name="range">The range, as it was taken.</param>
    /// <param name="isNamed">Whether the entries count that something comes from: what a subscriber is told of a move has others.</param>
    public static List<string> Contents(ReplicatedObject obj, DagVersion at, SnapshotRange range, bool isNamed = true)
    {
        if (obj is ReplicatedLog log) return [.. log.View(at).Page(range.Before, int.MaxValue).Select(record => $"{(isNamed ? record.Entry : "")} {record.Author} {Encoding.UTF8.GetString(CanonicalJson.Write(record.Value))}").Append($"{log.View(at).Count} records")];
        var items = ItemsOf(obj, at, range.Collection, isKeyed: range.Collection is not (StateNames.Items or StateNames.Runs));
        return range.Collection switch
        {
            StateNames.Items => [.. items.Select(item => Parts(item)[2].ToString()!)],
            StateNames.Runs => [string.Concat(items.Select(item => ((Literal.String)Parts(item)[2]).Value))],
            StateNames.Fields or StateNames.Value => [.. items.Where(item => range.Covers(item.Key)).Select(item => $"{Encoding.UTF8.GetString(item.Key.Span)}: {(isNamed ? SnapshotRange.ValueOf(item) : Unnamed(item))}")],
            _ => [.. items.Where(item => range.Covers(item.Key)).Select(item => $"{Convert.ToHexString(item.Key.Span)}: {SnapshotRange.ValueOf(item)}")],
        };
    }

    // Of writes that stand beside one another the order is that of their entries.
    private static string Unnamed(in StateItem item) => string.Join(" or ", Parts(item).ToArray().Select(candidate => $"{new Literal.Array([.. ((Literal.Array)candidate).Items[1..]])}").Order(StringComparer.Ordinal));

    private static ReadOnlySpan<Literal> Parts(in StateItem item) => ((Literal.Array)SnapshotRange.ValueOf(item)).Items;

    private static StateItem[] ItemsOf(ReplicatedObject obj, DagVersion at, string collection, bool isKeyed)
    {
        StateItem[] items = [.. obj.StateAt(at).FirstOrDefault(each => each.Name == collection)?.Items() ?? []];
        if (isKeyed) Array.Sort(items, (one, other) => StateTree.Compare(one.Key, other.Key));
        return items;
    }
}
