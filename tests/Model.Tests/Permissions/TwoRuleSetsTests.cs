using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.RandomCapabilities;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Capability objects of both rule sets beside each other: none takes anything from the other.</summary>
public sealed class TwoRuleSetsTests
{
    private static readonly RuleSet[] Both = [RuleSet.D3c0937, RuleSet.Newest];

    [Theory, InlineData(0), InlineData(1)]
    [Trait("Category", "Long")]
    public void A_permissions_object_follows_its_own_TypeScript_rule_set_and_refuses_entries_signed_for_the_other(int which)
    {
        var (rules, other) = (Both[which], Both[1 - which]);
        int taken = 0, held = 0;
        for (int seed = 0; seed < 25; seed++)
        {
            var random = new Random(seed);
            var twin = new TwinLog(CapabilityPayloads.Create(CapabilityType.Original, "seed", [People[0].PublicKey], new Dictionary<string, string[]>
            {
                ["admin"] = ["admin"], ["mod"] = ["admin", "mod"],
            }), rules: rules);
            var naive = rules.HasCapabilitySlots ? new NaiveSlots(twin.Naive) : new NaiveCapabilities(twin.Naive, isOurs: false);
            foreach (var person in People[1..]) Offer(CapabilityPayloads.AddIdentity(person.PublicKey), People[0], NaiveLog.Bit(twin.Naive.Count - 1));
            Assert.Same(rules, twin.Replica.Replica.Rules);
            while (twin.Naive.Count < 40)
            {
                ulong at = twin.RandomPosition(random);
                string cap = Caps[random.Next(Caps.Length)], grantee = People[random.Next(1, People.Length)].KeyId.ToString();
                ContentHash[] origins = [.. naive.SurvivingOrigins(cap, at, at).Select(origin => twin.Naive.Hashes[origin])];
                Offer(random.Next(12) switch
                {
                    0 => CapabilityPayloads.CreateCap(cap, [.. Caps.Where(_ => random.Next(3) == 0)]),
                    1 => CapabilityPayloads.DeleteCap(cap, null),
                    < 7 => CapabilityPayloads.Grant(grantee, cap, origins),
                    _ => CapabilityPayloads.Revoke(grantee, cap, null),
                }, People[random.Next(10) < 4 ? 0 : random.Next(People.Length)], at);
            }
            var reopened = (ReplicatedCapabilities)twin.Replica.Reopen(TypeRegistry.BuiltIn.WithAssumedRules(other)).Replica.Object!;
            Assert.Same(rules, reopened.Scope.Rules);
            for (int i = 0; i < 4; i++)
            {
                ulong at = twin.RandomPosition(random), from = twin.Naive.MinimalCover(at | twin.RandomPosition(random));
                foreach (string cap in Caps)
                {
                    foreach (string who in People.Select(person => person.KeyId.ToString()))
                    {
                        bool expected = naive.Has(who, cap, at, from);
                        Assert.True(expected == reopened.View(twin.Version(at), twin.Version(from)).HasCapability(who, cap), $"seed {seed}");
                        if (expected) held++;
                    }
                }
            }

            void Offer(Literal.Map payload, SecretKey author, ulong at)
            {
                var (log, scope) = (twin.Replica.Log, twin.Replica.Replica.Object!.Scope);
                var preds = log.PositionOf(twin.Version(at));
                Assert.Equal(RejectCode.OtherVersion, Assert.IsType<Judgement.Refused>(twin.Replica.Admit(Made(other))).Why.Code);
                var entry = Made(rules);
                if (log.Contains(entry.Hash)) return;
                bool isAccepted = naive.Accepts((Literal.Map)entry.Payload, at);
                var judgement = twin.Replica.Admit(entry);
                Assert.True(isAccepted == judgement is Judgement.Admitted, $"seed {seed}: {judgement}");
                if (!isAccepted) return;
                twin.Naive.Append(entry.Hash, (Literal.Map)entry.Payload, at);
                taken++;

                Entry Made(RuleSet way)
                {
                    var authored = payload.With(SignedPayload.Author, author.KeyId.ToString());
                    byte[] message = Hhs.Model.TypeScriptSignature.MessageOf(authored, way, scope, preds);
                    return Entry.Make(authored.With(SignedPayload.Signature, Convert.ToBase64String(author.Sign(message))), preds, way.Spelling);
                }
            }
        }
        Assert.True(taken > 800 && held > 300, $"{taken} taken, {held} held");
    }
}
