using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>A device's verdicts on its own writes, across restarts, drops and takeovers.</summary>
public sealed class OwnVerdictTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void Verdicts_outlast_a_dismissal_two_drops_and_a_restart()
    {
        var (ann, bob) = (_network.Ann, _network.Join("bob1"));
        _network.Disconnect(bob);
        var (rival, refused, live) = (ann.Take("a"), bob.Take("a"), bob.Take("b"));
        _network.Settle();
        Assert.Null(Counts(bob, live));
        _network.Sync(_network.Relay, bob);
        bob.Replica.Dismiss(refused);
        Assert.Equal((false, true, null), (Counts(bob, refused), Counts(bob, live), Counts(bob, rival)));

        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        var later = bob.Take("c");
        _network.Settle();
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        bob.Restart();

        Assert.Empty(bob.Replica.History());
        Assert.Equal((false, true, true, null), (Counts(bob, refused), Counts(bob, live), Counts(bob, later), Counts(bob, rival)));
    }

    [Fact]
    public void An_undone_write_has_the_verdict_of_its_repetition()
    {
        var (ann, bob) = (_network.Ann, _network.Join("bob1"));
        _network.Disconnect(ann);
        var write = bob.Take("a");
        _network.Settle();
        Assert.True(Counts(bob, write));

        _network.Disconnect(bob);
        ann.TakeOver(_network.Relay);
        ann.Take("a");
        _network.Sync(_network.Relay, ann);
        _network.Sync(_network.Relay, bob);

        Assert.False(Counts(bob, write));
    }

    private static bool? Counts(TestNode node, ContentHash write) => node.Replica.Parts.Dropper.Verdicts.Find(write)?.Counts;
}
