using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using static Hhs.Groups.Tests.Texts.Minutes;

namespace Hhs.Groups.Tests.Texts;

public sealed class TextVerdictTests
{
    private GroupItems _items = With("abc");

    [Fact]
    public void The_vectors_give_their_texts_runs_and_steps_also_from_a_base()
    {
        var vectors = Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Vectors", "group-text.json")));
        _items = With(vectors.Text("start")!);
        foreach (var edit in ((Literal.Array)vectors["edits"]!).Items.ToArray().Cast<Literal.Map>())
        {
            var operation = (Literal.Map)edit["operation"]!;
            Assert.Equal(edit["steps"], (Literal)TextFields.StepsOf(_items[Map]!, operation));
            Assert.Equal(edit["applies"], (Literal)(Judge(operation) is null));
            _items = _items.ThroughBase();
            Assert.Equal(edit.Text("text"), _items.Notes().Text);
            Assert.Equal(edit["runs"], _items[Map]!.Hidden(HiddenMaps.Runs)[Key]![Field]);
        }
    }

    [Theory]
    [InlineData("""{"id":9,"insert":[],"delete":[]}""")]
    [InlineData("""{"id":0,"insert":[[0,"a"]],"delete":[]}""")]
    [InlineData("""{"id":9.5,"insert":[[0,"a"]],"delete":[]}""")]
    [InlineData("""{"id":999999999999999,"insert":[[0,"ab"]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,""]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[-1,"a"]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[1,"a"],[1,"b"]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[],"delete":[[1,2],[2,1]]}""")]
    [InlineData("""{"id":9,"insert":[],"delete":[[1,0]]}""")]
    [InlineData("""{"id":9,"insert":[],"delete":[[999999999999999,2]]}""")]
    [InlineData("""{"id":9,"insert":[[0,"a"]]}""")]
    [InlineData("""{"id":9,"insert":[[0,"a",[9,2,0]]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,"a",[10,1,0]]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,"ab",[9,1,0,9,1,0]]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,"a",[9,1,0,10,1,2]]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,"",[9,131073,1]]],"delete":[]}""")]
    [InlineData("""{"id":9,"insert":[[0,"a",[10,1,0]],[1,"b"]],"delete":[]}""")]
    public void An_operation_out_of_order_or_range_is_malformed(string fields) =>
        Assert.NotNull(GroupItems.CheckForm(Transact(Parse(fields).With("action", "text").With("key", Key).With("field", Field))));

    [Fact]
    public void The_operation_and_the_type_need_format_2()
    {
        Assert.Equal(2, GroupTransactions.FormatOf(Transact(Payload(9, [new(0, "a")]))));
        Assert.Equal(2, GroupTransactions.FormatOf(GroupPayloads.Rules(Rules)));
    }

    [Fact]
    public void An_edit_needs_its_item_and_a_declared_text()
    {
        var edit = Payload(9, [new(0, "x")]);

        Assert.IsType<SettledReason.Inapplicable>(Judge(edit.With("key", "other")));
        Assert.IsType<SettledReason.Inapplicable>(Judge(edit.With("field", "title")));
        Assert.Null(Judge(Set(Field, ItemMap.Null), edit));
        Assert.Equal("x", _items.Notes().Text);
    }

    [Fact]
    public void A_replacement_gets_its_ids_from_the_write_so_that_old_edits_miss_it()
    {
        long first = 1 + (long)(BinaryPrimitives.ReadUInt64BigEndian(Author().Write.ToBytes()) >> 16);

        Assert.Null(Judge(Set(Field, "xyz")));

        Assert.Equal([new(first, 3)], _items.Notes().Runs);
        Assert.IsType<SettledReason.Inapplicable>(Judge(Payload(9, [], new TextRun(1, 1))));
    }

