using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types.Set;

/// <summary>Sets of the original's type follow the rules that their log tells; those of ours always follow ours.</summary>
public sealed class SetRulesTests
{
    private static readonly TypeRegistry Newest = new([new SetType(), new NativeSetType()]) { AssumedRules = RuleSet.Newest };

    private static readonly SetOptions WithBarriers = new() { Seed = "s", SupportBarrierDelete = true, InitialElements = ["old"] };

    [Fact]
    public void A_set_delete_without_the_delete_wins_flag_identifies_the_rules_of_the_old_TypeScript_version()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(WithBarriers), Newest);
        Assert.Equal(RuleSet.Newest, replica.Replica.Rules);
        replica.Append(SetPayloads.Delete(CanonicalJson.Hash("old"), barrier: true));
        Assert.Equal(RuleSet.Newest, replica.Replica.Rules);
        replica.Append(SetPayloads.Add("new"));
        replica.Append(SetPayloads.Delete(CanonicalJson.Hash("new"), barrier: false));
        Assert.Equal(RuleSet.D3c0937, replica.Replica.Rules);
        Assert.Equal(RuleSet.D3c0937, replica.Reopen(Newest).Replica.Rules);
    }

    [Fact]
    public void A_delete_without_the_delete_wins_flag_in_a_nested_set_identifies_the_rules_of_the_old_TypeScript_version()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new() { Seed = "outer", ContentType = SetType.Id }), Newest);
        var child = replica.Append(SetPayloads.Add(SetPayloads.Create(WithBarriers)));
        replica.Append(SetPayloads.Update(child, SetPayloads.Delete(CanonicalJson.Hash("old"))));
        Assert.Equal(RuleSet.D3c0937, replica.Replica.Rules);
    }

    [Fact]
    public void An_element_with_a_line_break_identifies_the_TypeScript_rules_before_it_is_indexed()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(WithBarriers), Newest);
        Literal text = "two\nlines";
        Assert.IsType<Judgement.Admitted>(replica.Admit(Entry.Make(SetPayloads.Add(text), replica.Log.Frontier, Spelling.D3c0937)));
        Assert.Equal(RuleSet.D3c0937, replica.Replica.Rules);
        replica.Append(SetPayloads.Delete(CanonicalJson.Hash(text)));
        Assert.False(((ReplicatedSet)replica.Replica.Object!).View(replica.Log.FrontierVersion).Has(text));
    }

    [Theory]
    [InlineData("d3c0937", "662b96b", 0), InlineData("662b96b", "d3c0937", 0)]
    [InlineData("d3c0937", "662b96b", 12), InlineData("662b96b", "d3c0937", 12)]
    public void An_element_with_a_line_break_can_be_deleted_by_a_peer_that_uses_other_TypeScript_rules(string writes, string deletes, int beside)
    {
        var create = SetPayloads.Create(new SetOptions { Seed = "s" });
        MemoryReplica writer = Chosen(create, RuleSet.Find(writes)), deleter = Chosen(create, RuleSet.Find(deletes));
        Literal text = beside == 0 ? "two\nlines" : new Literal.Array(["two\nlines", .. Enumerable.Range(0, beside).Select(i => (Literal)i)]);
        var add = Entry.Make(SetPayloads.Add(text), writer.Log.Frontier, writer.Replica.Rules.Spelling);
        foreach (var replica in (MemoryReplica[])[writer, deleter]) Assert.IsType<Judgement.Admitted>(replica.Admit(add));
        var set = (ReplicatedSet)deleter.Replica.Object!;
        Assert.True(set.View(deleter.Log.FrontierVersion).Has(text));
        var delete = Entry.Make(set.CreateDelete(set.HashOf(text)), deleter.Log.Frontier);
        foreach (var replica in (MemoryReplica[])[writer, deleter])
        {
            Assert.IsType<Judgement.Admitted>(replica.Admit(delete));
            Assert.Empty(((ReplicatedSet)replica.Replica.Object!).View(replica.Log.FrontierVersion).Elements());
        }
    }

    [Fact]
    public void A_refused_entry_does_not_change_the_detected_TypeScript_rules()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(WithBarriers), Newest);
        Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(SetPayloads.Delete(CanonicalJson.Hash("never there")), replica.Log.Frontier)));
        Assert.Equal(RuleSet.Newest, replica.Replica.Rules);
    }

    [Fact]
    public void Under_the_newest_TypeScript_rules_a_set_in_which_deletes_win_refuses_a_delete_without_the_delete_wins_flag()
    {
        var replica = Chosen(SetPayloads.Create(WithBarriers));
        var delete = SetPayloads.Delete(CanonicalJson.Hash("old"));
        Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(delete, replica.Log.Frontier)));
        Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(delete.With("barrier", false), replica.Log.Frontier)));
        replica.Append(((ReplicatedSet)replica.Replica.Object!).CreateDelete(CanonicalJson.Hash("old")));
        Assert.Empty(((ReplicatedSet)replica.Replica.Object!).View(replica.Log.FrontierVersion).Elements());
    }

    [Fact]
    public void Set_deletes_carry_the_delete_wins_flag_until_the_rules_of_the_old_TypeScript_version_are_detected()
    {
        var old = CanonicalJson.Hash("old");
        var replica = MemoryReplica.Of(SetPayloads.Create(WithBarriers));
        Assert.Equal(SetPayloads.Delete(old, barrier: true), ((ReplicatedSet)replica.Replica.Object!).CreateDelete(old));
        replica.Append(SetPayloads.Delete(old));
        Assert.Equal(SetPayloads.Delete(old, barrier: false), ((ReplicatedSet)replica.Replica.Object!).CreateDelete(old));
    }

    [Fact]
    public void A_set_delete_without_the_delete_wins_flag_cannot_override_explicitly_configured_TypeScript_rules()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(WithBarriers));
        replica.Replica.Assume(RuleSet.Newest, isExplicit: true);
        Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(SetPayloads.Delete(CanonicalJson.Hash("old")), replica.Log.Frontier)));
        Assert.Equal(RuleSet.Newest, replica.Replica.Rules);
    }

    [Theory, InlineData("d3c0937"), InlineData("662b96b")]
    public void A_set_uses_the_TypeScript_rules_of_its_permissions_object_regardless_of_the_chosen_rules(string name)
    {
        var rules = RuleSet.Find(name)!;
        var caps = new CapabilityScript(CapabilityType.Original, rules, "s", Bob);
        var create = SetPayloads.Create(new SetOptions { Seed = "s", Authority = new(caps.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], true) });
        foreach (var chosen in RuleSet.TypeScriptVersions)
        {
            MemoryReplica here = Chosen(create, chosen, ForeignObjects.Of(caps.Replica)), there = Chosen(create, chosen, ForeignObjects.Of(caps.Replica));
            here.Replica.AssumeRulesOfPermissions();
            var payload = here.Replica.Object!.SignAgainAt(SetPayloads.Add("bread"), here.Log.FrontierVersion, Creator);
            foreach (var replica in (MemoryReplica[])[here, there])
            {
                replica.Append(payload);
                Assert.Equal(rules, replica.Replica.Rules);
                Assert.True(replica.Replica.IsRuleSetDecided);
            }
        }
    }

    [Fact]
    public void A_TypeScript_set_hashes_elements_by_its_rule_set_and_a_native_set_by_the_native_encoding()
    {
        const string Lines = "one\ntwo";
        Literal.Map original = SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = [Lines] }), ours = SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = [Lines] }, forOriginals: false);
        Assert.Equal(CanonicalJson.Hash(Lines, Spelling.Rfc8785), Assert.Single(ElementsOf((ReplicatedSet)Chosen(original).Replica.Object!)));
        var outer = Chosen(SetPayloads.Create(new() { Seed = "outer", ContentType = NativeSetType.Id }));
        var child = outer.Append(SetPayloads.Add(ours));
        Assert.True(((ReplicatedSet)outer.Replica.Object!).TryGetChild(child, out var inner));
        Assert.Equal(CanonicalJson.Hash(Lines), Assert.Single(ElementsOf(((NativeSet)inner!).Elements)));

        static IReadOnlyList<Hhs.Model.Hashing.ContentHash> ElementsOf(ReplicatedSet set)
        {
            var view = set.View(set.Scope.Log.FrontierVersion);
            Assert.True(view.Has(Lines));
            Assert.Equal([Lines], view.Elements());
            return view.ElementHashes();
        }
    }

    private static MemoryReplica Chosen(Literal.Map create, RuleSet? rules = null, IForeignObjects? foreign = null)
    {
        rules ??= RuleSet.Newest;
        var entry = Entry.Make(create, Position.Empty, rules.Spelling);
        var replica = new MemoryReplica(entry.Hash, Newest, foreign);
        replica.Replica.ChosenRules = rules;
        Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
        return replica;
    }
}
