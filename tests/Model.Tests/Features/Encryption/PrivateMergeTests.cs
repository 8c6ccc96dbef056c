using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A member writes many branches, merges them with entries that have no content, and holds keys back.</summary>
public sealed class PrivateMergeTests
{
    private static readonly Literal.Map Append = LogPayloads.Append("x");

    [Fact]
    public void All_writes_on_a_wide_merge_are_shown_whenever_they_arrive()
    {
        var log = new ForgedLog(LogPayloads.Create("notes"));
        var online = log.Read();
        int merge = log.Merge(Repeat(100, () => log.Write(Append, [0])));
        for (int i = 0; i < 60; i++)
        {
            log.Write(Append, [merge]);
            online.CatchUp();
        }

        Assert.Equal(160, CountRecords(online));
        Assert.Equal(160, CountRecords(log.Read()));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Writes_on_wide_merges_are_read_in_proportion_to_their_number(bool hasMergeForEach) => Allocations.AssertProportional(100, count =>
    {
        var log = new ForgedLog(LogPayloads.Create("notes"));
        int merge = log.Merge(Repeat(count, () => log.Write(Append, [0])));
        for (int i = 0; i < count; i++)
        {
            if (hasMergeForEach) merge = log.Merge(merge, log.Write(Append, [0]));
            log.Write(Append, [merge]);
        }
        return Allocations.Of(() => Assert.Equal(count * (hasMergeForEach ? 3 : 2), CountRecords(log.Read())));
    });

    [Fact]
    public void A_write_and_a_new_key_cost_nothing_for_contents_that_wait_for_another_key()
    {
        CostBehind(4);
        Assert.InRange(CostBehind(600), 0, 2 * CostBehind(4));

        static long CostBehind(int waiting)
        {
            var log = new ForgedLog(LogPayloads.Create("notes"));
            int last = Repeat(waiting, () => log.Write(Append, [log.Log.Count - 1], keyOfOwner: 2))[^1];
            last = log.Write(Append, [last], on: [0], keyOfOwner: 1);
            var keys = new Keyring(log.Outer, ForgedLog.Owners[0]);
            var contents = new DecryptedContents(log.Outer, keys);
            log.Write(Append, [last], on: [last]);
            keys.Add([ForgedLog.Owners[1]]);
            keys.CatchUp();
            return Allocations.Of(() =>
            {
                contents.CatchUp();
                Assert.Equal((2, waiting), (CountRecords(contents), contents.Waiting));
            });
        }
    }

    [Fact]
    public void Additions_to_a_set_on_wide_merges_are_checked_in_proportion_to_their_number() => Allocations.AssertProportional(60, count =>
    {
        var log = new ForgedLog(SetPayloads.Create(new() { Seed = "tags", AcceptRedundantAdd = false }, forOriginals: false));
        int merge = log.Merge(Repeat(count, () => Add(0)));
        Repeat(count, () => Add(merge = log.Merge(merge, Add(0))));
        return Allocations.Of(() => Assert.Equal(1 + (3 * count), log.Read().Log.Count));

        int Add(int on) => log.Write(SetPayloads.Add(log.Log.Count), [on]);
    });

    [Fact]
    public void An_update_of_a_nested_object_outside_its_history_is_left_out_in_every_order()
    {
        var log = new ForgedLog(SetPayloads.Create(new() { Seed = "s", ContentType = LogType.Id, AcceptUpdateForDeleted = true }, forOriginals: false));
        int child = log.Write(SetPayloads.Add(LogPayloads.Create("notes")), [0], keyOfOwner: 1);
        var update = SetPayloads.Update(log.Log.HashOf(child), Append);
        log.Write(update, [0]);
        int honest = log.Write(update, [child]);
        var keys = new Keyring(log.Outer, ForgedLog.Owners[0]);
        var updateFirst = new DecryptedContents(log.Outer, keys);
        keys.Add([ForgedLog.Owners[1]]);
        updateFirst.CatchUp();
        var childFirst = new DecryptedContents(log.Outer, keys);

        Assert.Equal(log.Log.PositionOf([honest]), updateFirst.Log.Frontier);
        Assert.Equal(updateFirst.Log.Frontier, childFirst.Log.Frontier);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void The_inner_graph_follows_the_specification_whenever_the_keys_arrive(int seed)
    {
        var history = new RandomHistory(seed);
        var keys = new Keyring(history.Forged.Outer, Member.SecretOf("stranger"));
        var contents = new DecryptedContents(history.Forged.Outer, keys);
        for (int owner = 0; owner < ForgedLog.Owners.Length; owner++)
        {
            for (int i = 0; i < 120; i++)
            {
                history.AddEntry();
                contents.CatchUp();
            }
            keys.Add([ForgedLog.Owners[owner]]);
            contents.CatchUp();
            history.AssertMatches(contents, owner);
        }
        history.AssertMatches(new(history.Forged.Outer, keys), lastKey: 2);
        Assert.Contains(Enumerable.Range(0, contents.Log.Count), entry => SharedMerges.AreAmong(contents.Log.LinksOf(entry)));
    }

    [Theory, InlineData(5), InlineData(6)]
    public void The_inner_graph_follows_the_specification_across_snapshots(int seed)
    {
        var history = new RandomHistory(seed);
        var keys = new Keyring(history.Forged.Outer, ForgedLog.Owners[0]);
        var contents = new DecryptedContents(history.Forged.Outer, keys);
        for (int owner = 0; owner < ForgedLog.Owners.Length; owner++)
        {
            for (int i = 0; i < 120; i++) history.AddEntry();
            CatchUpAcrossSnapshots();
            keys.Add([ForgedLog.Owners[owner]]);
            CatchUpAcrossSnapshots();
            history.AssertMatches(contents, owner);
        }
        Assert.Contains(Enumerable.Range(0, contents.Log.Count), entry => SharedMerges.AreAmong(contents.Log.LinksOf(entry)));

        void CatchUpAcrossSnapshots()
        {
            do
            {
                contents.CatchUp(entriesMax: 7);
                contents = DecryptedContents.Restore(contents.Outer, keys, contents.Save())!;
            }
            while (contents.Backlog > 0);
        }
    }

    private static int[] Repeat(int count, Func<int> write) => [.. Enumerable.Range(0, count).Select(_ => write())];

    private static int CountRecords(DecryptedContents contents) =>
        ((ReplicatedLog)contents.Object!).View(contents.At(contents.Outer.Scope.Log.FrontierVersion)).Count;

    // Builds the expected inner graph directly from docs/protocol/private.md#reading.
    private sealed class RandomHistory(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly HashSet<int> _revocations = [];
        private readonly Dictionary<int, (int[]? On, int Key)> _contents = [];

        public ForgedLog Forged { get; } = new(LogPayloads.Create("notes"));

        private DagLog Outer => Forged.Log;

        public void AddEntry()
        {
            int kind = _random.Next(10);
            if (kind < 2)
            {
                Forged.Merge(Pick(_random.Next(1, 60)));
                return;
            }
            int[] predecessors = _random.Next(2) == 0 ? [0] : Pick(_random.Next(1, 4));
            if (kind < 5)
            {
                _revocations.Add(Forged.Revoke(predecessors));
                return;
            }
            int[]? on = kind < 7 ? [.. _random.GetItems([.. Outer.EntriesIn(Outer.VersionOf(predecessors))], 2).Distinct()] : null;
            int key = _random.Next(8) == 0 ? _random.Next(1, 3) : 0;
            _contents.Add(Forged.Write(Append, predecessors, on, key), (on, key));
        }

        public void AssertMatches(DecryptedContents contents, int lastKey)
        {
            var (expected, waiting) = (new DagLog(), new HashSet<int>());
            expected.Append(Outer.HeaderOf(0), []);
            for (int entry = 1; entry < Outer.Count; entry++)
            {
                var (hash, version) = (Outer.HashOf(entry), Outer.VersionOf(entry));
                int[] history = [.. Outer.EntriesIn(version)], revocations = [0, .. history.Where(_revocations.Contains)];
                if (_revocations.Contains(entry)) expected.Append(new(hash, Latest(revocations), hash), []);
                if (_contents.TryGetValue(entry, out var content))
                {
                    int[] named = content.On ?? history;
                    if (content.Key > lastKey || waiting.Overlaps(named)) waiting.Add(entry);
                    else if (content.On is null || Latest(named).Count == named.Length) expected.Append(new(hash, Latest([.. named, .. revocations]), hash), []);
                }
                Assert.Equal(PredecessorsIn(expected, entry), PredecessorsIn(contents.Log, entry));
                Assert.Equal(Latest(history), contents.Log.PositionOf(contents.At(version)));
                Assert.Equal(!waiting.Overlaps(history), contents.IsFullyDecrypted(version));
            }
            Assert.Equal(waiting.Order(), contents.WaitingEntries.Order());
            Assert.Equal(expected.Frontier, contents.Log.Frontier);

            Position Latest(int[] entries) =>
                expected.PositionOf(expected.MinimalVersionOf(entries.Select(entry => NumberIn(expected, entry)).OfType<int>()));
        }

        private int[] Pick(int count) => Repeat(count, () => _random.Next(Outer.Count));

        private int? NumberIn(DagLog inner, int entry) => inner.TryIndex(Outer.HashOf(entry), out int number) ? number : null;

        private Position? PredecessorsIn(DagLog inner, int entry) => NumberIn(inner, entry) is { } number ? inner.HeaderOf(number).PrevEntryHashes : null;
    }
}
