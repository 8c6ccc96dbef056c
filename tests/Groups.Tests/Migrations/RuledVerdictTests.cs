using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using static Hhs.Groups.Tests.Migrations.RuledTown;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>Verdicts in the encrypted log of a space with rules. No write here passes the check of an honest app first.</summary>
public sealed class RuledVerdictTests
{
    private readonly RuledTown _town = new();

    private RuledDevice Olga => _town.Olga;

    private RuledDevice Ann => _town.Ann;

    private RuledDevice Eve => _town.Eve;

    [Fact]
    public void A_transaction_that_breaks_a_rule_changes_nothing_on_any_device()
    {
        Ann.Transact(Post("p", Ann));
        _town.Sync();
        (ContentHash Entry, string Reason)[] cheats =
        [
            (Eve.Transact(Update("Posts", "p", ("text", "mine"))), "Edit only your own text."),
            (Eve.Transact(Post("q", Ann)), "Post in your own name."),
            (Eve.Transact(Delete("Posts", "p"), Post("p", Eve)), "Edit only your own text."),
            (Eve.Transact(Put("Posts", "q", ("by", Eve.Me), ("By", Ann.Me), ("text", ""))), RuleJudge.Misfit),
            (Eve.Write(Payment(Ann, Eve, 10)), "Spend only your own time."),
            (Eve.Write(Payment(Eve, Ann, 121)), "Not enough time."),
            (Eve.Transact(Add(Eve.Me, 5)), "Time is only moved."),
            (Eve.Transact(Delete("Accounts", Eve.Me)), RuleJudge.NoRule),
            (Eve.Transact(Put("Secrets", "s")), "The rules have no such map."),
            (Eve.Transact(Update("Posts", "missing", ("text", ""))), nameof(SettledReason.Inapplicable)),
            (Eve.Transact(("Posts", GroupPayloads.Increment("p", Literal.Map.Of(("text", 1))))), nameof(SettledReason.Inapplicable)),
            (Eve.Write(GroupPayloads.Rules("""{ "maps": {} }""")), "Only an owner changes the rules."),
        ];
        _town.Sync();
        Assert.Equal(cheats.Select(cheat => cheat.Reason), cheats.Select(cheat => Olga.VerdictOf(cheat.Entry)));
        Assert.Equal(["p"], Olga.Space.MapAt("Posts", Olga.Version)!.Items.Select(item => item.Key));
        Assert.Equal(Literal.Map.Of(("by", Ann.Me), ("text", "hello")), Olga.Item("Posts", "p"));
        Assert.All(Olga.Space.MapAt("Accounts", Olga.Version)!.Items, account => Assert.Equal(120, account.Value["minutes"]));
    }

    [Fact]
    public void A_malformed_entry_is_ignored_and_later_entries_still_count()
    {
        var post = Transaction(Post("p", Eve));
        Literal.Map[] payloads =
        [
            Transaction(),
            post.With("author", Ann.Me),
            post.With("require", new Literal.Array(SpacePayloads.Condition("Posts", "atLeast", 1))),
            post.With("require", new Literal.Array([.. Enumerable.Repeat(SpacePayloads.Condition("Posts", "absent", "p/"), Limits.TransactionConditionsMax + 1)])),
            Transaction([.. Enumerable.Repeat(Post("p", Eve), Limits.TransactionOperationsMax + 1)]),
            Transaction(Post("", Eve)),
            Transaction(Post(new string('k', 128), Eve)),
            Transaction(Put(new string('m', 65), "p")),
            Transaction(Put("Posts", "p", [.. Enumerable.Range(0, 65).Select(i => ($"p{i}", (Literal)i))])),
            Transaction(("Posts", GroupPayloads.Delete("p").With("action", "put").With("value", "text"))),
            Transaction(("Accounts", GroupPayloads.Increment(Eve.Me, Literal.Map.Of(("minutes", 0.5))))),
            Transaction(Add(Eve.Me, 1_000_000_000_000_000)),
            SpacePayloads.Op("Posts", Post("p", Eve).Item2),
            SpacePayloads.Resolve(Eve.Outer.Id, isRetried: true),
            GroupPayloads.Rules("not JSON"),
            Create("again", RuledTown.Rules),
            Appointment("no key id"),
        ];
        ContentHash[] entries = [.. payloads.Select(payload => Eve.Write(payload))];
        var last = Eve.Transact(Post(new string('k', 127), Eve));
        _town.Sync();
        Assert.All(entries, entry => Assert.Equal("ignored", Olga.VerdictOf(entry)));
        Assert.Equal("live", Olga.VerdictOf(last));
    }

    [Fact]
    public void Only_its_author_may_retry_a_transaction_and_the_retry_is_judged_again_and_counts_once()
    {
        var tooMuch = Ann.Write(Payment(Ann, Eve, 150));
        var early = Ann.Write(SpacePayloads.Resolve(tooMuch, isRetried: true));
        Olga.Write(Payment(Olga, Ann, 120));
        _town.Sync();
        Olga.Seal();
        _town.Sync();
        var stolen = Eve.Write(SpacePayloads.Resolve(tooMuch, isRetried: true));
        var hidden = Eve.Write(SpacePayloads.Resolve(tooMuch, isRetried: false));
        _town.Sync();
        Assert.All([stolen, hidden], entry => Assert.Equal("Only its author may retry or dismiss a transaction.", Olga.VerdictOf(entry)));

        var (retry, again) = (Ann.Write(SpacePayloads.Resolve(tooMuch, isRetried: true)), Ann.Write(SpacePayloads.Resolve(tooMuch, isRetried: true)));
        _town.Sync();
        Assert.Equal(["live", nameof(SettledReason.Resolved)], [Olga.VerdictOf(retry), Olga.VerdictOf(again)]);
        Assert.Equal("Not enough time.", Olga.VerdictOf(early));
        Assert.Equal(90, Olga.Item("Accounts", Ann.Me)!["minutes"]);
    }

