using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types;

/// <summary>Elements that one entry has brought are read together, and not the whole entry for each.</summary>
public sealed class ElementCostTests
{
    [Theory]
    [InlineData("add to a growset")]
    [InlineData("initial elements of a set")]
    public void Reading_the_collection_elements_of_one_history_entry_allocates_memory_linear_in_their_number(string entry)
    {
        Allocated(entry, 8);   // what is allocated once
        Assert.InRange(Allocated(entry, 1024), 1, 16 * Allocated(entry, 128));
    }

    private static long Allocated(string entry, int count)
    {
        string[] elements = [.. Enumerable.Range(0, count).Select(i => $"element {i}")];
        bool isGrowSet = entry == "add to a growset";
        var replica = MemoryReplica.Of(isGrowSet ? GrowSetPayloads.Create("g") : SetPayloads.Create(new() { Seed = "s", InitialElements = elements }));
        if (isGrowSet) replica.Admit(Entry.Make(GrowSetPayloads.Add([.. elements.Select(element => (Literal)element)]), replica.Log.Frontier));
        var (made, now) = (replica.Replica.Object!, replica.Log.FrontierVersion);

        long before = GC.GetAllocatedBytesForCurrentThread();
        Literal[] read = [.. made is ReplicatedGrowSet set ? set.View(now).Elements() : ReplicatedSet.In(made)!.View(now).Elements()];
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(count, read.Length);
        return allocated;
    }
}
