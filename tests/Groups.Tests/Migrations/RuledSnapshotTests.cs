using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using static Hhs.Groups.Tests.Migrations.RuledTown;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>The local snapshot of a space with rules gives the results of a replay.</summary>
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
            restored = Restore(olga, snapshot);

            int Any() => history.Random.Next(replay.Log.Count);

            void Compare(DecryptedContents copy) => Assert.All(versions, tips => Assert.Equal(Describe(replay, tips), Describe(copy, tips)));
        }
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
        var (space, at) = ((RetiredSpace)GroupSpace.Of(contents.Object)!, contents.Log.VersionOf(tips));
        var settled = space.Space.Settle(at);
        var state = (RuledVerdicts.State)settled.State;
        return
        [
            .. settled.Order.Select(entry => $"{entry} {settled.VerdictOf(entry)} {settled.IsFinal(entry)}"),
            .. ItemsAt(space, at),
            .. ItemsAt(space, settled.FinalVersion),
            .. state.Open.Keys.Order().SelectMany(entry => ReviewOf(space, settled, entry)),
            state.Rules.Text, Sorted(state.Open), Sorted(state.Closed), Sorted(state.Others), Sorted(state.FailedRetries), Sorted(state.Unauthorized),
            $"{space.SealerAt(at)} {settled.EquivocationCount}",
        ];
    }

    private static IEnumerable<string> ItemsAt(GroupSpace space, DagVersion at) =>
        space.Space.Settle(at).Members.Select(map => $"{map.Name}: {string.Join(' ', space.MapAt(map.Name, at)!.Items)}");

    private static IEnumerable<string> ReviewOf(GroupSpace space, Settlement settled, int entry)
    {
        var account = settled.Explain(space.Space.Scope.Log.HashOf(entry))!;
        yield return $"{Sorted(account.Require)}; {Sorted(account.Winners.First)}; {Sorted(account.Lost.First)}";
        if (account.Verdict.Reason is SettledReason.ConditionFails) yield return Sorted(space.NotLiveAt(entry));
        foreach (var (map, operation) in account.Operations)
            yield return $"{operation} on {space.ItemsSeenBy(entry, map.Name)[GroupPayloads.KeyOf(operation)]}";
    }

    private static string Sorted<T>(IEnumerable<T> values) => string.Join(' ', values.Select(value => $"{value}").Order(StringComparer.Ordinal));
}
