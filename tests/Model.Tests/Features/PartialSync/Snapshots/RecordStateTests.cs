using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;

namespace Hhs.Model.Tests.States;

public sealed class RecordStateTests
{
    [Fact]
    public void A_record_snapshot_keeps_all_concurrent_writes_to_a_field_including_removals()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("r", Literal.Map.Of(("name", "ann"), ("old", 1))));
        var at = replica.Log.Frontier;
        var one = replica.Append(RecordPayloads.Set(("name", "bob"), ("age", 7)), at);
        var other = replica.Append(RecordPayloads.Remove("name", "old"), at);
        string[] both = [$"[\"{one}\",\"\",\"bob\"]", $"[\"{other}\",\"\"]"];
        Assert.Equal([$"age=[[\"{one}\",\"\",7]]", $"name=[{string.Join(',', one < other ? both : both.Reverse())}]"], replica.Keyed("fields"));
    }

    [Fact]
    public void A_record_snapshot_includes_a_nested_object_only_while_a_field_refers_to_that_object()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("r"));
        var obj = replica.Replica.Object!;
        var visits = replica.Append(RecordPayloads.Add("visits", CounterPayloads.Create("c", 5)));
        replica.Append(RecordPayloads.Update(visits, CounterPayloads.Add(2)));
        Assert.Equal([$"visits=[[\"{visits}\",\"\",\"{visits}\",\"object\"]]"], replica.Keyed("fields"));
        Assert.Equal(["=\"7\""], replica.Keyed($"{visits}/sums"));

        var state = ObjectState.Of(obj, replica.Log.FrontierVersion);
        replica.Append(RecordPayloads.Set(("visits", 0)));
        Next(["fields"]);
        replica.Append(RecordPayloads.Update(visits, CounterPayloads.Add(1)));
        Next(["fields"]);
        var kept = replica.Append(RecordPayloads.Keep("hits", visits));
        Next([$"{visits}/sums", "fields"]);
        replica.Append(RecordPayloads.Update(visits, CounterPayloads.Add(1)));
        Next([$"{visits}/sums", "fields"]);
        Assert.Equal($"hits=[[\"{kept}\",\"\",\"{visits}\",\"object\"]]", replica.Keyed("fields")[0]);
        Assert.Equal(["=\"9\""], replica.Keyed($"{visits}/sums"));

        void Next(string[] collections)
        {
            state = ObjectState.Of(obj, replica.Log.FrontierVersion, state);
            Assert.Equal(new SortedSet<string>(collections), new SortedSet<string>(state.Collections));
            Assert.Equal(ObjectState.Of(obj, replica.Log.FrontierVersion).Head, state.Head);
        }
    }

    [Fact]
    public void Updating_a_snapshot_after_many_concurrent_nested_objects_in_one_field_allocates_little_memory()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("r"));
        var (at, before) = (replica.Log.Frontier, ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion));
        for (int i = 0; i < 1_000; i++) replica.Append(RecordPayloads.Add("visits", CounterPayloads.Create($"{i}")), at);
        long start = GC.GetAllocatedBytesForCurrentThread();
        var state = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion, before);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - start, 0, 32 << 20);   // 40 times as much if each of them has all looked up
        Assert.Equal(ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion).Head, state.Head);
    }

    [Fact]
    public void A_record_snapshot_omits_the_writes_of_a_revoked_author()
    {
        var writer = new RevokedWriter(RecordPayloads.Create("r", Literal.Map.Of(("name", "ann"))), "set", "add");
        var write = writer.Write(RecordPayloads.Set(("name", "bob"))).Hash;
        writer.Write(RecordPayloads.Add("visits", CounterPayloads.Create("c")));
        Assert.Equal($"name=[[\"{write}\",\"{RevokedWriter.BobId}\",\"bob\"]]", writer.Replica.Keyed("fields")[0]);
        writer.Revoke();
        Assert.Equal([$"name=[[\"{writer.Replica.Replica.Id}\",\"\",\"ann\"]]"], writer.Replica.Keyed("fields"));
        Assert.Equal(new SortedSet<string>(["authority", "fields"]), new SortedSet<string>(ObjectState.Of(writer.Replica.Replica.Object!, writer.Replica.Log.FrontierVersion).Collections));
    }
}
