using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Tests.States;

public sealed class SequenceStateTests
{
    private readonly MemoryReplica _replica = MemoryReplica.Of(SequencePayloads.Create("s"));

    private SequenceView View => ((ReplicatedSequence)_replica.Replica.Object!).View(_replica.Log.FrontierVersion);

    [Fact]
    public void A_list_snapshot_has_its_items_in_display_order_under_the_ids_from_their_insertion()
    {
        var first = _replica.Append(SequencePayloads.Insert(View, 0, "a", 2, "c"));
        Assert.Equal([$"[\"{first}\",0,\"a\"]", $"[\"{first}\",1,2]", $"[\"{first}\",2,\"c\"]"], _replica.Values("items"));

        _replica.Append(SequencePayloads.Move(View, 2, 0));
        var second = _replica.Append(SequencePayloads.Insert(View, 1, true));
        _replica.Append(SequencePayloads.Delete(View, 3, 1)[0]);
        Assert.Equal([$"[\"{first}\",2,\"c\"]", $"[\"{second}\",0,true]", $"[\"{first}\",0,\"a\"]"], _replica.Values("items"));
    }

    [Fact]
    public void Concurrent_inserts_at_one_index_do_not_interleave_in_a_list_snapshot()
    {
        var at = _replica.Log.Frontier;
        var view = View;
        var one = _replica.Append(SequencePayloads.Insert(view, 0, 1, 2), at);
        var other = _replica.Append(SequencePayloads.Insert(view, 0, 3), at);
        string[] ones = [$"[\"{one}\",0,1]", $"[\"{one}\",1,2]"], others = [$"[\"{other}\",0,3]"];
        Assert.Equal(one < other ? [.. ones, .. others] : [.. others, .. ones], _replica.Values("items"));
    }

    [Fact]
    public void Answering_a_request_for_one_of_many_long_items_does_not_load_all_items()
    {
        for (int i = 0; i < 20; i++) _replica.Append(SequencePayloads.Insert(View, 0, [.. Enumerable.Range(0, 100).Select(n => (Literal)$"{i} {n} {new string('a', 300)}")]));
        var state = ObjectState.Of(_replica.Replica.Object!, _replica.Log.FrontierVersion);
        var answer = new JsonBuffer();
        long start = GC.GetAllocatedBytesForCurrentThread();
        StateAnswer.Write(_replica.Replica.Object!, state, StateNames.Items, new StateRange.Last(1), 1_000, answer);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - start, answer.Length, 100_000);
    }
}
