using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.States;

/// <summary>Random histories of every type: the product's states are those of the oracle, which is written from docs/protocol/states.md alone.</summary>
public sealed class RandomStatesTests
{
    public static TheoryData<string> Kinds => [.. StateHistories.Kinds];

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void Snapshots_match_the_reference_implementation_however_they_are_built(string kind) => Compare(kind, 0, 10);

    [Theory, InlineData("space of all", 1281), InlineData("space of all", 1778)]
    public void Snapshots_match_the_reference_implementation_for_seeds_that_once_failed(string kind, int seed) => Compare(kind, seed, 1);

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release")]
    public void Snapshots_match_the_reference_implementation_in_hundreds_of_random_histories(string kind) => Compare(kind, 1000, 50);

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    public void Snapshots_match_the_reference_implementation_in_twenty_thousand_random_histories(string kind) =>
        Compare(kind, 1050, 20_000 / StateHistories.Kinds.Length);

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void A_snapshot_built_in_steps_is_unaffected_by_entries_that_arrive_meanwhile(string kind)
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var history = StateHistories.Make(kind, seed);
            var replica = (history with { Entries = [.. history.Entries.Take((history.Entries.Count / 2) + 1)] }).Open();
            var obj = replica.Replica.Object!;
            var at = replica.Log.FrontierVersion;
            var before = seed % 2 == 0 ? null : ObjectState.Of(obj, StateHistories.RandomVersion(replica.Log, new Random(seed)));
            var maker = new SnapshotBuilder(obj, at, before);
            int steps = 0;
            foreach (var entry in history.Entries.Skip(replica.Log.Count))
            {
                if (!maker.Advance(1)) steps++;
                Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
                if (!maker.Advance(1)) steps++;
            }
            while (!maker.Advance(1)) steps++;
            Assert.True(steps > 0 || !obj.SupportsSnapshots);
            if (ObjectState.Of(obj, at).Head.Root != maker.State!.Head.Root) Assert.Fail(history.Story());
        }
    }

    private static void Compare(string kind, int first, int count)
    {
        for (int seed = first; seed < first + count; seed++)
        {
            var history = StateHistories.Make(kind, seed);
            var random = new Random(seed);
            var replica = history.Open();
            var oracle = new OracleHistory(history.Entries, replica.Replica.Object!);
            for (int i = 0; i < 3; i++)
            {
                var at = i == 0 ? replica.Log.FrontierVersion : StateHistories.RandomVersion(replica.Log, random);
                var expected = oracle.HeadAt(replica.Log.PositionOf(at));
                Same(expected, ObjectState.Of(replica.Replica.Object!, at), "from scratch");
                var before = ObjectState.Of(replica.Replica.Object!, StateHistories.RandomVersion(replica.Log, random));
                Same(expected, ObjectState.Of(replica.Replica.Object!, at, before), "from another state");
                if (i > 0) continue;
                var other = history.Open(random);
                Same(expected, ObjectState.Of(other.Replica.Object!, other.Log.FrontierVersion), "of a replica that got the entries in another order");
            }

            void Same(OracleHead expected, ObjectState actual, string how)
            {
                if (expected.Root != actual.Head.Root) Assert.Fail($"{how}: {actual.Head.ToLiteral()}\nbut expected is {expected}\n{history.Story()}");
            }
        }
    }
}
