using System.Text;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Model.Tests.States;

public sealed class StateChangesTests
{
    public static TheoryData<string> Kinds => [.. StateHistories.Kinds];

    [Theory, MemberData(nameof(Kinds))]
    public void Applying_snapshot_changes_to_the_earlier_items_gives_the_same_items_as_a_full_answer(string kind)
    {
        for (int seed = 0; seed < 6; seed++)
        {
            var replica = StateHistories.Make(kind, seed).Open();
            var (obj, log, random) = (replica.Replica.Object!, replica.Log, new Random(seed));
            var at = log.FrontierVersion;
            var since = StateHistories.RandomVersion(log, random);
            if (since.Tips.Length == 0) continue;
            var (before, now) = (ObjectState.Of(obj, since), ObjectState.Of(obj, at));
            Assert.Equal(now.Head, ObjectState.Of(obj, at, before).Head);
            foreach (string name in now.Collections)
            {
                if (!now.TryGet(name, out var tree) || !tree.IsKeyed) continue;
                var keys = tree.Leaves.SelectMany(leaf => leaf.Items).Select(item => item.Key).ToArray();
                var (from, upTo) = (keys[random.Next(keys.Length)], keys[random.Next(keys.Length)]);
                foreach (var range in new[] { StateRange.All, StateTree.Compare(from, upTo) <= 0 ? new StateRange.Keys(from, upTo) : new StateRange.Keys(upTo, from) })
                {
                    var changes = new JsonBuffer();
                    if (!StateChanges.TryWrite(obj, now, name, range, since, int.MaxValue, changes)) continue;
                    var answer = new JsonBuffer();
                    Assert.True(StateChanges.TryApply(changes.Written.ToArray(), Items(obj, before, name, range), answer));
                    Assert.True(StateAnswer.TryRead(now.Head, name, isKeyed: true, answer.Written.ToArray(), out var shown, out var why),
                        $"{kind}, seed {seed}, {name}, {range}: {why}");
                    Assert.Equal(Items(obj, now, name, range).Select(Text), shown.Items.Where(item => IsIn(range, item.Key)).Select(item => Text(new(item.Key, item.Value!.Value, item.Size))));
                }
            }
        }
    }

    [Fact]
    public void Sending_100_changes_among_10000_fields_takes_a_small_fraction_of_the_bytes_of_a_full_answer()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("s"));
        for (int i = 0; i < 10_000; i += 50) replica.Append(RecordPayloads.Set([.. Enumerable.Range(i, 50).Select(field => ($"{field:D5}", (Literal)$"value {field}"))]));
        var obj = replica.Replica.Object!;
        var since = replica.Log.FrontierVersion;
        var before = ObjectState.Of(obj, since);
        for (int i = 0; i < 100; i++) replica.Append(RecordPayloads.Set(($"{i * 100:D5}", "new")));
        var now = ObjectState.Of(obj, replica.Log.FrontierVersion, before);
        JsonBuffer changes = new(), full = new();
        Assert.True(StateChanges.TryWrite(obj, now, StateNames.Fields, StateRange.All, since, 1 << 20, changes));
        StateAnswer.Write(obj, now, StateNames.Fields, StateRange.All, int.MaxValue, full);
        Assert.InRange(changes.Length, 5_000, full.Length / 50);
        Assert.False(StateChanges.TryWrite(obj, now, StateNames.Fields, StateRange.All, since, changes.Length - 1, new()));
    }

    [Fact, Trait("Category", "Long")]
    public void Tampered_snapshot_changes_never_yield_wrong_items_and_never_throw()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("s"));
        for (int i = 0; i < 300; i++) replica.Append(RecordPayloads.Set(($"{i:D5}", $"value {i}")));
        var obj = replica.Replica.Object!;
        var since = replica.Log.FrontierVersion;
        var range = new StateRange.Keys("00100"u8.ToArray(), "00200"u8.ToArray());
        var items = Items(obj, ObjectState.Of(obj, since), StateNames.Fields, range);
        replica.Append(RecordPayloads.Set(("00150", new string('x', 100))));
        replica.Append(RecordPayloads.Remove("00160"));
        var now = ObjectState.Of(obj, replica.Log.FrontierVersion);
        var changes = new JsonBuffer();
        Assert.True(StateChanges.TryWrite(obj, now, StateNames.Fields, range, since, 1 << 20, changes));
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++)
        {
            byte[] bytes = changes.Written.ToArray();
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            if (random.Next(4) == 0) bytes = bytes[..random.Next(bytes.Length)];
            var answer = new JsonBuffer();
            // Only what says the same in other words is still true: how an item's key is written, or what is gone.
            if (StateChanges.TryApply(bytes, items, answer)
                && StateAnswer.TryRead(now.Head, StateNames.Fields, isKeyed: true, answer.Written.ToArray(), out var shown, out _))
                Assert.Equal(Items(obj, now, StateNames.Fields, range).Select(Text), shown.Items.Where(item => IsIn(range, item.Key)).Select(item => Text(new(item.Key, item.Value!.Value, item.Size))));
        }
    }

    private static StateItem[] Items(ReplicatedObject obj, ObjectState state, string collection, StateRange range)
    {
        StateItem[] items = [.. (obj.CollectionAt(state.Version, collection)?.Items() ?? []).Where(item => IsIn(range, item.Key))];
        Array.Sort(items, (one, other) => StateTree.Compare(one.Key, other.Key));
        return items;
    }

    private static bool IsIn(StateRange range, ReadOnlyMemory<byte> key) => range is not StateRange.Keys(var from, var upTo) || (StateTree.Compare(key, from) >= 0 && StateTree.Compare(key, upTo) <= 0);

    private static string Text(StateItem item) => $"{Convert.ToHexString(item.Key.Span)} {item.Size} {Encoding.UTF8.GetString(item.Value.Span)}";
}
