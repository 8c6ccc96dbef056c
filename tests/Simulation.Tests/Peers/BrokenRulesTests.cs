using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Protocols.Tests.Sync;
using MemoryReplica = Hhs.Model.Tests.Types.MemoryReplica;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Each broken rule is refused, by whoever judges the object: in another order, anew, or after a restart.</summary>
public class BrokenRulesTests
{
    public static TheoryData<int, string> Rules => [.. BrokenRules.All.Select((rule, i) => new TheoryDataRow<int, string>(i, rule.Refusal))];

    [Theory, MemberData(nameof(Rules))]
    [Trait("Category", "Long")]
    public void An_entry_that_breaks_a_rule_is_refused_with_the_same_reason_in_any_delivery_order(int rule, string refusal)
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var draft = new Draft(SecretKey.Generate(new SeededRandom(seed)), random);
            BrokenRules.All[rule].Write(draft);
            Assert.Contains(refusal, Assert.Single(draft.Refused.Values).Detail, StringComparison.Ordinal);

            var judged = new ForeignObjects();
            foreach (var made in draft.Objects)
            {
                var (id, log) = (made.Replica.Id, made.Log);
                var again = new MemoryReplica(id, foreign: judged);
                Assert.IsType<Judgement.Admitted>(again.Admit(Operations.Entry(made.Replica, made.PayloadOf(id), Position.Empty)));
                judged[id] = again.Replica.Object!;
                var left = draft.Entries.Where(each => each.Object == id).Select(each => each.Entry).ToList();
                while (left.Count > 0)
                {
                    var ready = left.Where(entry => again.Log.MissingOf(entry.Header.PrevEntryHashes).Count == 0).ToArray();
                    var next = ready[random.Next(ready.Length)];
                    left.Remove(next);
                    if (random.Next(3) == 0) again = again.Reopen(foreign: judged);
                    Expect(next);
                    judged[id] = again.Replica.Object!;
                }
                foreach (var (_, entry) in draft.Entries.Where(each => each.Object == id && draft.Refused.ContainsKey(each.Entry.Hash))) Expect(entry);
                Assert.Equal(log.Frontier, again.Log.Frontier);
                Assert.Equal(RootOf(made.Replica), RootOf(again.Replica));

                void Expect(Entry entry)
                {
                    var judgement = again.Admit(entry);
                    if (draft.Refused.TryGetValue(entry.Hash, out var why)) Assert.Equal(new Judgement.Refused(why), judgement);
                    else Assert.IsType<Judgement.Admitted>(judgement);
                }
            }
        }
    }

    private static ContentHash RootOf(Replica replica) => Checks.StateOf(replica, replica.Log.FrontierVersion, null).Head.Root;
}
