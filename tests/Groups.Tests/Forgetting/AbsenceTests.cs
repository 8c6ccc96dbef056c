using Hhs.Model;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>Devices are away, or an owner takes over, while the group forgets.</summary>
public sealed class AbsenceTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob, _olga;

    public AbsenceTests() => (_bob, _olga) = (_network.Join("bob1"), _network.Join("olga1", Right.Own));

    [Fact]
    public void A_device_that_has_only_chapters_of_another_line_drops_them_for_a_base_with_now()
    {
        _network.Disconnect(_olga);
        _bob.Take("b");
        Forget(Ann);
        _network.Disconnect(_bob);

        TakeOverAndSync();
        Forget(_olga);
        _network.Sync(Relay, _bob);
        Assert.All([_bob, Ann, Relay], node => Assert.Equal([_olga.Roster.Present.Id], node.Replica.Parts.Logs.Chapters.Stored));
    }

    [Fact]
    public void A_review_loses_the_values_of_a_chapter_that_the_device_has_read_after_its_end()
    {
        _network.Disconnect(_bob);
        Ann.Take("1", "a secret");
        Ann.Do(actions => actions.EndChapter());
        _network.Connect(_bob, Relay);
        _network.Settle();
        _bob.Write([SpacePayloads.Condition("Seats", "absent", "1/note")], GroupPayloads.Delete("1"));
        while (Relay.Replica.Parts.Logs.Chapters.Of(Relay.Roster.Present).Transactions == 0) _network.DeliverOne();
        _network.Disconnect(_bob);
        Ann.Do(actions => actions.EndChapter());
        _network.Sync(Relay, _bob);
        Assert.True(HasSecret());

        Forget(Ann);
        Assert.False(HasSecret());

        bool HasSecret() => _bob.Replica.Parts.Logs.Diary.All(Note.ReviewItem).Exists(note => note.Value.Span.IndexOf("a secret"u8) >= 0);
    }

    [Fact]
    public void A_device_that_has_loaded_a_base_lists_its_dropped_writes_if_a_takeover_undoes_them()
    {
        _network.Disconnect(_olga);
        _bob.Take("b");
        _network.Settle();
        _network.Disconnect(_bob);
        Ann.Take("a");
        Forget(Ann);
        _network.Sync(Relay, _bob);

        TakeOverAndSync();
        Assert.Empty(_bob.FinalSeats);
        Assert.NotEmpty(_bob.UndoneSeats);
    }

    [Fact]
    public void A_device_that_loads_a_base_lists_the_writes_that_an_earlier_takeover_has_undone()
    {
        _network.Disconnect(_olga);
        _bob.Take("b");
        _network.Settle();
        Ann.Do(actions => actions.EndChapter());
        _network.Disconnect(_bob);

        TakeOverAndSync();
        _olga.Take("o");
        Forget(_olga);
        _network.Sync(Relay, _bob);
        _network.PutBack();
        Assert.Equal(["b", "o"], _olga.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_whose_phrase_has_no_card_gets_the_secret_after_its_first_welcome_was_dropped()
    {
        var cat = _network.AddDevice("cat2");
        Ann.Do(actions => actions.Give(cat.Person!.Id, Right.Write, [cat.Person.CardOf("cat1")]));
        _network.Sync(Relay, cat);
        cat.Recover();
        _network.Disconnect(cat);

        Ann.Take("a");
        Forget(Ann);
        _network.Sync(Relay, cat);
        Assert.Equal(["a"], cat.FinalSeats.Keys);
    }

    // Its envelope could not have the secret, and a welcome is gone after the next drop.
    [Fact]
    public void A_device_admits_no_reader_before_it_has_the_secret()
    {
        var (cat, dan) = (_network.AddDevice("cat2"), new TestPerson("dan"));
        Ann.Do(actions => actions.Give(cat.Person!.Id, Right.Manage, [cat.Person.CardOf("cat1")], Ann.Person!.Phrase.Signing));
        Array.ForEach([Ann, _olga], device => _network.Disconnect(device));
        _network.Sync(Relay, cat);
        TestNetwork.RequireDone(cat.Recover());
        Func<MemberActions, Wish>[] admissions =
        [
            actions => actions.AddCard(cat.Person!.CardOf("cat3")),
            actions => actions.Give(dan.Id, Right.Write, [dan.CardOf("dan1")]),
            actions => actions.OpenLink(TestPerson.SecretOf("link").Signing, new(Right.Write, 1, LinkTerms.Never)),
        ];

        Assert.All(admissions, admit => Assert.Contains("try again", cat.Do(admit).Error?.Detail, StringComparison.Ordinal));
        _network.Sync(Relay, Ann);
        Assert.All(admissions, admit => TestNetwork.RequireDone(cat.Do(admit)));
    }

    [Fact]
    public void A_phrase_gives_the_secret_to_another_device_although_this_one_is_no_member()
    {
        var (visitor, laptop) = (_network.AddDevice("ann2"), _network.AddDevice("ann3"));
        visitor.Actions.ShowPhrase(Ann.Person!.Phrase.Signing);
        _network.Sync(Relay, visitor);
        TestNetwork.RequireDone(visitor.Do(actions => actions.AddCard(laptop.Cards[0], Ann.Person!.Phrase.Signing)));

        Ann.Take("a");
        Forget(Ann);
        _network.Sync(Relay, laptop);

        Assert.Equal(["a"], laptop.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_that_drops_again_for_an_unfinished_scrub_lists_those_writes_if_a_takeover_undoes_them()
    {
        Ann.Take("0");
        Forget(Ann);
        _network.Disconnect(_olga);
        _bob.Take("b");
        _network.Settle();
        _network.Disconnect(_bob);
        Ann.Take("a");
        _network.Settle();
        SetRelayFull(true);
        SetRelayFull(false);
        _network.Sync(Relay, _bob);
        _bob.Restart();

        _network.Connect(_bob, Relay);
        TakeOverAndSync();
        Assert.NotEmpty(_bob.UndoneSeats);

        void SetRelayFull(bool isFull)
        {
            Relay.IsFull = isFull;
            Relay.Advance();
            _network.Wait(TimeSpan.FromMinutes(1));
        }
    }

    [Fact]
    public void A_call_to_forget_fails_if_its_owner_was_demoted_meanwhile()
    {
        _network.Disconnect(_olga);
        var wish = _olga.Do(actions => actions.Forget());
        TestNetwork.RequireDone(Ann.Remove(_olga, Right.Manage));
        _network.Sync(Relay, _olga);
        Assert.Contains("only an owner", wish.Error?.Detail);
    }

    [Fact]
    public void A_device_asks_for_the_base_as_soon_as_it_learns_that_its_next_chapter_is_dropped()
    {
        _network.Disconnect(_bob);
        Ann.Take("a");
        Forget(Ann);

        _network.Connect(_bob, Relay);
        _network.Settle();
        Assert.Equal(["a"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_restored_relay_keeps_a_write_that_it_has_sealed_in_a_chapter_which_all_others_have_dropped_until_a_takeover()
    {
        _network.Disconnect(_bob);
        var backup = Relay.Store.Copy();
        Ann.Take("1");
        _network.Settle();
        Ann.Take("2");
        Forget(Ann);
        Relay.Restart(backup);
        Relay.Resume();
        _bob.Take("b");
        _network.Sync(Relay, _bob);
        _network.Disconnect(_bob);

        _network.Sync(Relay, Ann);
        _network.Sync(Relay, _bob);
        Assert.Equal((true, false), (Ann.Replica.Condition.IsApart, _bob.Replica.Condition.IsApart));

        TestNetwork.RequireDone(Ann.TakeOver(Relay));
        _network.Sync(Relay);
        _network.PutBack();
        Assert.Equal(["1", "2", "b"], Ann.FinalSeats.Keys);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private void Forget(TestNode owner)
    {
        _network.Settle();
        TestNetwork.RequireDone(owner.Do(actions => actions.Forget()));
    }

    private void TakeOverAndSync()
    {
        TestNetwork.RequireDone(_olga.TakeOver(Relay));
        _network.Sync(Relay, _olga);
    }
}
