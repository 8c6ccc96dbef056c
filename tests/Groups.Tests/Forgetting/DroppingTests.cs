using Hhs.Model;

namespace Hhs.Groups.Tests.Forgetting;

public sealed class DroppingTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void All_nodes_drop_the_chapters_behind_a_base_after_thirty_days()
    {
        var bob = _network.Join("bob1");
        bob.Take("b");
        EndAndWriteBase();
        UseFor(days: 29);
        Assert.All([Ann, bob, Relay], node => Assert.Equal(0, OldestChapterOf(node)));

        UseFor(days: 2);
        Assert.All([Ann, bob, Relay], node => Assert.Equal(1, OldestChapterOf(node)));
        bob.Restart();
        Assert.Equal(["b"], bob.FinalSeats.Keys);
        Assert.Empty(bob.Replica.History());
        Assert.Equal(["b"], _network.Join("cat1").FinalSeats.Keys);
    }

    [Theory]
    [InlineData(3_650)]
    [InlineData(-3_650)]
    public void A_wrong_clock_makes_no_node_drop_early(int days)
    {
        Ann.Take("a");
        EndAndWriteBase();
        foreach (var error in new[] { TimeSpan.FromDays(days), TimeSpan.Zero, TimeSpan.FromDays(days), TimeSpan.Zero })
        {
            Ann.ClockError = Relay.ClockError = error;
            UseFor(days: 1);
        }
        Assert.All([Ann, Relay], node => Assert.Equal(0, OldestChapterOf(node)));
    }

    [Fact]
    public void The_days_of_a_base_are_counted_across_restarts()
    {
        Ann.Take("a");
        EndAndWriteBase();
        for (int day = 0; day < 31; day++)
        {
            _network.Skip(TimeSpan.FromDays(1));
            Relay.Restart();
        }
        Assert.Equal(1, OldestChapterOf(Relay));
    }

    [Fact]
    public void A_full_relay_drops_as_soon_as_a_manager_has_written_a_base_by_herself()
    {
        var bob = _network.Join("bob1");
        bob.Take("b");
        _network.Settle();
        Relay.IsFull = true;
        Relay.Advance();
        _network.Settle();

        Assert.Equal((1, 0), (OldestChapterOf(Relay), OldestChapterOf(bob)));
        _network.Wait(TimeSpan.FromHours(1));
        Assert.Equal(2, Relay.Roster.Bases.Count);
    }

    [Fact]
    public void A_device_that_was_away_for_a_year_loads_the_base_and_sends_its_writes()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        var (free, taken) = (bob.Take("b"), bob.Take("0"));
        for (int month = 0; month < 12; month++)
        {
            Ann.Take($"{month}");
            UseFor(days: 31);
        }
        Assert.InRange(OldestChapterOf(Relay), 9, 12);

        _network.Sync(Relay, bob);
        Assert.True(bob.Verdicts[free].IsLive);
        Assert.Equal([taken], bob.Review.Keys);
        Assert.Equal(Ann.FinalSeats, bob.FinalSeats);
        Assert.Empty(bob.Warnings);
    }

    [Fact]
    public void A_witness_of_a_false_base_keeps_its_own_state_when_it_drops()
    {
        var (mia, bob) = (_network.Join("mia1", Right.Manage), _network.Join("bob1"));
        bob.Take("b");
        Ann.Do(actions => actions.EndChapter());
        _network.Disconnect(Ann);
        WriteFalseBase(mia);
        UseFor(days: 31);

        Assert.Equal(1, OldestChapterOf(bob));
        bob.Restart();
        Assert.Equal(["b"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_newcomer_who_has_loaded_a_false_base_can_load_the_true_one()
    {
        var (mia, link) = (_network.Join("mia1", Right.Manage), _network.Invite(Ann));
        Ann.Take("a");
        Ann.Do(actions => actions.EndChapter());
        _network.Disconnect(Ann);
        WriteFalseBase(mia);
        var cat = _network.AddDevice("cat1");
        cat.Actions.Join(link, cat.Cards);
        _network.Sync(Relay, cat);
        cat.Take("c");
        Assert.NotNull(cat.Do(actions => actions.LoadNewestBase()).Error);

        _network.Sync(Relay, Ann);
        Assert.Equal(mia.Person!.Id, cat.Replica.Condition.ContestedAuthor);
        TestNetwork.RequireDone(cat.Do(actions => actions.LoadNewestBase()));
        Assert.Equal(["a", "c"], cat.FinalSeats.Keys);
        Assert.Null(cat.Replica.Condition.ContestedAuthor);
        Assert.Empty(cat.Warnings);
    }

    [Fact]
    public void A_manager_writes_a_base_when_a_newcomer_would_have_to_read_many_transactions()
    {
        var bob = _network.Join("bob1");
        for (int seat = 1; seat < BaseRenewal.WorkMin; seat++) bob.Take($"{seat}");
        _network.Wait(TimeSpan.FromMinutes(1));
        Assert.Single(Relay.Roster.Bases);

        bob.Take("last");
        _network.Wait(TimeSpan.FromMinutes(1));
        var cat = _network.Join("cat1");
        Assert.Equal((BaseRenewal.WorkMin, 0), (cat.FinalSeats.Count, cat.Verdicts.Count));
        Assert.Single(Relay.Store.Logs, log => log.StartsWith("base/", StringComparison.Ordinal));
    }

    [Fact]
    public void Much_typing_causes_no_base_until_the_newest_is_old()
    {
        for (int seat = 0; seat < BaseRenewal.WorkMin; seat++) Ann.TakeQuietly($"{seat}");
        _network.Wait(TimeSpan.FromMinutes(1));
        Assert.Equal((BaseRenewal.WorkMin, 1), (Ann.FinalSeats.Count, Relay.Roster.Bases.Count));

        UseFor(days: 35);
        Assert.Equal(2, Relay.Roster.Bases.Count);
    }

    [Fact]
    public void Quiet_writes_bring_a_base_nearer()
    {
        for (int seat = 1; seat < BaseRenewal.WorkMin; seat++) Ann.Take($"{seat}");
        _network.Wait(TimeSpan.FromMinutes(1));
        Assert.Single(Relay.Roster.Bases);

        for (int seat = 0; seat < BaseRenewal.QuietPerTransaction; seat++) Ann.TakeQuietly($"quiet {seat}");
        _network.Wait(TimeSpan.FromMinutes(1));
        Assert.Equal(2, Relay.Roster.Bases.Count);
    }

    [Fact]
    public void A_group_without_writes_gets_no_new_base()
    {
        UseFor(days: 100);
        Assert.Single(Relay.Roster.Bases);
    }

    [Fact]
    public void Forgetting_waits_for_the_owners_earlier_writes_and_goes_on_after_a_restart()
    {
        var bob = _network.Join("bob1");
        Ann.Take("a");
        _network.Settle();
        _network.Disconnect(Ann);
        Ann.Free("a");
        Ann.Do(actions => actions.Forget());
        Ann.Restart();
        _network.Sync(Relay, Ann);

        Assert.False(Ann.Replica.Parts.Forget.IsUnderWay);
        Assert.All([Ann, bob, Relay], node => Assert.Equal(1, OldestChapterOf(node)));
        Assert.All([Ann, bob], node => Assert.Equal(0, node.Replica.Parts.Reader.Final!.Start.Items["Seats"]!.Count));
        Assert.All([Ann, bob], node => Assert.Equal([node.Roster.Present.Id], node.Replica.Parts.Seeds.OpenedChapters));
    }

    [Fact]
    public void Only_an_owner_lets_the_group_forget() =>
        Assert.Contains("only an owner", _network.Join("mia1", Right.Manage).Do(actions => actions.Forget()).Error!.Value.Detail);

    [Fact]
    public void A_node_asks_for_a_scrub_until_it_is_done_even_if_it_has_dropped_the_chapters_earlier()
    {
        Ann.Take("a");
        EndAndWriteBase();
        UseFor(days: 31);
        Assert.False(Relay.Replica.Parts.Dropper.NeedsScrub);

        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Relay.Restart();
        Assert.True(Relay.Replica.Parts.Dropper is { NeedsScrub: true, HasForgotten: false });
        Relay.Replica.Parts.Dropper.OnScrubbed();
        Assert.True(Relay.Replica.Parts.Dropper is { NeedsScrub: false, HasForgotten: true });

        _network.Connect(Ann, Relay);
        Assert.False(_network.Join("cat1").Replica.Parts.Dropper.NeedsScrub);
    }

    [Fact]
    public void A_review_loses_the_values_that_its_conditions_have_seen_in_dropped_chapters()
    {
        var (eve, bob) = (_network.Join("eve1"), _network.Join("bob1"));
        _network.Disconnect(bob);
        eve.Take("1", "a secret");
        var lost = bob.Write([SpacePayloads.Condition("Seats", "absent", "1/note")], GroupPayloads.Delete("1"));
        _network.Settle();
        _network.Sync(Relay, bob);
        Assert.True(HasSecret(bob));

        Ann.Do(actions => actions.Forget());
        bob.Restart();
        Assert.False(HasSecret(bob));
        Assert.Equal([lost], bob.Review.Keys);

        static bool HasSecret(TestNode node) => node.Replica.Parts.Logs.Diary.All(Note.ReviewItem).Exists(note => note.Value.Span.IndexOf("a secret"u8) >= 0);
    }

    [Fact]
    public void A_device_lists_undone_writes_that_it_has_dropped()
    {
        var (bob, olga) = (_network.Join("bob1"), _network.Join("olga1", Right.Own));
        _network.Disconnect(olga);
        bob.Take("b");
        _network.Settle();
        Ann.Do(actions => actions.Forget());

        olga.TakeOver(Relay);
        _network.Sync(Relay, olga);
        Assert.Empty(bob.FinalSeats);
        Assert.NotEmpty(bob.UndoneSeats);
    }

    [Fact]
    public void A_newcomer_who_has_loaded_a_false_base_is_still_warned_after_a_drop()
    {
        var (mia, link) = (_network.Join("mia1", Right.Manage), _network.Invite(Ann));
        Ann.Take("a");
        _network.Settle();
        Ann.Do(actions => actions.EndChapter());
        _network.Disconnect(Ann);
        WriteFalseBase(mia);
        var cat = _network.AddDevice("cat1");
        cat.Actions.Join(link, cat.Cards);
        _network.Sync(Relay, cat);
        _network.Sync(Relay, Ann);
        Ann.Take("b");
        Ann.Do(actions => actions.Forget());

        Assert.Equal(2, OldestChapterOf(cat));
        Assert.Equal(mia.Person!.Id, cat.Replica.Condition.ContestedAuthor);
    }

    [Fact]
    public void A_device_keeps_its_undone_writes_until_it_has_read_the_new_line()
    {
        var (bob, olga) = (_network.Join("bob1"), _network.Join("olga1", Right.Own));
        EndAndWriteBase();
        _network.Disconnect(olga);
        Ann.Do(actions => actions.EndChapter());
        bob.Take("b");
        _network.Settle();
        _network.Disconnect(bob);
        olga.TakeOver(Relay);
        _network.Sync(Relay, olga);
        olga.Do(actions => actions.EndChapter());

        _network.Connect(bob, Relay);
        while (bob.Roster.Head.Id != Relay.Roster.Head.Id) _network.DeliverOne();
        _network.Disconnect(bob);
        UseFor(days: 31);
        _network.Sync(Relay, bob);
        _network.PutBack();
        Assert.Equal(["b"], olga.FinalSeats.Keys);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static int OldestChapterOf(TestNode node) => node.Replica.Parts.Logs.Chapters.Stored.Min(chapter => node.Roster.FindChapter(chapter)!.Index);

    private void EndAndWriteBase()
    {
        _network.Settle();
        Ann.Do(actions => actions.EndChapter());
        var reader = Ann.Replica.Parts.Reader;
        Ann.Replica.Parts.BaseWriter.Write(reader.Final!.Start, reader.PresentSeed!.Key!);
        Ann.Advance();
        _network.Settle();
    }

    private void WriteFalseBase(TestNode manager)
    {
        manager.Replica.Parts.BaseWriter.Write(new(GroupItems.Empty(manager.Final!.Rules), []), manager.Replica.Parts.Reader.PresentSeed!.Key!);
        manager.Advance();
        _network.Settle();
        _network.Remove(manager);
    }

    private void UseFor(int days)
    {
        for (int day = 0; day < days; day++)
        {
            _network.Wait(TimeSpan.FromDays(1));
            foreach (var node in _network.Nodes) node.Advance();
            _network.Settle();
        }
    }
}
