using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types.Set;

/// <summary>Sets of the original's type follow the rules that they were created or joined with; those of ours always follow ours.</summary>
public sealed class SetRulesTests
{
    private static readonly TypeRegistry Newest = new([new SetType(), new NativeSetType()]) { AssumedRules = RuleSet.Newest };

    private static readonly SetOptions WithBarriers = new() { Seed = "s", SupportBarrierDelete = true, InitialElements = ["old"] };

    [Theory, InlineData(0), InlineData(12)]
    public void An_element_with_an_unescaped_line_break_is_refused_from_a_peer_but_can_be_imported_and_deleted(int beside)
    {
        var create = SetPayloads.Create(new SetOptions { Seed = "s" });
        MemoryReplica writer = Chosen(create, RuleSet.D3c0937), deleter = Chosen(create);
        Literal text = beside == 0 ? "two\nlines" : new Literal.Array(["two\nlines", .. Enumerable.Range(0, beside).Select(i => (Literal)i)]);
        var add = Entry.Make(SetPayloads.Add(text), writer.Log.Frontier, Spelling.D3c0937);
        Assert.IsType<Judgement.Admitted>(writer.Admit(add));
        Assert.Equal(RejectCode.OtherVersion, Assert.IsType<Judgement.Refused>(deleter.Admit(add)).Why.Code);
        Assert.IsType<Judgement.Admitted>(deleter.AdmitImported(add));
        deleter = deleter.Reopen(Newest);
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

    private static MemoryReplica Chosen(Literal.Map create, RuleSet? rules = null)
    {
        rules ??= RuleSet.Newest;
        var entry = Entry.Make(create, Position.Empty, rules.Spelling);
        var replica = new MemoryReplica(entry.Hash, Newest);
        replica.Replica.ChosenRules = rules;
        Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
        return replica;
    }
}
