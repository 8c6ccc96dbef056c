using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>The entries of the review for all that a takeover has undone. Ann is away, and then takes over on a new relay.</summary>
public sealed class UndoneTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob, _cy, _next;

    public UndoneTests() => (_bob, _cy, _next) = (_network.Join("bob1"), _network.Join("cy1"), _network.AddRelay("next relay"));

    private TestNode Ann => _network.Ann;

    [Fact]
    public void Each_device_lists_the_undone_items_of_all_authors_and_sends_none_again()
    {
        Sealed(() => _bob.Take("kept"), () => _bob.Take("freed"));
        WhileAnnIsAway(() => _bob.Take("b"), () => _bob.Free("freed"), () => _cy.Take("c"));
        _network.Sync(_next, _bob, _cy);

        Assert.All([_bob, _cy], device => Assert.Equal(["b", "c", "freed"], device.UndoneSeats.Keys.Order()));
        Assert.Equal(($"{_bob.Person!.Id}", null), (_cy.UndoneSeats["b"], _cy.UndoneSeats["freed"]));
        Assert.All([Ann, _bob, _cy], device => Assert.Equal(["freed", "kept"], device.Seats.Keys));
        Assert.Empty(Ann.Undone);
    }

    [Fact]
    public void An_item_that_one_member_puts_back_leaves_the_others_reviews()
    {
        WhileAnnIsAway(() => _bob.Take("b"));
        _network.Sync(_next, _bob, _cy);
        _bob.PutBack();

        Assert.Equal(["b"], Ann.FinalSeats.Keys);
        Assert.Empty(_cy.Undone);
        _cy.Restart();
        Assert.Empty(_cy.Undone);
    }

    [Fact]
    public void A_write_that_puts_an_item_back_requires_the_version_that_the_review_has_shown()
    {
        Sealed(() => _bob.Take("b", "first"));
        WhileAnnIsAway(() => _bob.Free("b"));
        _network.Sync(_next, _bob);
        var (shown, (stale, _)) = Assert.Single(_bob.Undone);
        Sealed(() => _bob.Free("b"), () => _bob.Take("other"));
        Assert.Empty(_bob.Undone);

        Sealed(() => _bob.Take("b", "second"), () => _bob.Replica.Add(stale));
        Assert.Equal("second", Ann.Final!["Seats"]!["b"]!.Text("note"));
        Assert.DoesNotContain(shown, _bob.Undone.Keys);
    }

    [Fact]
    public void An_entry_gets_a_new_id_when_its_item_changes()
    {
        WhileAnnIsAway(() => _bob.Take("b"));
        _network.Sync(_next, _bob);
        var shown = Assert.Single(_bob.Undone).Key;
        Sealed(() => Ann.Take("b"));

        Assert.NotEqual(shown, Assert.Single(_bob.Undone).Key);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_item_is_listed_although_the_device_restarts_after_each_message(bool hasForgotten)
    {
        WhileAnnIsAway(() => _bob.Take("b"), () => _bob.Do(actions => actions.AddCard(_bob.Person!.CardOf(TestPerson.SecretOf("bob2")))));
        if (hasForgotten) TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        for (int messages = 1; messages < 40; messages++)
        {
            _network.Connect(_bob, _next);
            for (int left = messages; left > 0 && _network.DeliverOne();) left--;
            _bob.Restart();
        }

        Assert.Equal(["b"], _bob.UndoneSeats.Keys);
        Assert.Empty(_bob.Seats);
        Assert.Empty(_bob.Replica.Parts.Logs.Diary.All(Note.LeftState));
    }

    [Fact]
    public void A_dismissed_entry_stays_away_after_a_restart_and_another_takeover()
    {
        WhileAnnIsAway(() => _bob.Take("b"));
        _network.Sync(_next, _bob);
        _bob.Replica.Dismiss(Assert.Single(_bob.Undone).Key);
        _bob.Advance();
        _bob.Restart();
        Sealed(() => Ann.Take("b"));
        Ann.TakeOver(Ann);
        _network.Sync(Ann, _bob);

        Assert.Equal(["b"], _bob.FinalSeats.Keys);
        Assert.Empty(_bob.Undone);
    }

    [Fact]
    public void A_device_that_was_only_behind_lists_nothing_when_it_skips_to_a_base()
    {
        Sealed(() => _bob.Take("b"));
        _network.Disconnect(_cy);
        Sealed(() => _bob.Free("b"));
        Ann.TakeOver(_network.Relay);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(_network.Relay, _cy);

        Assert.Empty(_cy.FinalSeats);
        Assert.Empty(_cy.Undone);
    }

    [Fact]
    public void A_write_that_its_device_has_not_seen_final_is_sent_again_which_ends_its_entries()
    {
        _network.Disconnect(Ann);
        _bob.Take("b");
        while (!_cy.FinalSeats.ContainsKey("b") && _network.Relay.Replica.Parts.Logs.Chapters.Of(Ann.Roster.Present).Transactions == 0) _network.DeliverOne();
        _network.Disconnect(_bob);
        _network.Settle();
        Assert.Equal(["b"], _cy.FinalSeats.Keys);
        TakeOver();
        _network.Sync(_next, _cy);
        Assert.Single(_cy.Undone);
        _network.Sync(_next, _bob);

        Assert.Equal(["b"], _cy.FinalSeats.Keys);
        Assert.Empty(_cy.Undone);
    }

    [Fact]
    public void A_device_that_has_dropped_the_undone_writes_lists_each_item_that_differs_and_the_erasure()
    {
        var ola = _network.Join("ola1", Right.Own);
        Sealed(() => _bob.Take("kept"), () => _bob.Take("erased"));
        WhileAnnIsAway(() => _bob.Take("b"), () => _bob.Free("erased"), () => ola.Do(actions => actions.Forget()), () => _network.Remove(ola));
        _network.Sync(_next, _cy);

        Assert.Equal([("b", $"{_bob.Person!.Id}"), ("erased", null)], _cy.UndoneSeats.Select(seat => (seat.Key, seat.Value)).Order());
        Assert.Single(_cy.Undone.Values, entry => entry.Reason.Contains("an erasure", StringComparison.Ordinal));
    }

    [Fact]
    public void Undone_rules_and_rights_are_listed_until_the_line_has_them()
    {
        var ola = _network.Join("ola1", Right.Own);
        string rules = TestNode.Rules.Replace("Take a seat", "Sit down", StringComparison.Ordinal);
        WhileAnnIsAway(() => ola.Replica.Add(GroupPayloads.Rules(rules)), () => ola.Do(actions => actions.Give(_bob.Person!.Id, Right.Manage, [])));
        _network.Sync(_next, ola, _bob);
        string[] undone = [$"the right of {_bob.Person!.Id} to manage.", "these rules."];
        Assert.Equal(undone.Select(what => $"{EntryJudge.WentBack} {what}"), _bob.Undone.Values.Select(entry => entry.Reason));

        ola.PutBack();
        ola.Do(actions => actions.Give(_bob.Person.Id, Right.Manage, []));
        Assert.Equal(rules, Ann.Final!.Rules.Text);
        Assert.Empty(_bob.Undone);
    }

    [Fact]
    public void A_counter_that_both_branches_have_raised_equally_is_listed()
    {
        Sealed(() => Ann.Replica.Add(GroupPayloads.Rules(OpenRules)), () => _bob.Write([], GroupPayloads.Put("n", Count(0))));
        WhileAnnIsAway(() => _bob.Write([], GroupPayloads.Increment("n", Count(1))));
        Sealed(() => Ann.Write([], GroupPayloads.Increment("n", Count(1))));
        _network.Sync(_next, _bob);
        _bob.Restart();

        Assert.Equal(["n"], _bob.UndoneSeats.Keys);
    }

    [Fact]
    public void A_full_list_has_the_own_items_and_counts_the_others()
    {
        var seats = Enumerable.Range(0, UndoneList.EntriesMax).Select(i => ("Seats", GroupPayloads.Put($"c{i}", Literal.Map.Of(("by", $"{_cy.Person!.Id}"), ("note", "")))));
        WhileAnnIsAway(() => _bob.Take("b"), () => seats.Chunk(1_024).ToList().ForEach(part => _cy.Replica.Add(SpacePayloads.Transact([], part, true))));
        _network.Sync(_next, _bob);

        Assert.Equal(UndoneList.EntriesMax, _bob.UndoneSeats.Count);
        Assert.Contains("b", _bob.UndoneSeats.Keys);
        Assert.EndsWith("did not fit into this review: 1.", _bob.Undone.Values.Last().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_verdict_on_an_undone_write_says_that_it_does_not_count()
    {
        Model.Hashing.ContentHash write = default;
        WhileAnnIsAway(() => write = _bob.Take("b"));
        _network.Sync(_next, _bob);

        Assert.False(_bob.Verdicts[write].IsLive);
        Assert.False(_bob.Replica.Parts.Dropper.Verdicts.Find(write)!.Value.Counts);
    }

    [Fact]
    public void A_call_to_forget_fails_if_the_deletion_before_it_is_undone()
    {
        var ola = _network.Join("ola1", Right.Own);
        Sealed(() => ola.Take("secret"));
        WhileAnnIsAway(() => ola.Free("secret"));
        var forgetting = ola.Do(actions => actions.Forget());
        _network.Sync(_next, ola);

        Assert.Equal(ForgetRequest.WentBack, forgetting.Error);
    }

    [Fact]
    public void Stored_notes_of_a_takeover_without_the_left_state_put_the_own_writes_into_the_review()
    {
        Model.Hashing.ContentHash write = default;
        WhileAnnIsAway(() => write = _bob.Take("b"));
        _network.Sync(_next, _bob);
        _bob.Replica.Dismiss(Assert.Single(_bob.Undone).Key);
        var diary = _bob.Replica.Parts.Logs.Diary;
        diary.Remove(Note.Refused, write);
        diary.Put(Note.TakenOver, default, default);
        diary.Put(Note.UndoneWrite, default, new FieldWriter().Long(1).ToArray());
        _bob.Replica.Parts.Logs.Flush();
        _bob.Restart();
        _network.Sync(_next, _bob);

        Assert.Equal(2, _bob.Undone.Count);
        Assert.Contains(write, _bob.Undone.Keys);
    }

    [Fact]
    public void The_erasure_of_an_items_history_is_listed_although_the_item_is_equal()
    {
        var ola = _network.Join("ola1", Right.Own);
        string rules = TestNode.Rules.Replace("\"fields\"", "\"history\": true, \"fields\"", StringComparison.Ordinal);
        Sealed(() => Ann.Replica.Add(GroupPayloads.Rules(rules)), () => _bob.Take("b", "a secret"), () => _bob.Free("b"));
        WhileAnnIsAway(() => ola.Write([], GroupPayloads.EraseHistory("b")));
        _network.Sync(_next, ola);

        Assert.Equal(2, KeptHistory.Of(ola.Final!["Seats"]!, "b").NewestFirst.Count());
        Assert.Contains("the erasure of the history of Seats 'b'", Assert.Single(ola.Undone).Value.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_erasures_of_histories_are_listed_although_the_device_has_dropped_their_blocks()
    {
        var ola = _network.Join("ola1", Right.Own);
        string rules = TestNode.Rules.Replace("\"fields\"", "\"history\": true, \"fields\"", StringComparison.Ordinal);
        Sealed(() => Ann.Replica.Add(GroupPayloads.Rules(rules)), () => _bob.Take("gone"), () => _bob.Free("gone"));
        Sealed(() => _bob.Take("kept"), () => _bob.Take("other"));
        WhileAnnIsAway(() => EraseHistory("gone"), () => EraseHistory("kept"), () => ola.Do(actions => actions.Forget()), () => _network.Remove(ola));
        _network.Wait(TimeSpan.FromMinutes(1));
        Sealed(() => Ann.Take("later"), () => Ann.Free("later"));
        _network.Sync(_next, _cy);

        var notices = _cy.Undone.Values.Where(entry => entry.Reason.Contains("of the history of", StringComparison.Ordinal));
        Assert.Equal(["gone", "kept"], notices.Select(entry => entry.Reason.Split('\'')[1]));

        void EraseHistory(string seat) => ola.Write([], GroupPayloads.EraseHistory(seat));
    }

    [Fact]
    public void A_writers_refused_erasure_of_a_history_asks_no_owner_to_erase_it_again()
    {
        WhileAnnIsAway(() => _bob.Write([], GroupPayloads.EraseHistory("evidence")), () => _bob.Take("b"));
        _network.Sync(_next, _cy);

        Assert.Equal(["b"], _cy.UndoneSeats.Keys);
        Assert.Single(_cy.Undone);
    }

    [Fact]
    public void Writes_that_were_refused_or_changed_nothing_list_nothing()
    {
        Sealed(() => Ann.Take("a"), () => Ann.Take("other"));
        WhileAnnIsAway(
            () => _bob.Write([], GroupPayloads.Increment("a", Count(1))),
            () => _bob.Write([], GroupPayloads.Increment("other", Literal.Map.Empty)),
            () => _bob.Replica.Add(GroupPayloads.Rules(OpenRules)),
            () => _cy.Take("c"));
        Sealed(() => Ann.Replica.Add(GroupPayloads.Rules(TestNode.Rules + " ")));
        _network.Sync(_next, _cy);

        Assert.Equal(["c"], _cy.UndoneSeats.Keys);
        Assert.Single(_cy.Undone);
    }

    private void Sealed(params Action[] steps)
    {
        foreach (var step in steps)
        {
            step();
            foreach (var node in _network.Nodes) node.Advance();
            _network.Settle();
        }
    }

    private void WhileAnnIsAway(params Action[] steps)
    {
        _network.Disconnect(Ann);
        Sealed(steps);
        TakeOver();
    }

    private void TakeOver()
    {
        _network.Remove(_network.Relay);
        TestNetwork.RequireDone(Ann.TakeOver(_next));
        _network.Sync(_next, Ann);
    }

    private static Literal.Map Count(int count) => Literal.Map.Of(("count", count));

    private const string OpenRules = """
        { "amend": { "Anybody.": "true" }, "maps": { "Seats": { "add": { "Anybody.": "true" }, "edit": { "Anybody.": "true" },
          "fields": { "count": "int" } } } }
        """;
}
