using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Tests.Types.Space.Laws;

/// <summary>The laws over the histories that are compared with the oracle: capabilities, revokes, seals and equivocation, members that are folded.</summary>
public sealed class SpaceLawTests : SpaceLawContract
{
    private static readonly Lazy<SpaceLawHistory[]> All = new(() => [.. Enumerable.Range(20_000, 24).Select(Make)]);

    private protected override IReadOnlyList<SpaceLawHistory> Histories => All.Value;

    [Fact]
    public void Contradicting_finalizations_of_transactions_are_reported_also_in_deltas_until_all_finalizations_are_final()
    {
        int contradictions = 0, ended = 0;
        foreach (var history in Histories)
        {
            var replica = history.Open();
            var (before, final) = (DagVersion.Empty, new List<ContentHash>());
            foreach (var entry in history.Shuffled(new Random(history.Entries.Count)))
            {
                replica.Admit(entry);
                var now = replica.Now();
                var space = (ReplicatedSpace)replica.Replica.Object!;
                var contradicting = space.ContradictingSeals(now.Version);
                var open = now.Order.Where(e => replica.PayloadOf(e).Text("action") == "seal" && !now.IsFinal(e)).ToHashSet();
                Assert.True(open.IsSupersetOf(contradicting) && open.Count > 0 == contradicting.Count > 0, $"{history}, with {entry.Hash}");

                var delta = space.Delta(before, now.Version);
                Assert.True(delta.IsSealed || final.SequenceEqual(now.Order.Where(now.IsFinal)), $"{history}, with {entry.Hash}: what is final has changed");
                Assert.Equal(delta.IsSealed ? contradicting : [], delta.ContradictingSeals);
                contradictions += contradicting.Count;
                if (now.EquivocationCount > 0 && contradicting.Count == 0) ended++;
                (before, final) = (now.Version, [.. now.Order.Where(now.IsFinal)]);
            }
        }
        Assert.True(contradictions > 0 && ended > 0);
    }

    private static SpaceLawHistory Make(int seed)
    {
        var history = new SpaceHistories(seed, SpaceShape.Of(seed, 30));
        return new(history.ToString(), history.Writer.Id, TypeRegistry.BuiltIn, [.. history.Admitted]);
    }
}
