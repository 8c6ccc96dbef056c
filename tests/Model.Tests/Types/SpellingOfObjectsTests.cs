using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types;

/// <summary>Payloads whose canonical text depends on the rule set of their object.</summary>
public sealed class SpellingOfObjectsTests
{
    private static readonly TypeRegistry Today = new(new SetType()) { AssumedRules = RuleSet.Newest };
    private static readonly Literal Lines = "one\ntwo", Long = Numbers(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), Swapped = Numbers(0, 1, 4, 5, 6, 7, 8, 9, 10, 11, 2, 3);
    private static readonly string[] Names = [.. Enumerable.Range(0, 12).Select(i => $"{i}")];
    private static readonly Literal.Map Plain = SetPayloads.Create(new() { Seed = "s" });

    private static Literal Numbers(params ReadOnlySpan<double> numbers) => new Literal.Array([.. numbers.ToArray().Select(n => (Literal)n)]);

    private static MemoryReplica Set(RuleSet rules, Literal.Map? create = null)
    {
        var entry = Entry.Make(create ?? Plain, Position.Empty, rules.Spelling);
        var set = new MemoryReplica(entry.Hash, Today);
        set.Replica.ChosenRules = rules;
        Assert.IsType<Judgement.Admitted>(set.Admit(entry));
        return set;
    }

    private static Entry Add(MemoryReplica to, Literal element, RuleSet rules) => Entry.Make(SetPayloads.Add(element), to.Log.Frontier, rules.Spelling);

    private static RejectCode? Offer(MemoryReplica to, Entry entry) => to.Admit(entry) is Judgement.Refused(var why) ? why.Code : null;