    [Fact]
    public void Writing_the_same_string_keeps_the_runs_and_removing_the_item_or_the_declaration_does_not()
    {
        Assert.Null(Judge(Payload(9, [new(3, "d")])));
        var (edited, runs) = (_items, _items.Notes().Runs);

        Assert.Null(Judge(GroupPayloads.Put(Key, Literal.Map.Of((Field, "abcd"), ("title", "Roof")))));
        Assert.Equal(runs, _items.Notes().Runs);
        Assert.Null(Judge(GroupPayloads.Delete(Key)));
        Assert.Empty(_items[Map]!.Hiddens);

        _items = edited.Judge(GroupPayloads.Rules(AsString), Author()).After;
        Assert.Null(Judge(Set(Field, "plain")));
        Assert.Empty(_items[Map]!.Hiddens);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_edit_applies_after_its_text_was_a_string_only_if_that_was_not_replaced(bool isReplaced)
    {
        Assert.Null(Judge(Payload(9, [new(3, "d")])));
        Amend(AsString);
        if (isReplaced) Assert.Null(Judge(Set(Field, "wxyz")));
        Amend(Rules);

        Judge(Payload(1, [], new TextRun(2, 1)));

        Assert.Equal(isReplaced ? "wxyz" : "acd", _items.Notes().Text);
    }

    [Theory, InlineData("abc", "ac"), InlineData("xyz", "xyz")]
    public void An_edit_behind_unsealed_rules_that_make_a_text_hits_only_the_string_that_it_has_seen(string meanwhile, string expected)
    {
        _items = With("abc", AsString);
        var seen = _items.Judge(GroupPayloads.Rules(Rules), Author()).After.Notes();
        Assert.Null(Judge(Set(Field, meanwhile)));
        Amend(Rules);

        Judge(Payload(1, [], new TextRun(seen.Runs[0].First + 1, 1)));

        Assert.Equal(expected, _items.Notes().Text);
    }

    [Fact]
    public void A_string_that_becomes_a_text_gets_its_ids_from_the_amendment_its_place_and_its_content()
    {
        byte[] hash = SHA256.HashData([.. Author().Write.ToBytes(), .. "Agenda/roof/notes/äbc"u8]);
        _items = With("äbc", AsString);

        Amend(Rules);

        Assert.Equal([new(1 + (long)(BinaryPrimitives.ReadUInt64BigEndian(hash) >> 16), 3)], _items.ThroughBase().Notes().Runs);
    }

    [Fact]
    public void New_ids_for_the_same_string_are_a_change_that_the_rules_see()
    {
        Literal.Map[][] tricks = [[Payload(9, [new(1, "a")], new TextRun(1, 1))], [Set(Field, "x"), Set(Field, "abc")]];

        var reasons = tricks.Select(trick => _items.Judge(Transact(trick), Author("eve")).Verdict.Reason);

        Assert.All(reasons, reason => Assert.Equal(new SettledReason.RuleFails(Map, Key, OnlyOthers), reason));
    }

    [Fact]
    public void A_text_has_a_bounded_length_and_many_edits_of_a_long_one_run_out_of_steps()
    {
        _items = With(new('a', SharedText.UnitsMax - 60));

        Assert.Equal(RuleJudge.TooManySteps, Assert.IsType<SettledReason.RuleFails>(Judge(Letters(49))).Reason);
        Assert.Null(Judge(Letters(48)));
        Assert.IsType<SettledReason.Inapplicable>(Judge(Payload(900_000, [new(0, new('b', 13))])));
        Assert.Null(Judge(Payload(900_000, [new(0, new('b', 12))])));

        static Literal.Map[] Letters(int count) => [.. Enumerable.Range(0, count).Select(i => Payload(500_000 + i, [new(0, "b")]))];
    }

    [Theory, InlineData("put"), InlineData("update")]
    public void A_whole_string_does_not_fit_a_text_beyond_its_bound(string action)
    {
        var tooLong = Judge(Set(Field, new string('b', SharedText.UnitsMax + 1)).With("action", action));

        Assert.Equal(RuleJudge.Misfit, Assert.IsType<SettledReason.RuleFails>(tooLong).Reason);
        Assert.Null(Judge(Set(Field, new string('b', SharedText.UnitsMax)).With("action", action)));
    }

    [Fact]
    public void The_operations_and_the_rules_share_their_steps()
    {
        _items = With(new('a', 120_000), Rules.Replace("author != 'eve' || !('notes' in changed)", "after.notes.size() > 0", StringComparison.Ordinal));

        var reason = Judge([.. Enumerable.Range(0, 53).Select(i => Payload(500_000 + i, [new(0, "b")]))]);

        Assert.StartsWith("the steps ran out in the rule", Assert.IsType<SettledReason.RuleFails>(reason).Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_text_forgets_its_oldest_deleted_runs_and_among_equals_the_earlier_ones()
    {
        _items = With(new('a', 9000));
        Assert.Null(Judge(Payload(1, [], new TextRun(8999, 1))));

        Assert.Null(Judge(Payload(1, [], [.. Enumerable.Range(0, SharedText.DeletedRunsMax + 1).Select(i => new TextRun(1 + (2 * i), 1))])));

        var text = _items.ThroughBase().Notes();
        Assert.Equal(SharedText.DeletedRunsMax, text.Runs.Count(run => !run.IsVisible));
        Assert.Equal([false, false, true], new long[] { 8999, 1, 3 }.Select(id => text.HasAny(new(id, 1))));
    }

    [Theory]
    [InlineData("[7,3,0]", 7)]
    [InlineData("[7,2,0]", 1)]
    [InlineData("[7,2,0,8,1,0]", 1)]
    [InlineData("[7,3]", 1)]
    [InlineData("[0,3,0]", 1)]
    [InlineData("[7,3,0,20,1,-1]", 1)]
    [InlineData("[999999999999999,3,0]", 1)]
    [InlineData("[7,4294967299,0]", 1)]
    [InlineData("\"x\"", 1)]
    public void Runs_that_are_malformed_or_do_not_fit_count_as_missing(string runs, long first)
    {
        var hidden = ItemMap.Empty.With(Key, Parse($$"""{"notes":{{runs}}}"""));

        var items = GroupItems.Of(_items.Rules, [(Map, _items[Map]!), ("Agenda/runs", hidden)]).ThroughBase();

        Assert.Equal([new(first, 3)], items.Notes().Runs);
    }

    [Theory]
    [InlineData("Agenda/runs", true)]
    [InlineData("Agenda/ruts", false)]
    [InlineData("Agendb/runs", false)]
    public void A_base_has_only_known_hidden_maps_of_its_own_maps(string name, bool isRead)
    {
        Assert.Null(Judge(Payload(9, [new(3, "d")])));
        byte[] text = BaseCodec.Write(new(_items, new()));

        Encoding.UTF8.GetBytes(name).CopyTo(text, text.AsSpan().IndexOf("Agenda/runs"u8));

        Assert.Equal(isRead, BaseCodec.TryRead(text) is not null);
    }

    [Fact]
    public void A_hidden_map_needs_format_2_and_an_item()
    {
        _items = With("abc", AsString);
        Assert.Equal(1, _items.Format);
        StoreRuns(new TextRun(7, 3));
        byte[] text = BaseCodec.Write(new(_items, new()));
        int itemCountAt = text.AsSpan().IndexOf("/runs"u8) + "/runs".Length;

        Assert.Equal(2, _items.Format);
        Assert.Null(BaseCodec.TryRead((byte[])[.. text[..itemCountAt], 0, 0, 0, 0]));
    }

    [Fact]
    public void An_edit_does_not_replace_a_value_that_is_no_string() =>
        Assert.IsType<SettledReason.Inapplicable>(Judge(Set(Field, 5), Payload(9, [new(0, "x")])));

    [Theory]
    [InlineData(SharedText.DeletedRunsMax, 1, 7), InlineData(SharedText.DeletedRunsMax + 1, 1, 1)]
    [InlineData(0, ItemMap.PropertiesMax, 7), InlineData(0, ItemMap.PropertiesMax + 1, 1)]
    public void Too_many_stored_deleted_runs_or_lists_count_as_missing(int deleted, int lists, long first)
    {
        StoreRuns(lists, [new(7, 3), .. Enumerable.Range(10, deleted).Select(i => new TextRun(2 * i, 1, Age: 1))]);

        Assert.Equal(first, _items.Notes().Runs[0].First);
    }

    [Fact]
    public void An_edit_at_the_bounds_of_ages_and_lists_gives_runs_that_a_base_keeps()
    {
        StoreRuns(new TextRun(7, 3), new TextRun(20, 1, TextRun.IdMax));
        Assert.Null(Judge(Payload(1, [], new TextRun(7, 1))));
        Assert.Equal(_items.Notes().Runs, _items.ThroughBase().Notes().Runs);

        StoreRuns(ItemMap.PropertiesMax, [new(7, 3)], field: "other");
        Assert.Null(Judge(Payload(9, [new(0, "x")])));
        Assert.Equal(_items.Notes().Runs, _items.ThroughBase().Notes().Runs);
    }

    private static string AsString => Rules.Replace("text?", "string?", StringComparison.Ordinal);

    private void Amend(string rules) => _items = _items.Judge(GroupPayloads.Rules(rules), Author()).After;

    private void StoreRuns(params TextRun[] runs) => StoreRuns(lists: 1, runs);

    // A hostile manager's base can have any lists.
    private void StoreRuns(int lists, TextRun[] runs, string field = Field)
    {
        var fields = Enumerable.Range(1, lists - 1).Select(number => $"field{number}").Append(field);
        var hidden = ItemMap.Empty.With(Key, Literal.Map.Of([.. fields.Select(name => (name, TextRun.ToList(runs)))]));
        _items = GroupItems.Of(_items.Rules, [(Map, _items[Map]!), ("Agenda/runs", hidden)]);
    }

    private SettledReason? Judge(params Literal.Map[] operations)
    {
        Assert.Null(GroupItems.CheckForm(Transact(operations)));
        (var verdict, _items) = _items.Judge(Transact(operations), Author());
        return verdict.Reason;
    }

    private static Literal.Map Parse(string json) => (Literal.Map)LiteralReader.ReadTrusted(Encoding.UTF8.GetBytes(json));
}
