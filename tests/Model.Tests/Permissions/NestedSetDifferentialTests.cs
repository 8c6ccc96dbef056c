using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Two permissioned sets in one log against a literal reading: each sees the other's entries as versions alone.</summary>
[Trait("Category", "Long")]
public sealed class NestedSetDifferentialTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nested_sets_with_permissions_and_their_deltas_match_a_naive_implementation(bool areNewest)
    {
        for (int seed = 0; seed < 150; seed++)
        {
            try
            {
                Run(new(seed), areNewest ? RuleSet.Newest : null);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new InvalidOperationException($"seed {seed}", e);
            }
        }
    }

    private static void Run(Random random, RuleSet? rules)
    {
        var caps = new RandomCapabilities(random, CapabilityType.Original, 18, rules);
        var outer = SetPayloads.Create(new SetOptions { Seed = "outer", ContentType = SetType.Id, AcceptUpdateForDeleted = true });
        var twin = new TwinLog(outer, ForeignObjects.Of(caps.Twin.Replica), rules);
        Nested[] sets = [new(twin, caps, rules, "one"), new(twin, caps, rules, "other")];
        for (int i = 0; i < 50 && twin.Naive.Count < 26; i++)
        {
            foreach (var each in sets) each.TakeUp(twin);
            var set = sets[random.Next(2)];
            ulong at = twin.RandomPosition(random);
            var payload = random.Next(5) switch
            {
                0 => CapabilityPayloads.RefAdvance(caps.Object.Id, caps.Twin.Replica.Log.PositionOf(caps.Twin.Version(caps.Twin.RandomPosition(random)))),
                1 or 2 => SetPayloads.Add("x"),
                _ => SetPayloads.Delete(CanonicalJson.Hash("x"), barrier: true),
            };
            var author = RandomCapabilities.People[random.Next(3) == 0 ? 0 : random.Next(RandomCapabilities.People.Length)];
            var signed = twin.Replica.Replica.Object!.SignAgainAt(SetPayloads.Update(set.Set.Id, payload), twin.Version(at), author);
            twin.Offer(signed, at, set.Naive.Accepts((Literal.Map)signed["updatePayload"]!, at));
        }
        foreach (var set in sets)
        {
            set.TakeUp(twin);
            for (int i = 0; i < 6; i++)
            {
                ulong a = twin.RandomPosition(random), b = twin.Naive.MinimalCover(a | twin.RandomPosition(random));
                Assert.Equal(set.Naive.Has(CanonicalJson.Hash("x"), a, b), set.Set.View(twin.Version(a), twin.Version(b)).Has("x"));
                PermissionedSetDifferentialTests.CompareDelta(set.Log, twin, set.Set, a, random.Next(2) == 0 ? b : twin.RandomPosition(random));
            }
        }
    }

    // The log as one of the sets sees it: what is done to the other says nothing here.
    private sealed class Nested
    {
        public Nested(TwinLog twin, RandomCapabilities caps, RuleSet? rules, string seed)
        {
            var create = SetPayloads.Create(new SetOptions
            {
                Seed = seed, InitialElements = ["x"], AcceptRedundantDelete = true, SupportBarrierDelete = true,
                Authority = new(caps.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "mod", ["delete"] = "write" }, ["admin"], true),
            });
            twin.Offer(SetPayloads.Add(create), NaiveLog.Bit(twin.Naive.Count - 1), expected: true);
            var id = twin.Naive.Hashes[^1];
            Assert.True(((ReplicatedSet)twin.Replica.Replica.Object!).TryGetChild(id, out var child));
            Set = (ReplicatedSet)child!;
            Log.Append(twin.Naive.Hashes[0], Nothing.With("capRequirements", create["capRequirements"]!), 0);
            Naive = rules is null ? new NaivePermissionedSet(Log, caps.Naive, hasBarrierDelete: true) : new NaiveJudgedSet(Log, caps.Naive, hasBarrierDelete: true);
            TakeUp(twin);
        }

        public ReplicatedSet Set { get; }

        public NaiveLog Log { get; } = new();

        public NaivePermissionedSet Naive { get; }

        public void TakeUp(TwinLog twin)
        {
            for (int entry = Log.Count; entry < twin.Naive.Count; entry++)
            {
                var payload = twin.Naive.Payloads[entry];
                bool isOwn = twin.Naive.Hashes[entry] == Set.Id || payload.Text("elementHash") == Set.Id.ToString();
                Log.Append(twin.Naive.Hashes[entry], isOwn ? (Literal.Map)(payload["updatePayload"] ?? payload["element"])! : Nothing, twin.Naive.PrevOf(entry));
            }
        }

        private static readonly Literal.Map Nothing = Literal.Map.Of(("action", "nothing"));
    }
}
