using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.States;

public sealed class TextStateTests
{
    private readonly MemoryReplica _replica = MemoryReplica.Of(TextPayloads.Create("t"));

    private ReplicatedText Text => (ReplicatedText)_replica.Replica.Object!;

    private TextView View => Text.View(_replica.Log.FrontierVersion);

    [Fact]
    public void A_text_snapshot_has_one_run_for_adjacent_characters_of_the_same_insert()
    {
        var first = _replica.Append(TextPayloads.Insert(View, 0, "he said \"no\""));
        Assert.Equal([$"[\"{first}\",0,\"he said \\\"no\\\"\"]"], _replica.Values("runs"));

        var second = _replica.Append(TextPayloads.Insert(View, 2, "\ud83d\ude00"));
        Assert.Equal([$"[\"{first}\",0,\"he\"]", $"[\"{second}\",0,\"\ud83d\ude00\"]", $"[\"{first}\",2,\" said \\\"no\\\"\"]"], _replica.Values("runs"));
        Assert.Equal([2, 2, 10], _replica.Items("runs").Select(run => run.Size));

        // What stood between is gone: the two are one again.
        _replica.Append(TextPayloads.Delete(View, 2, 2)[0]);
        Assert.Equal([$"[\"{first}\",0,\"he said \\\"no\\\"\"]"], _replica.Values("runs"));

        _replica.Append(TextPayloads.Delete(View, 1, 1)[0]);
        Assert.Equal([$"[\"{first}\",0,\"h\"]", $"[\"{first}\",2,\" said \\\"no\\\"\"]"], _replica.Values("runs"));
    }

    [Fact]
    public void The_snapshot_of_an_earlier_text_version_is_unchanged_by_later_edits()
    {
        _replica.Append(TextPayloads.Insert(View, 0, "abcdef"));
        var (then, was) = (_replica.Log.FrontierVersion, ObjectState.Of(Text, _replica.Log.FrontierVersion));
        _replica.Append(TextPayloads.Insert(View, 3, "-"));
        _replica.Append(TextPayloads.Delete(View, 0, 2)[0]);
        Assert.NotEqual(was.Head, ObjectState.Of(Text, _replica.Log.FrontierVersion).Head);
        Assert.Equal(was.Head, ObjectState.Of(Text, then).Head);
    }

    [Fact]
    public void The_size_of_a_text_snapshot_equals_the_length_of_the_text()
    {
        for (int i = 0; i < 300; i++) _replica.Append(TextPayloads.Insert(View, i * 7 % (View.Count + 1), i % 3 == 0 ? "word " : "x"));
        Assert.True(ObjectState.Of(Text, _replica.Log.FrontierVersion).TryGet("runs", out var tree));
        Assert.Equal(View.Count, tree.Size);
    }
}
