using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Types;

/// <summary>Texts and lists cost work in proportion to their entries, whatever shape a writer gives them.</summary>
public sealed class RunCostTests
{
    [Theory, InlineData(TreeSide.Left), InlineData(TreeSide.Right)]
    public void Inserts_beside_a_deep_branch_do_not_walk_it_again(TreeSide side) => Allocations.AssertProportional(300, count =>
    {
        var log = LogOf((2 * count) + 1);
        int[] siblings = [.. Enumerable.Range(1, count + 1).OrderBy(log.HashOf)];
        if (side == TreeSide.Left) Array.Reverse(siblings);
        var tree = new FugueTree(log);
        return Allocations.Of(() =>
        {
            int root = tree.Add(0, 1, -1, TreeSide.Right), last = tree.Add(siblings[0], 1, root, side);
            for (int entry = count + 2; entry < log.Count; entry++) last = tree.Add(entry, 1, last, side);
            // Each of these lands directly beside the deep branch.
            foreach (int entry in siblings.Skip(1).Reverse()) tree.Add(entry, 1, root, side);
        });
    });

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void A_tree_with_deep_branches_keeps_the_order_of_its_traversal(int seed)
    {
        var (log, random) = (LogOf(6000), new Random(seed));
        var tree = new FugueTree(log);
        List<(int Parent, TreeSide Side, int Entry)> runs = [];
        var side = TreeSide.Right;
        for (int entry = 0; entry < log.Count; entry++)
        {
            // Each run has two places. Long branches alternate with inserts anywhere.
            bool isAnywhere = entry % 400 >= 200;
            if (isAnywhere) side = random.Next(2) == 0 ? TreeSide.Left : TreeSide.Right;
            int parent = isAnywhere ? random.Next(tree.Count) : tree.Count - 2;
            if (side == TreeSide.Right) parent |= 1;
            runs.Add((parent, side, entry));
            tree.Add(entry, 2, parent, side);
        }

        var children = runs.OrderBy(run => log.HashOf(run.Entry)).ToLookup(run => (run.Parent, run.Side), run => 2 * run.Entry);
        List<int> expected = [];
        Visit(0);
        Assert.Equal(expected, tree.Order.Spans().SelectMany(span => Enumerable.Range(span.First, span.Length)));

        void Visit(int first)
        {
            for (int place = first; place < first + 2; place++)
            {
                foreach (int child in children[(place, TreeSide.Left)]) Visit(child);
                expected.Add(place);
            }
            foreach (int child in children[(first + 1, TreeSide.Right)]) Visit(child);
        }
    }

    [Fact]
    public void Small_edits_of_a_long_insert_do_not_read_it_again()
    {
        var replica = MemoryReplica.Of(TextPayloads.Create("text"));
        var insert = replica.Append(SequencePayloads.Insert(new TreeAnchor(null, TreeSide.Right), "text", new string('x', 5000) + "😀"));
        int before = replica.Reads;

        for (int offset = 0; offset < 100; offset++) replica.Append(InsertAt(offset));

        Assert.InRange(replica.Reads - before, 0, 1);
        Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(InsertAt(5001), replica.Log.Frontier)));

        Literal.Map InsertAt(int offset) => SequencePayloads.Insert(new TreeAnchor(new(insert, offset), TreeSide.Left), "text", "y");
    }

    [Fact]
    public void The_change_after_a_move_does_not_visit_the_earlier_moves() => Allocations.AssertProportional(600, count =>
    {
        var replica = MemoryReplica.Of(SequencePayloads.Create("list"));
        var list = (ReplicatedSequence)replica.Replica.Object!;
        replica.Append(SequencePayloads.Insert(list.View(replica.Log.FrontierVersion), 0, "a", "b"));
        return Allocations.Of(() =>
        {
            for (int i = 0; i < count; i++)
            {
                var before = replica.Log.FrontierVersion;
                replica.Append(SequencePayloads.Move(list.View(before), 0, 2));
                Assert.False(list.Delta(before, replica.Log.FrontierVersion).IsEmpty);
            }
        });
    });

    private static DagLog LogOf(int count)
    {
        var log = new DagLog();
        while (log.Count < count) log.Append(new Header(ContentHash.Of([]), log.Frontier), []);
        return log;
    }
}
