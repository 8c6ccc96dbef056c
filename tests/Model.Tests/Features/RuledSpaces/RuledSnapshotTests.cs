using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Packing;
using Hhs.Model.Settling;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;
using static Hhs.Model.Tests.Types.Ruled.RuledTown;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The local snapshot of a space with rules gives the results of a replay, without its work.</summary>
public sealed class RuledSnapshotTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 4)];

    [Theory, MemberData(nameof(Seeds))]
    public void A_space_that_was_saved_or_restored_equals_a_replay_at_old_and_later_versions(int seed)
    {
        var history = new RuledHistory(seed);
        var olga = history.Town.Olga;
        var (saved, restored) = (Open(olga), Open(olga));
        for (int step = 1; step <= 100; step++)
        {
            history.Step();
            _ = (Latest(saved), Latest(restored));
            if (step % 10 != 0) continue;
            var replay = Open(olga);
            int[][] versions = [[.. replay.Log.FrontierVersion.Tips], [Any()], [Any()], [Any(), Any()]];
            Compare(restored);
            byte[][] snapshots = [saved.Save()!, restored.Save()!];
            byte[] snapshot = snapshots[history.Random.Next(2)];
            Compare(saved);
            Compare(Restore(olga, snapshot));
            // This copy meets the next entries with only the saved states.
            restored = Restore(olga, snapshot);

            int Any() => history.Random.Next(replay.Log.Count);

            void Compare(DecryptedContents copy) => Assert.All(versions, tips => Assert.Equal(Describe(replay, tips), Describe(copy, tips)));
        }
    }

    [Theory]
    [InlineData(1, 0), InlineData(10, 300)]
    public void A_join_decrypts_each_entry_once_and_a_restored_space_only_the_new_ones(int postsPerSeal, int unsealed)
    {
        var town = new RuledTown();
        var (olga, ann) = (town.Olga, town.Ann);
        for (int i = 0; i < 25; i++)
        {
            var heads = olga.Heads;
            for (int twice = 0; twice < 2; twice++) olga.Write(RuledHistory.PostIfAbsent($"twice{i}", olga), heads);
            olga.Write(Payment(olga, ann, 500));
        }
        for (int i = 1; olga.Replica.Log.Count < 1100; i++)
        {
            olga.Transact(Post($"sealed{i}", olga));
            if (i % postsPerSeal == 0) olga.Seal();
        }
        var lastSeal = olga.Heads;
        for (int i = 0; i < unsealed; i++) olga.Transact(Post($"unsealed{i}", olga));

        int before = olga.Outer.Decryptions;
        var joined = Open(olga);
        byte[] snapshot = joined.Save()!;
        Assert.InRange(olga.Outer.Decryptions - before, joined.Log.Count, joined.Log.Count + 2);

        before = olga.Outer.Decryptions;
        var restored = Restore(olga, snapshot);
        Assert.Equal(50, Latest(restored).OpenCount);
        Action[] writes =
        [
            () => olga.Transact(Post("first", olga)),
            () => olga.Write(Payment(olga, ann, 500), lastSeal, tries: 20),
            () => ann.Transact(Post("offline", ann)),
            () => olga.Hear(ann),
            () => olga.Seal(),
        ];
        foreach (var write in writes)
        {
            // The writer has a view of its own, whose decryptions do not count.
            int count = olga.Outer.Decryptions;
            write();
            olga.Outer.Decryptions = count;
            Describe(restored, [.. Latest(restored).Version.Tips]);
        }
        restored.Save();
        Assert.InRange(olga.Outer.Decryptions - before, 4, 8);
    }

    [Fact]
    public void A_join_decrypts_each_entry_once_if_more_are_unsealed_than_stay_parsed()
    {
        var olga = new RuledTown().Olga;
        for (int i = 0; i < RuledEntryReader.RecentMax + 10; i++) olga.Transact(Post($"{i}", olga));
        int before = olga.Outer.Decryptions;
        var joined = Open(olga);
        Assert.Equal(RuledEntryReader.RecentMax + 10, RuledSpace.Of(joined.Object)!.MapAt("Posts", joined.Log.FrontierVersion)!.Count);
        joined.Save();
        Assert.InRange(olga.Outer.Decryptions - before, joined.Log.Count, joined.Log.Count + 2);
    }

    [Fact]
    public void Maps_on_saved_items_behave_like_dictionaries()
    {
        var random = new Random(1);
        ItemMap[] maps = [ItemMap.Empty, ItemMap.Empty, ItemMap.Empty, ItemMap.Empty];
        var models = Array.ConvertAll(maps, _ => new SortedDictionary<string, Literal.Map>(StringComparer.Ordinal));
        string[] keys = [.. new[] { "a", "ab", "B", "b", "\n", "é", "\uffee", "😀" }.Order(StringComparer.Ordinal)];
        for (int step = 0; step < 2000; step++)
        {
            var (from, to, key) = (random.Next(4), random.Next(4), keys[random.Next(keys.Length)]);
            var item = random.Next(3) == 0 ? null : Literal.Map.Of(("n\ud800", random.Next(3) / 3.0));
            (maps[to], models[to]) = (maps[from].With(key, item), new(models[from], StringComparer.Ordinal));
            if (item is null) models[to].Remove(key);
            else models[to][key] = item;
            if (random.Next(8) == 0) maps = SaveAndRestore(maps);

            Assert.Equal(models[to].ToArray(), maps[to].Items);
            Assert.Equal(models[to].Count, maps[to].Count);
            Assert.Equal(keys.Select(each => models[to].GetValueOrDefault(each)), keys.Select(each => maps[to][each]));
            Assert.Equal(keys.Where(each => !Equals(maps[0][each], maps[to][each])), maps[to].KeysDifferingFrom(maps[0]));
        }
    }

    private static ItemMap[] SaveAndRestore(ItemMap[] maps)
    {
        var writer = new SnapshotWriter();
        ItemTableBuilder.Build(maps, []).Save(writer);
        return ItemTable.Restore(new(writer.ToArray())).ToMaps();
    }

    private static DecryptedContents Open(RuledDevice olga) => new(olga.Outer, KeysOf(olga));

    private static DecryptedContents Restore(RuledDevice olga, byte[] snapshot) => DecryptedContents.Restore(olga.Outer, KeysOf(olga), snapshot)!;

    private static Keyring KeysOf(RuledDevice olga) => new(olga.Outer, Secret("olga's laptop"));

    private static Settlement Latest(DecryptedContents contents)
    {
        contents.CatchUp();
        return ((ReplicatedSpace)contents.Object!).Settle(contents.Log.FrontierVersion);
    }

    private static List<string> Describe(DecryptedContents contents, int[] tips)
    {
        var (space, at) = (RuledSpace.Of(contents.Object)!, contents.Log.VersionOf(tips));
        var settled = space.Space.Settle(at);
        var state = (RuledState)settled.State;
        return
        [
            .. settled.Order.Select(entry => $"{entry} {settled.VerdictOf(entry)} {settled.IsFinal(entry)}"),
            .. ItemsAt(space, at),
            .. ItemsAt(space, settled.FinalVersion),
            .. state.Open.Keys.Order().SelectMany(entry => ReviewOf(space, settled, entry)),
            state.Rules.Text, Sorted(state.Open), Sorted(state.Closed), Sorted(state.Others), Sorted(state.FailedRetries), Sorted(state.Unauthorized),
            $"{space.SealerAt(at)} {space.UnsealedAt(at)} {settled.EquivocationCount} {Sorted(space.LatestSeals(at))}",
        ];
    }

    private static IEnumerable<string> ItemsAt(RuledSpace space, DagVersion at) =>
        space.Space.Settle(at).Members.Select(map => $"{map.Name}: {string.Join(' ', space.MapAt(map.Name, at)!.Items)}");

    private static IEnumerable<string> ReviewOf(RuledSpace space, Settlement settled, int entry)
    {
        var account = settled.Explain(space.Space.Scope.Log.HashOf(entry))!;
        yield return $"{Sorted(account.Require)}; {Sorted(account.Winners.First)}; {Sorted(account.Lost.First)}";
        if (account.Verdict.Reason is SettledReason.ConditionFails) yield return Sorted(space.NotLiveAt(entry));
        foreach (var (map, operation) in account.Operations)
            yield return $"{operation} on {space.Review.ItemsSeenBy(entry, map.Name)[RuledPayloads.KeyOf(operation)]}";
    }

    private static string Sorted<T>(IEnumerable<T> values) => string.Join(' ', values.Select(value => $"{value}").Order(StringComparer.Ordinal));
}