    [Fact]
    public void A_second_device_writes_as_the_same_person()
    {
        var laptop = _town.Device("ann", "ann's laptop");
        Ann.Transact(Post("p", Ann));
        Ann.Decide(new AccessChange.AddDevice(laptop.Card));
        _town.Sync();
        Assert.Equal("live", laptop.VerdictOf(laptop.Transact(Update("Posts", "p", ("text", "edited")))));
        Assert.Equal(Ann.Me, laptop.Space.OwnPerson);
    }

    [Fact]
    public void The_rules_see_the_invitations_by_which_the_author_joined()
    {
        var link = Secret("link");
        var town = new RuledTown(rules: $$"""{ "maps": { "Pages": { "fields": {}, "add": { "Editors only.": "links == ['{{link.Id}}']" } } } }""");
        var guest = town.Device("gus", "gus's phone");
        town.Olga.Open(link);
        town.Sync();
        guest.Join(link);
        town.Sync();
        var (byGuest, byAnn) = (guest.Transact(Put("Pages", "a")), town.Ann.Transact(Put("Pages", "b")));
        town.Sync();
        Assert.Equal(["live", "Editors only."], [town.Max.VerdictOf(byGuest), town.Max.VerdictOf(byAnn)]);
    }

    [Fact]
    public void A_device_that_joined_as_two_persons_writes_as_neither_in_any_order_of_arrival()
    {
        var link = Secret("link");
        var (one, other) = (_town.Device("gus", "twin"), _town.Device("hal", "twin"));
        Olga.Open(link);
        _town.Sync();
        one.Join(link);
        other.Join(link);
        Ann.Hear(one);
        _town.Max.Hear(other);
        Ann.DistributeKeys();
        _town.Max.DistributeKeys();
        one.Hear(Ann);
        other.Hear(_town.Max);
        ContentHash[] posts = [one.Transact(Post("g", one)), other.Transact(Post("h", other)), one.Transact(Post("stolen", other))];
        Ann.Hear(one, other);
        _town.Max.Hear(other, one);
        _town.Sync();
        Assert.Equal(["live", "live", "Post in your own name."], posts.Select(Olga.VerdictOf));
        var refused = Assert.Throws<InvalidOperationException>(() => one.Transact(Post("later", one)));
        Assert.Contains("the author may not write", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_amendment_judges_later_entries_and_a_map_that_it_leaves_out_can_only_be_read()
    {
        const string Next = """{ "maps": { "Notes": { "fields": {}, "add": {} } } }""";
        Ann.Transact(Post("p", Ann));
        _town.Sync();
        Olga.Write(GroupPayloads.Rules(Next));
        _town.Sync();
        Assert.Equal(Next, Ann.Space.RulesAt(Ann.Version).Text);
        Assert.Equal("live", Ann.VerdictOf(Ann.Transact(Put("Notes", "n"))));
        Assert.Equal("The rules have no such map.", Ann.VerdictOf(Ann.Transact(Delete("Posts", "p"))));
        Assert.NotNull(Ann.Item("Posts", "p"));
        Assert.Equal(RuleJudge.NoRule, Olga.VerdictOf(Olga.Write(GroupPayloads.Rules(RuledTown.Rules))));
    }

    [Fact]
    public void The_changed_keys_include_the_items_of_a_rollback()
    {
        Ann.Transact(Post("kept", Ann));
        _town.Sync();
        Eve.Transact(Post("late", Eve));
        Ann.Hear(Eve);
        var before = Ann.Version;
        _town.Max.Decide(new AccessChange.Takes(Eve.Me, Right.Read));
        _town.Sync();
        Assert.Equal(["late"], Ann.Space.ChangedKeys("Posts", before, Ann.Version));
        Assert.Empty(Ann.Space.ChangedKeys("Accounts", before, Ann.Version));
        Assert.Null(Ann.Item("Posts", "late"));
    }

    [Theory]
    [InlineData(3, "live"), InlineData(4, "4 retries of this transaction have failed. Write a new one.")]
    public void After_four_failed_retries_by_its_author_a_transaction_can_only_be_dismissed(int failures, string verdict)
    {
        var payment = Eve.Write(Payment(Eve, Ann, 130));
        for (int i = 0; i < failures; i++)
            Assert.Equal("Not enough time.", Eve.VerdictOf(Eve.Write(SpacePayloads.Resolve(payment, isRetried: true))));
        Ann.Hear(Eve);
        Ann.Write(SpacePayloads.Resolve(payment, isRetried: true));   // Another person's retry does not count.
        Ann.Write(Payment(Ann, Eve, 10));
        Eve.Hear(Ann);

        Assert.Equal(verdict, Eve.VerdictOf(Eve.Write(SpacePayloads.Resolve(payment, isRetried: true))));
        var dismissal = Eve.Write(SpacePayloads.Resolve(payment, isRetried: false));
        Assert.Equal(verdict == "live" ? nameof(SettledReason.Resolved) : "live", Eve.VerdictOf(dismissal));
    }

    [Fact]
    public void Any_new_write_is_foreseen_as_refused_and_the_reason_names_the_upgrade()
    {
        var reason = Assert.IsType<SettledReason.RuleFails>(Ann.Space.Space.Foresee(Payment(Ann, Eve, 10), Ann.Version));
        Assert.Contains("Groups.UpgradeAsync", reason.Reason, StringComparison.Ordinal);
    }
}
