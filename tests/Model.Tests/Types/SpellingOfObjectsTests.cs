using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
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
    public void A_TypeScript_set_accepts_only_its_own_canonical_form_except_for_control_characters_by_the_old_rules()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var set = Set(rules);
            foreach (var other in RuleSet.TypeScriptVersions)
            {
                Assert.Equal(other == rules || rules == RuleSet.D3c0937 ? null : RejectCode.OtherVersion, Offer(set, Add(set, Lines, other)));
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

    [Theory]
    [InlineData("662b96b", null, null, "v0.1.0"), InlineData("662b96b?", null, null, "v0.1.0"), InlineData("d3c0937?", null, null, "d3c0937")]
    [InlineData("662b96b?", "d3c0937", null, "d3c0937"), InlineData("d3c0937?", "662b96b", "d3c0937", "v0.1.0")]
    [InlineData("662b96b?", null, "d3c0937", "d3c0937"), InlineData("662b96b", null, "d3c0937", "v0.1.0")]
    public void An_object_reopens_with_the_rules_that_an_earlier_release_stored_or_the_user_named(string first, string? later, string? named, string expected)
    {
        var set = Set(RuleSet.Newest);
        Assert.Null(Offer(set, Add(set, "plain", RuleSet.Newest)));
        var log = new DagLog();
        log.Append(set.Log.HeaderOf(0), [new("rules", first)]);
        log.Append(set.Log.HeaderOf(1), later is null ? [] : [new("rules", later)]);
        Assert.Equal(expected, Replica.Reopen(set.Replica.Id, log, set, Today, null, null, () => named is null ? null : RuleSet.Find(named)).Rules.Name);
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
    public void Objects_of_unknown_TypeScript_types_are_admitted_from_peers_only_in_RFC_8785_and_from_archives_in_either_form()
    {
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var create = Entry.Make(Literal.Map.Of(("action", "create"), ("type", "hhs/next_v1"), ("of", Long)), Position.Empty, rules.Spelling);
            var relayed = new MemoryReplica(create.Hash, Today);
            Take(create);
            Take(Entry.Make(Literal.Map.Of(("of", Long), ("deep", Nested(100))), relayed.Log.Frontier, rules.Spelling));
            relayed = relayed.Reopen(Today);
            Take(Entry.Make(Literal.Map.Of(("of", Long), ("deep", Nested(127))), relayed.Log.Frontier, rules.Spelling));
            Assert.Equal(rules == RuleSet.Newest ? [0, 1, 2] : [], relayed.Replica.Respelled);

            void Take(Entry entry)
            {
                Assert.Equal(rules == RuleSet.Newest ? null : RejectCode.OtherVersion, Offer(relayed, entry));
                if (rules != RuleSet.Newest) Assert.IsType<Judgement.Admitted>(relayed.AdmitImported(entry));
            }
        }
    }

    private static Literal Nested(int levels)
    {
        Literal nested = 1;
        for (; levels > 0; levels--) nested = new Literal.Array(nested);
        return nested;
    }
}
