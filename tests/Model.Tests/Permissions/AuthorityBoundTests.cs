using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Deltas reach as far down as a change of authority does: a revoke on a side branch turns void, and what it had voided counts again.</summary>
public sealed class AuthorityBoundTests
{
    public static TheoryData<string> RuleSets => [RuleSet.Native.Name, .. RuleSet.TypeScriptVersions.Select(rules => rules.Name)];

    // Alice dismissed Carol on a branch of her own; then it turns out that she was no admin any more.
    [Theory, MemberData(nameof(RuleSets))]
    public void A_delta_reports_a_permission_as_granted_again_when_the_revocation_of_its_grantor_is_rolled_back(string rules)
    {
        var caps = ScriptOf(rules, Alice, Bob, Carol);
        var admins = caps.Write(Creator, caps.Grant(Alice, "admin"));
        admins = caps.Write(Creator, caps.Grant(Carol, "admin"), admins);
        var grant = caps.Write(Carol, caps.Grant(Bob, "write"), admins);
        var carol = caps.Write(Alice, caps.Revoke(Carol, "admin", admins), admins);
        var alice = caps.Write(Creator, caps.Revoke(Alice, "admin", grant), grant);

        DagVersion before = caps.Replica.Version(grant, carol), after = caps.Replica.Version(alice, carol);
        Assert.False(caps.Holds(Bob, "write", grant, carol));
        Assert.True(caps.Holds(Bob, "write", alice, carol));
        Assert.Contains(("write", Bob.KeyId.ToString()), caps.Object.Delta(before, after).Granted);
    }

    private static CapabilityScript ScriptOf(string rules, params ReadOnlySpan<SecretKey> enrolled) => rules == RuleSet.Native.Name
        ? new(CapabilityType.Ours, "s", enrolled) : new(CapabilityType.Original, RuleSet.TypeScriptVersions.Single(each => each.Name == rules), "s", enrolled);

    // Alice took write from Bob on a branch of her own; then it turns out that she was no admin any more.
    [Theory, MemberData(nameof(RuleSets))]
    public void A_delta_reports_a_write_as_restored_when_the_revocation_that_cancelled_it_is_rolled_back(string rules)
    {
        var caps = ScriptOf(rules, Alice, Bob);
        var admin = caps.Write(Creator, caps.Grant(Alice, "admin"));
        var write = caps.Write(Creator, caps.Grant(Bob, "write"), admin);
        var taken = caps.Write(Alice, caps.Revoke(Bob, "write", admin), admin);
        var dismissed = caps.Write(Creator, caps.Revoke(Alice, "admin", write), write);

        var options = new SetOptions
        {
            Seed = "set", Authority = new(caps.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], true),
        };
        var replica = MemoryReplica.Of(SetPayloads.Create(options, forOriginals: !caps.Object.Type.IsOurs), TypeRegistry.BuiltIn.WithAssumedRules(caps.Object.Scope.Rules), ForeignObjects.Of(caps.Replica));
        Append(Creator, CapabilityPayloads.RefAdvance(caps.Object.Id, [write]));
        var bread = Append(Bob, SetPayloads.Add("bread"));
        Append(Creator, CapabilityPayloads.RefAdvance(caps.Object.Id, [write, taken]));
        var before = replica.Log.FrontierVersion;
        Append(Creator, CapabilityPayloads.RefAdvance(caps.Object.Id, [dismissed, taken]));

        var delta = ReplicatedSet.In(replica.Replica.Object)!.Delta(before, replica.Log.FrontierVersion);
        Assert.Equal([CanonicalJson.Hash("bread")], delta.Added);
        Assert.Equal([bread], delta.Revived);

        ContentHash Append(SecretKey author, Literal.Map payload) =>
            replica.Append(replica.Replica.Object!.SignAgainAt(payload, replica.Log.FrontierVersion, author));
    }
}