    [Fact]
    public void A_TypeScript_set_accepts_control_characters_in_either_canonical_form_but_long_arrays_only_in_its_own()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var set = Set(rules);
            foreach (var other in RuleSet.TypeScriptVersions)
            {
                Assert.Null(Offer(set, Add(set, Lines, other)));
                Assert.Equal(other == rules ? null : RejectCode.OtherVersion, Offer(set, Add(set, Long, other)));
            }
            Assert.Equal(rules, set.Reopen(Today).Replica.Rules);
        }
    }

    [Fact]
    public void A_reordered_array_with_the_same_hash_under_the_other_canonical_form_is_refused()
    {
        var set = Set(RuleSet.Newest);
        var right = Add(set, Long, RuleSet.Newest);
        Assert.True(Entry.TryMake(right.Header, SetPayloads.Add(Swapped), out var wrong, out _));
        Assert.Equal(right.Hash, wrong.Hash);
        Assert.Equal(RejectCode.OtherVersion, Offer(set, wrong));
        Assert.Null(Offer(set, right));
    }

    [Fact]
    public void Native_objects_refuse_entries_hashed_in_the_RFC_8785_canonical_form()
    {
        var log = MemoryReplica.Of(CounterPayloads.Create("c"));
        var add = CounterPayloads.Add(1).With("nonce", "a\nb");
        Assert.Equal(RejectCode.HashMismatch, Offer(log, Entry.Make(add, log.Log.Frontier, Spelling.Rfc8785)));
        Assert.Null(Offer(log, Entry.Make(add, log.Log.Frontier)));
        var create = Entry.Make(CounterPayloads.Create("a\nb"), Position.Empty, Spelling.Rfc8785);
        Assert.Equal(RejectCode.HashMismatch, Offer(new(create.Hash), create));
    }

    [Fact]
    public void A_control_character_in_a_create_payload_identifies_the_TypeScript_rules_but_a_long_array_does_not()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var told = Entry.Make(SetPayloads.Create(new() { Seed = "a\nb", InitialElements = Names }), Position.Empty, rules.Spelling);
            var set = new MemoryReplica(told.Hash, Today);
            Assert.Null(Offer(set, told));
            Assert.Equal(rules, set.Replica.Rules);
            Assert.Equal(rules, set.Reopen(Today).Replica.Rules);

            var silent = Entry.Make(SetPayloads.Create(new() { Seed = "s", InitialElements = Names }), Position.Empty, rules.Spelling);
            set = new MemoryReplica(silent.Hash, Today);
            Assert.Null(Offer(set, silent));
            Assert.Equal(RuleSet.Newest, set.Replica.Rules);
        }
    }

    [Fact]
    public void An_entry_with_a_long_array_locks_in_the_assumed_TypeScript_rules()
    {
        var create = Entry.Make(SetPayloads.Create(new() { Seed = "s", SupportBarrierDelete = true }), Position.Empty);
        foreach (var (element, rules) in new[] { ((Literal)"plain", RuleSet.D3c0937), (Long, RuleSet.Newest) })
        {
            var set = new MemoryReplica(create.Hash, Today);
            Assert.Null(Offer(set, create));
            Assert.Null(Offer(set, Add(set, element, RuleSet.Newest)));
            set.Admit(Entry.Make(SetPayloads.Delete(CanonicalJson.Hash(element)), set.Log.Frontier));   // without a barrier: of an older log
            Assert.Equal(rules, set.Replica.Rules);
            Assert.Equal(rules, set.Reopen(Today).Replica.Rules);
        }
    }

    [Fact]
    public void A_set_adopts_the_TypeScript_rules_of_its_permissions_object_before_checking_its_first_write()
    {
        var team = new CapabilityScript(CapabilityType.Original, RuleSet.D3c0937, "team", CapabilityScript.Alice);
        var authority = new AuthorityRules(team.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], true);
        var create = Entry.Make(SetPayloads.Create(new() { Seed = "s", Authority = authority }), Position.Empty);
        var old = new MemoryReplica(create.Hash, Today, ForeignObjects.Of(team.Replica));
        old.Replica.ChosenRules = RuleSet.D3c0937;
        Assert.Null(Offer(old, create));
        var add = Entry.Make(old.Replica.Object!.SignAgainAt(SetPayloads.Add(Long), old.Log.FrontierVersion, CapabilityScript.Creator), old.Log.Frontier);

        var known = new ForeignObjects();
        var joined = new MemoryReplica(create.Hash, Today, known);
        Assert.Null(Offer(joined, create));
        Assert.IsType<Judgement.Waiting>(joined.Admit(add));
        Assert.Equal(RuleSet.Newest, joined.Replica.Rules);
        known.Add(team.Object.Id, team.Object);
        Assert.IsType<Judgement.Admitted>(joined.Admit(add));
        Assert.Equal(RuleSet.D3c0937, joined.Replica.Rules);
    }

    [Fact]
    public void An_object_stored_by_an_earlier_release_reopens_with_the_old_TypeScript_rules()
    {
        var set = Set(RuleSet.D3c0937);
        (Header, IReadOnlyList<Tag>) stored = (set.Log.HeaderOf(0), [.. set.Log.TagsOf(0).Where(tag => tag.Key != "rules")]);
        Assert.Equal(RuleSet.D3c0937, Replica.Reopen(set.Replica.Id, [stored], set, Today).Rules);
    }

    [Fact]
    public void Each_TypeScript_rule_set_enforces_its_own_payload_depth_limit()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var set = Set(rules);
            Assert.Null(Offer(set, Add(set, Nested(rules.DepthMax - 1), rules)));
            Assert.Equal(RejectCode.OverLimit, Offer(set, Add(set, Nested(rules.DepthMax), rules)));
            Assert.True(LiteralReader.TryRead(JsonText.Write(SetPayloads.Add(Nested(rules.DepthMax - 1))), out _, out _));
        }
    }

    [Fact]
    public void Only_the_newest_TypeScript_rules_refuse_a_lone_surrogate_in_a_key()
    {
        var half = Literal.Map.Of(("\ud800", 1));
        var (old, today) = (Set(RuleSet.D3c0937), Set(RuleSet.Newest));
        Assert.Null(Offer(old, Add(old, half, RuleSet.D3c0937)));
        Assert.Equal(RejectCode.Malformed, Offer(today, Add(today, half, RuleSet.Newest)));
    }

    [Fact]
    public void Objects_of_unknown_TypeScript_types_are_admitted_in_either_canonical_form()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var create = Entry.Make(Literal.Map.Of(("action", "create"), ("type", "hhs/next_v1"), ("of", Long)), Position.Empty, rules.Spelling);
            var relayed = new MemoryReplica(create.Hash, Today);
            Assert.Null(Offer(relayed, create));
            Assert.Null(Offer(relayed, Entry.Make(Literal.Map.Of(("of", Long), ("deep", Nested(100))), relayed.Log.Frontier, rules.Spelling)));
            relayed = relayed.Reopen(Today);
            Assert.Null(Offer(relayed, Entry.Make(Literal.Map.Of(("of", Long), ("deep", Nested(127))), relayed.Log.Frontier, rules.Spelling)));
            Assert.Equal(rules == RuleSet.Newest ? [0, 1, 2] : [], relayed.Replica.Respelled);
        }
    }

    private static Literal Nested(int levels)
    {
        Literal nested = 1;
        for (; levels > 0; levels--) nested = new Literal.Array(nested);
        return nested;
    }
}
