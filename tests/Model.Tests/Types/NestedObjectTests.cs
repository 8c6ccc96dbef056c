using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types;

/// <summary>Nested objects in shapes that only a modified client writes.</summary>
public sealed class NestedObjectTests
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_set_refuses_a_nested_set_that_names_another_parent(bool forOriginals)
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new() { Seed = "outer", ContentType = SetType.Id }, forOriginals));
        var inner = SetPayloads.Create(new() { Seed = "inner" });

        Assert.IsType<Judgement.Refused>(AddWithParent("another"));
        Assert.IsType<Judgement.Admitted>(AddWithParent(replica.Replica.Id.ToString()));

        Judgement AddWithParent(string parent) => replica.Admit(Entry.Make(SetPayloads.Add(inner.With("parent", parent)), replica.Log.Frontier));
    }

    [Fact]
    public void A_private_set_ignores_an_update_that_is_concurrent_with_its_nested_object_in_both_orders_of_arrival()
    {
        MemberSecret ann = Member.SecretOf("ann"), device = Member.SecretOf("laptop");
        var options = new SetOptions { Seed = "counters", ContentType = CounterType.Id, AcceptUpdateForDeleted = true };
        var set = SetPayloads.Create(options, forOriginals: false);
        var create = PrivateWriter.Create(set, device, [Owner.Create(ann)], Card.Create(ann, device), new byte[32]);
        Member first = new("laptop", ann, create), second = new("laptop", ann, create);

        var counter = Write(first, SetPayloads.Add(CounterPayloads.Create("counter")));
        Write(first, SetPayloads.Update(counter, CounterPayloads.Add(1)));
        Write(second, SetPayloads.Update(counter, CounterPayloads.Add(10)));
        first.Hear(second);
        second.Hear(first);

        Assert.All([first, second], copy =>
        {
            copy.Contents.CatchUp();
            var nested = (ReplicatedCounter)copy.Contents.Object!.FindNested(counter)!;
            Assert.Equal(1, nested.View(copy.Contents.At(copy.Replica.Log.FrontierVersion)).Total);
        });

        static ContentHash Write(Member author, Literal.Map operation)
        {
            var content = author.Content(JsonText.Write(Literal.Map.Of(("do", operation))));
            Assert.Null(author.Forge(author.Replica.Log.Frontier, content));
            return author.Replica.Log.Frontier.Single();
        }
    }

    [Fact]
    public void A_conflict_is_listed_once_if_each_record_around_it_is_in_two_fields()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("root"));
        var path = new List<ContentHash>();
        while (path.Count < 8)
        {
            var child = replica.Append(Inside(path, RecordPayloads.Add("left", RecordPayloads.Create("child"))));
            replica.Append(Inside(path, RecordPayloads.Keep("right", child)));
            path.Add(child);
        }
        var before = replica.Log.Frontier;
        replica.Append(Inside(path, RecordPayloads.Set(("title", "one"))), before);
        replica.Append(Inside(path, RecordPayloads.Set(("title", "other"))), before);

        var latest = replica.Log.FrontierVersion;
        var conflicts = ((ReplicatedRecord)replica.Replica.Object!).Conflicts(latest, latest);

        Assert.Equal(path, Assert.Single(conflicts).Path);
    }

    [Fact]
    public void The_delta_of_a_record_allocates_in_proportion_to_its_nested_sets()
    {
        Assert.InRange(BytesFor(400), 0, 6 * BytesFor(100));

        static long BytesFor(int sets)
        {
            var replica = MemoryReplica.Of(RecordPayloads.Create("root"));
            var start = replica.Log.FrontierVersion;
            for (int i = 0; i < sets; i++) replica.Append(RecordPayloads.Add($"{i}", SetOfSets));
            return AllocatedBy(() => replica.Replica.Object!.Delta(start, replica.Log.FrontierVersion));
        }
    }

    [Fact]
    public void A_write_in_deeply_nested_sets_searches_its_required_ancestors_once()
    {
        var replica = MemoryReplica.Of(SetOfSets);
        var path = new List<ContentHash>();
        while (path.Count < 8) path.Add(replica.Append(Inside(path, SetPayloads.Add(SetOfSets))));
        var write = Inside(path[..^1], SetPayloads.Delete(path[^1]));

        Assert.Single(replica.Replica.Object!.RequiredAncestors(write, replica.Log.FrontierVersion));
    }

    // Sets and records have the same update.
    private static Literal.Map Inside(IEnumerable<ContentHash> path, Literal.Map operation) =>
        path.Reverse().Aggregate(operation, (inner, child) => SetPayloads.Update(child, inner));

    private static long AllocatedBy(Action work)
    {
        work();   // The first call also fills caches.
        long before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static readonly Literal.Map SetOfSets = SetPayloads.Create(new() { Seed = "sets", ContentType = NativeSetType.Id }, forOriginals: false);
}
