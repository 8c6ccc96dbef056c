using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Groups.Tests.Items;

/// <summary>The field <c>was</c>: its form, its verdicts, format 1, and the values that it quotes.</summary>
public sealed class ConflictTests
{
    [Fact]
    public void The_vectors_of_was_and_order_give_their_verdicts_and_lists()
    {
        var vectors = ReadVectors();
        var rules = RuleBook.TryRead($"{vectors["rules"]}", out _)!;
        var start = ((Literal.Map)vectors["start"]!).Entries.ToArray().Aggregate(ItemMap.Empty, (all, item) => all.With(item.Key, (Literal.Map)item.Value));

        Assert.All(MapsIn(vectors["cases"]), vector => Assert.Equal(vector.Without("operations"), OutcomeOf(MapsIn(vector["operations"]))));

        Literal.Map OutcomeOf(Literal.Map[] operations)
        {
            var transaction = Shop.Transact("Agenda", operations);
            if (GroupItems.CheckForm(transaction) is not null) return Literal.Map.Of(("result", "malformed"));
            var (verdict, after) = GroupItems.Of(rules, [("Agenda", start)]).Judge(transaction, Shop.Bob with { Now = 0 });
            var list = ItemOrders.Sort(after["Agenda"]!, rules.Maps["Agenda"]).Select(item => new Literal.Array(item.Key, item.Value));
            var outcome = Literal.Map.Of(("result", NameOf(verdict.Reason)), ("format", GroupTransactions.FormatOf(transaction)));
            return verdict.IsLive ? outcome.With("items", new Literal.Array([.. list])) : outcome;
        }
    }

    [Fact]
    public void The_vectors_of_was_in_new_rules_give_their_verdicts()
    {
        var vectors = (Literal.Map)ReadVectors()["amendments"]!;
        var items = GroupItems.Empty(RuleBook.TryRead(vectors.Text("present")!, out _)!);

        Assert.All(MapsIn(vectors["cases"]), vector => Assert.Equal(vector.Text("result"), ResultOf((Literal.Map)vector["write"]!)));

        string ResultOf(Literal.Map write) => GroupItems.CheckForm(write) is null ? NameOf(items.Judge(write, Shop.Ann).Verdict.Reason) : "malformed";
    }

    [Fact]
    public void Format_1_skips_a_write_with_new_syntax()
    {
        var network = TestNetwork.Started(format: 1);
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        var plain = PlainWrite.Create(ann.Secret, ann.Replica.Id, 1, JsonText.Write(SpacePayloads.Transact([], [("Seats", Claim(ann))], isReviewed: true)));
        var encrypted = TransactionCipher.Encrypt(plain, ann.Replica.PresentChapter, ann.Replica.PresentChapter, ann.Replica.PresentKey!);
        var entry = GroupEntry.Sign(ann.Replica.Id, encrypted, ann.Secret.Signing);

        Assert.Null(bob.Replica.Parts.Logs.TryAddPending(entry, null));
        bob.Advance();
        Assert.Empty(bob.Pending);
        Assert.Null(network.Relay.Replica.Parts.Logs.TryAddPending(entry, null));
        network.Relay.Advance();
        network.Settle();

        Assert.Equal(1, bob.Replica.Parts.Logs.Chapters.Of(bob.Roster.Present).Transactions);
        Assert.All([ann, bob], device => Assert.Empty(device.Verdicts));
    }

    [Fact]
    public void An_unsent_write_with_new_syntax_goes_to_the_review_if_the_raise_is_undone()
    {
        var network = TestNetwork.Started(format: 1);
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        network.Disconnect(ann);
        TestNetwork.RequireDone(bob.Do(actions => actions.RaiseFormat(ann.Person!.Phrase.Signing)));
        network.Disconnect(bob);
        var write = bob.Write([], Claim(bob));
        Assert.Empty(bob.Review);

        TestNetwork.RequireDone(ann.TakeOver(network.Relay));
        network.Sync(network.Relay, ann);
        network.Sync(network.Relay, bob);

        Assert.Equal(Outbox.RaiseUndone, bob.Review[write]);
    }

    [Theory]
    [InlineData(true, 1), InlineData(false, 1), InlineData(true, 2), InlineData(false, 2)]
    public void An_erasure_leaves_no_quote_in_a_review_and_a_late_write_brings_none_back(bool isLate, int format)
    {
        var network = TestNetwork.Started(format: format);
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        ann.Take("a", note: "secret");
        network.Settle();
        network.Disconnect(bob);
        var update = GroupPayloads.Update("a", Literal.Map.Of(("note", "mine")));
        var write = format == 1
            ? bob.Write([SpacePayloads.Condition("Seats", "equals", Literal.Map.Of(("a/note", "secret")))], update)
            : bob.Write([], update.With("was", Literal.Map.Of(("note", "secret"))));
        ann.Free("a");
        if (isLate) network.Settle();
        else network.Sync(network.Relay, bob);

        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);
        bob.Restart();

