using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Types.Sequence;

/// <summary>The quick ways to name elements and to judge who names them, beside the plain ones.</summary>
public sealed class RunPayloadTests
{
    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void The_payloads_of_list_and_text_deletions_are_canonical_and_match_a_naive_implementation(int seed)
    {
        var random = new Random(seed);
        ContentHash[] entries = [.. Enumerable.Range(0, seed == 1 ? 2500 : 20).Select(i => CanonicalJson.Hash($"entry {i}"))];
        ElementId[] elements = [.. Enumerable.Range(0, 6000).Select(_ => new ElementId(entries[random.Next(entries.Length)], random.Next(400)))];
        Assert.Equal(Plainly(elements), SequencePayloads.Delete(elements));
        Assert.Equal(Plainly(elements), SequencePayloads.MergeDeletes(elements.Chunk(100).SelectMany(SequencePayloads.Delete)));
        Assert.Empty(SequencePayloads.Delete([]));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Deleting_an_index_range_at_any_version_names_the_elements_in_that_range(int seed)
    {
        var random = new Random(seed);
        var replica = MemoryReplica.Of(SequencePayloads.Create("s"));
        var list = (ReplicatedSequence)replica.Replica.Object!;
        var versions = new List<Position> { replica.Log.Frontier };
        for (int i = 0; i < 150; i++)
        {
            var at = random.Next(5) == 0 ? versions[random.Next(versions.Count)] : replica.Log.Frontier;
            replica.Append(Next(list.View(VersionOf(replica, at)), random), at);
            versions.Add(replica.Log.Frontier);
            var view = list.View(VersionOf(replica, versions[random.Next(versions.Count)]));
            if (view.Count == 0) continue;
            int index = random.Next(view.Count), count = random.Next(1, view.Count - index + 1);
            Assert.Equal(Plainly(Enumerable.Range(index, count).Select(view.ElementAt)), SequencePayloads.Delete(view, index, count));
        }
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Admission_of_list_and_text_operations_does_not_depend_on_whether_a_view_was_read(int seed)
    {
        bool isText = seed % 2 == 0;
        var random = new Random(seed);
        var create = isText ? TextPayloads.Create("t") : SequencePayloads.Create("s");
        MemoryReplica shown = MemoryReplica.Of(create), other = MemoryReplica.Of(create);
        int refused = 0;
        for (int i = 0; i < 600; i++)
        {
            ElementId any = new(shown.Log.HashOf(random.Next(shown.Log.Count)), random.Next(4));
            var anchor = new TreeAnchor(any, random.Next(2) == 0 ? TreeSide.Left : TreeSide.Right);
            var operation = random.Next(4) switch
            {
                0 => SequencePayloads.Delete([any, any with { Offset = any.Offset + 1 }])[0],
                1 => SequencePayloads.Move(new(shown.Log.HashOf(random.Next(shown.Log.Count)), 0), anchor),
                _ when isText => SequencePayloads.Insert(random.Next(5) == 0 ? new(null, TreeSide.Right) : anchor, "text", random.Next(2) == 0 ? "a\U0001F600" : "bc"),
                _ => SequencePayloads.Insert(random.Next(5) == 0 ? new(null, TreeSide.Right) : anchor, "items", new Literal.Array(1, 2, 3)),
            };
            var entry = Entry.Make(operation, shown.Log.Frontier);
            var verdict = shown.Admit(entry);
            Assert.Equal(verdict.GetType(), other.Admit(entry).GetType());
            if (verdict is Judgement.Refused why) Assert.Equal(why, other.Admit(entry));
            refused += verdict is Judgement.Refused ? 1 : 0;
            _ = shown.Replica.Object is ReplicatedText text ? text.View(shown.Log.FrontierVersion).Count : ((ReplicatedSequence)shown.Replica.Object!).View(shown.Log.FrontierVersion).Count;
        }
        Assert.InRange(refused, 50, 550);
    }

    private static DagVersion VersionOf(MemoryReplica replica, Position at) => replica.Log.TryVersion(at, out var version) ? version : throw new InvalidOperationException();

    private static Literal.Map Next(SequenceView view, Random random) => random.Next(4) switch
    {
        0 when view.Count > 0 => SequencePayloads.Move(view, random.Next(view.Count), random.Next(view.Count + 1)),
        1 when view.Count > 0 => SequencePayloads.Delete([view.ElementAt(random.Next(view.Count))])[0],
        _ => SequencePayloads.Insert(view, random.Next(view.Count + 1), [.. Enumerable.Range(0, random.Next(1, 6)).Select(i => (Literal)i)]),
    };

    // Element by element: entries in order, at most 1,024 in a payload, and 64 ranges in each.
    private static List<Literal.Map> Plainly(IEnumerable<ElementId> elements)
    {
        var payloads = new List<Literal.Map>();
        var entries = new List<KeyValuePair<string, Literal>>();
        foreach (var entry in elements.Distinct().GroupBy(e => e.Entry).OrderBy(g => g.Key))
        {
            int[] offsets = [.. entry.Select(e => e.Offset).Order()];
            var starts = offsets.Where(o => !offsets.Contains(o - 1));
            var ranges = starts.Select(start => (start, Count: Enumerable.Range(start, 500).TakeWhile(o => offsets.Contains(o)).Count()));
            foreach (var some in ranges.Chunk(64))
            {
                if (entries.Count == 1024 || (entries.Count > 0 && entries[^1].Key == entry.Key.ToString())) Flush();
                entries.Add(new(entry.Key.ToString(), new Literal.Array([.. some.SelectMany(r => new Literal[] { r.start, r.Count })])));
            }
        }
        if (entries.Count > 0) Flush();
        return payloads;

        void Flush()
        {
            payloads.Add(Literal.Map.Of(("action", "delete"), ("elements", Literal.Map.FromPairs([.. entries]))));
            entries.Clear();
        }
    }
}
