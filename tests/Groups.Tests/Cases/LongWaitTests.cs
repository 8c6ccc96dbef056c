using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>A connection outlasts a long trouble. The limits for hostile peers must not stop an honest one afterwards.</summary>
public sealed class LongWaitTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_guest_who_has_waited_at_a_full_relay_for_a_day_joins_when_it_has_room()
    {
        var (link, bob) = (_network.Invite(Ann), _network.AddDevice("bob1"));
        Relay.IsFull = true;
        _network.Connect(bob, Relay);
        var join = bob.Do(actions => actions.Join(link, bob.Cards));
        _network.Wait(TimeSpan.FromDays(1));
        Assert.False(join.IsDone);

        Relay.IsFull = false;
        Relay.Advance();
        _network.Settle();

        TestNetwork.RequireDone(join);
    }

    [Fact]
    public void A_device_that_has_waited_on_the_short_branch_of_a_fork_gets_the_long_one_after_its_choice()
    {
        var (mia, bob) = (_network.Join("mia1", Right.Manage), _network.Join("bob1"));
        var backup = Relay.Store.Copy();
        foreach (var away in new[] { Ann, bob }) _network.Disconnect(away);
        mia.Take("m");
        _network.Settle();
        Relay.Restart(backup);
        _network.Sync(Relay, bob);
        for (int seat = 0; seat < 200; seat++)
        {
            bob.Take($"{seat}");
            _network.Settle();
        }
        _network.Sync(Relay, Ann);
        _network.Disconnect(Ann);

        // The relay answers each request with a status.
        _network.Sync(Relay, mia);
        for (int attempt = 0; attempt < 8; attempt++) mia.Do(actions => actions.OpenLink(TestPerson.SecretOf($"try {attempt}").Signing, Terms));
        _network.FollowSealer();
        _network.PutBack();

        Assert.Equal(201, mia.FinalSeats.Count);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static readonly LinkTerms Terms = new(Right.Read, 1, LinkTerms.Never);
}