        Assert.Equal(!isLate, ann.Verdicts.ContainsKey(write));
        Assert.Equal<ContentHash>([write], bob.Review.Keys);
        var stored = Assert.Single(bob.Replica.Parts.Logs.Diary.All(Note.ReviewItem)).Value;
        Assert.Equal((true, false), (stored.Span.IndexOf("mine"u8) >= 0, stored.Span.IndexOf("secret"u8) >= 0));
    }

    [Theory]
    [InlineData("secret", false), InlineData("", true)]
    public void After_an_erasure_a_late_write_is_sent_only_if_the_item_has_the_value_that_it_quotes(string quote, bool isSent)
    {
        var network = TestNetwork.Started();
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        ann.Take("a", note: "secret");
        network.Settle();
        network.Disconnect(bob);
        var write = bob.Write([], GroupPayloads.Update("a", Literal.Map.Of(("note", ""))).With("was", Literal.Map.Of(("note", quote))));
        ann.Free("a");
        ann.Take("a", note: "");
        network.Settle();

        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);

        Assert.Equal((isSent, !isSent), (ann.Verdicts.ContainsKey(write), bob.Review.ContainsKey(write)));
        Assert.DoesNotContain(ann.Replica.Parts.Reader.History(), each => each.Write.Plain.Json.Span.IndexOf("secret"u8) >= 0);
    }

    [Fact]
    public void After_an_erasure_a_late_write_is_not_sent_if_an_alternative_of_its_condition_quotes_an_erased_value()
    {
        var network = TestNetwork.Started();
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        ann.Take("a", note: "secret");
        network.Settle();
        network.Disconnect(bob);
        var either = Parse("""{"anyOf":[{"member":"Seats","equals":{"a/note":"secret"}},{"member":"Seats","equals":{"a/note":""}}]}""");
        var write = bob.Write([either], GroupPayloads.Update("a", Literal.Map.Of(("note", ""))));
        ann.Free("a");
        ann.Take("a", note: "");
        network.Settle();

        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);

        Assert.DoesNotContain(ann.Replica.Parts.Reader.History(), each => each.Write.Plain.Json.Span.IndexOf("secret"u8) >= 0);
        Assert.Equal<ContentHash>([write], bob.Review.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void No_quote_outlasts_an_erasure_that_was_interrupted_or_that_leaves_the_outcome_of_its_write_unknown(bool isInterrupted)
    {
        var network = TestNetwork.Started();
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        ann.Take("a", note: "secret");
        network.Settle();
        network.Disconnect(bob);
        var write = bob.Write([], GroupPayloads.Update("a", Literal.Map.Of(("note", ""))).With("was", Literal.Map.Of(("note", "secret"))));
        var backup = bob.Store.Copy();
        if (!isInterrupted) network.Sync(network.Relay, bob);
        bob.Restart(backup);
        ann.Free("a");
        network.Settle();

        var call = ann.Actions.Forget();
        ann.Advance();
        while (network.Relay.Roster.Chapters.Count == 1) Assert.True(network.DeliverOne());
        network.Disconnect(ann);
        if (isInterrupted) network.Sync(network.Relay, bob);
        network.Sync(network.Relay, ann);
        network.Sync(network.Relay, bob);

        TestNetwork.RequireDone(call);
        Assert.Empty(ann.Replica.History());
        Assert.Equal<ContentHash>([write], bob.Review.Keys);
        Assert.Equal(-1, Assert.Single(bob.Replica.Parts.Logs.Diary.All(Note.ReviewItem)).Value.Span.IndexOf("secret"u8));
    }

    [Fact]
    public void No_quote_outlasts_an_interrupted_erasure_that_begins_in_the_empty_chapter_after_a_removal()
    {
        var network = TestNetwork.Started();
        var (ann, bob, cat) = (network.Ann, network.Join("bob1"), network.Join("cat1"));
        ann.Take("a", note: "secret");
        network.Settle();
        network.Disconnect(bob);
        var write = bob.Write([], GroupPayloads.Update("a", Literal.Map.Of(("note", ""))).With("was", Literal.Map.Of(("note", "secret"))));
        ann.Free("a");
        network.Settle();
        TestNetwork.RequireDone(ann.Remove(cat));

        var call = ann.Actions.Forget();
        ann.Advance();
        network.Disconnect(ann);
        network.Sync(network.Relay, bob);
        network.Sync(network.Relay, ann);

        TestNetwork.RequireDone(call);
        Assert.Empty(ann.Replica.History());
        Assert.Equal<ContentHash>([write], bob.Review.Keys);
    }

    [Fact]
    public void A_write_from_before_an_upgrade_is_not_sent_if_it_quotes_an_erased_value()
    {
        var network = TestNetwork.Started(format: 1);
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        ann.Take("a", note: "secret");
        ann.Free("a");
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));

        var condition = SpacePayloads.Condition("Seats", "equals", Literal.Map.Of(("a/note", "secret")));
        bob.Replica.Parts.Outbox.AddWithNumber(SpacePayloads.Transact([condition], [("Seats", GroupPayloads.Delete("a"))], isReviewed: true), number: 1);
        bob.Advance();
        network.Settle();

        Assert.Empty(ann.Replica.History());
        Assert.Single(bob.Review);
    }

    private static Literal.Map ReadVectors() => Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Vectors", "group-operations.json")));

    private static Literal.Map[] MapsIn(Literal? list) => [.. ((Literal.Array)list!).Items.ToArray().Cast<Literal.Map>()];

    private static string NameOf(SettledReason? reason) => reason switch
    {
        null => "live",
        SettledReason.RuleFails { Reason: ItemConflicts.Reason } => "conflict",
        SettledReason.RuleFails rule when rule.Reason.Contains("changed the rules meanwhile", StringComparison.Ordinal) => "conflict",
        SettledReason.RuleFails { Reason: RuleJudge.Misfit } => "misfit",
        SettledReason.RuleFails => "rule",
        _ => "inapplicable",
    };

    private static Literal.Map Claim(TestNode device) =>
        GroupPayloads.Put("a", Literal.Map.Of(("by", $"{device.Person!.Id}"), ("note", ""))).With("was", Literal.Map.Empty);

    private static Literal.Map Parse(string json) => (Literal.Map)LiteralReader.ReadTrusted(System.Text.Encoding.UTF8.GetBytes(json));
}
