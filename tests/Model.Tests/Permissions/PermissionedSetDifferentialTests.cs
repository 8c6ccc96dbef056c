using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Permissioned sets against a literal reading of the rules, on random histories of set and capability object.</summary>
[Trait("Category", "Long")]
public sealed class PermissionedSetDifferentialTests
{
    [Theory]
    [InlineData(false, 300)]
    [InlineData(true, 300)]
    public void Sets_with_permissions_match_a_naive_implementation(bool isOurs, int histories) =>
        Compare(isOurs ? CapabilityType.Ours : CapabilityType.Original, null, histories);

    [Fact]
    public void Sets_with_permissions_under_the_newest_TypeScript_rules_match_a_naive_implementation() => Compare(CapabilityType.Original, RuleSet.Newest, 300);

    private static void Compare(CapabilityType type, RuleSet? rules, int histories)
    {
        int voided = 0;
        for (int seed = 0; seed < histories; seed++)
        {
            try
            {
                var random = new Random(seed);
                voided += RunSet(random, new(random, type, 18, rules), rules);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new InvalidOperationException($"seed {seed}", e);
            }
        }
        Assert.True(voided > histories / 10, $"{voided} entries voided");
    }

    private static int RunSet(Random random, RandomCapabilities caps, RuleSet? rules)
    {
        bool barrierDelete = random.Next(2) == 0;
        var twin = new TwinLog(SetPayloads.Create(new SetOptions
        {
            Seed = "set", InitialElements = ["x"], AcceptRedundantDelete = true,
            SupportBarrierDelete = barrierDelete ? true : null, SupportBarrierAdd = barrierDelete ? null : true,
            Authority = new(caps.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "mod", ["delete"] = "write" }, ["admin"], rules is null || random.Next(4) > 0),
        }), ForeignObjects.Of(caps.Twin.Replica), rules);
        var set = (ReplicatedSet)twin.Replica.Replica.Object!;
        var naive = rules is null ? new NaivePermissionedSet(twin.Naive, caps.Naive, barrierDelete) : new NaiveJudgedSet(twin.Naive, caps.Naive, barrierDelete);
        string[] elements = ["x", "y"];
        for (int i = 0; i < 40 && twin.Naive.Count < 22; i++)
        {
            string element = elements[random.Next(2)];
            var hash = CanonicalJson.Hash(element);
            bool barrier = random.Next(2) == 0;
            var payload = random.Next(5) switch
            {
                0 => CapabilityPayloads.RefAdvance(caps.Object.Id, caps.Twin.Replica.Log.PositionOf(caps.Twin.Version(caps.Twin.RandomPosition(random)))),
                1 or 2 => SetPayloads.Add(element, barrierDelete ? null : barrier),
                _ => SetPayloads.Delete(hash, barrierDelete ? barrier : null),
            };
            ulong at = twin.RandomPosition(random);
            var signed = set.SignAgainAt(payload, twin.Version(at), RandomCapabilities.People[random.Next(3) == 0 ? 0 : random.Next(RandomCapabilities.People.Length)]);
            twin.Offer(signed, at, naive.Accepts(signed, at));
        }
        int voided = 0;
        for (int i = 0; i < 8; i++)
        {
            ulong at = twin.RandomPosition(random), from = twin.Naive.MinimalCover(at | twin.RandomPosition(random));
            var view = set.View(twin.Version(at), twin.Version(from));
            Assert.Equal(HashesOf(caps, naive.RefVersion(at, from)), set.Authority!.RefVersion(twin.Version(at), twin.Version(from)));
            foreach (string element in elements) Assert.Equal(naive.Has(CanonicalJson.Hash(element), at, from), view.Has(element));
            foreach (int entry in NaiveLog.Entries(twin.Naive.History(from)))
            {
                bool counts = naive.IsAuthorized(entry, from);
                if (!counts) voided++;
                Assert.Equal(counts, view.Counts(entry));
            }
        }
        for (int i = 0; i < 4; i++)
        {
            ulong a = twin.RandomPosition(random), b = random.Next(2) == 0 ? twin.RandomPosition(random) : twin.Naive.MinimalCover(a | twin.RandomPosition(random));
            CompareDelta(twin.Naive, twin, set, a, b);
        }
        return voided;
    }

    private static Hhs.Model.Dag.Position HashesOf(RandomCapabilities caps, ulong version) => caps.Twin.Replica.Log.PositionOf(caps.Twin.Version(version));

    /// <summary>The bounded delta says what comparing the two views in full says.</summary>
    internal static void CompareDelta(NaiveLog log, TwinLog twin, ReplicatedSet set, ulong a, ulong b)
    {
        var (start, end) = (twin.Version(a), twin.Version(b));
        var delta = set.Delta(start, end);
        SetView before = set.View(start), after = set.View(end);
        Assert.Equal(after.ElementHashes().Except(before.ElementHashes()).Order(), delta.Added);
        Assert.Equal(before.ElementHashes().Except(after.ElementHashes()).Order(), delta.Removed);
        ulong both = log.History(a) & log.History(b);
        Assert.Equal(Changed(true), delta.Voided);
        Assert.Equal(Changed(false), delta.Revived);

        IEnumerable<ContentHash> Changed(bool counted) => NaiveLog.Entries(both)
            .Where(e => before.Counts(e) == counted && after.Counts(e) != counted && log.Payloads[e].Text("action") != "ref-advance")
            .Select(e => log.Hashes[e]).Order();
    }
}
