namespace Hhs.Groups.Tests;

/// <summary>A group of format 1 gets format 2.</summary>
public sealed class RaiseTests
{
    private readonly TestNetwork _network = TestNetwork.Started(format: 1);

    [Fact]
    public void A_raise_keeps_all_items_and_unsent_writes()
    {
        var bob = _network.Join("bob1");
        var early = bob.Take("a");
        _network.Settle();
        _network.Disconnect(bob);
        var unsent = bob.Take("b");

        TestNetwork.RequireDone(Raise());
        _network.Sync(_network.Relay, bob);
        var cat = _network.Join("cat1");

        Assert.All([Ann, bob, cat], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
        Assert.Null(Ann.Times[early]);
        Assert.NotNull(Ann.Times[unsent]);
    }

    [Fact]
    public void A_queued_raise_that_needs_the_phrase_again_is_reported()
    {
        var meg = _network.Join("meg1", Model.Right.Manage);
        _network.Disconnect(Ann);
        Raise();
        Ann.Restart();
        meg.Do(actions => actions.EndChapter());

        _network.Sync(_network.Relay, Ann);

        Assert.StartsWith("a raise of the format", Assert.Single(Ann.Replica.Parts.Wishes.Refused).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_phrase_of_an_owner_raises_the_format_and_a_second_raise_changes_nothing()
    {
        var bob = _network.Join("bob1", Model.Right.Manage);
        Assert.NotNull(bob.Do(actions => actions.RaiseFormat(bob.Person!.Phrase.Signing)).Error);
        Assert.NotNull(Ann.Do(actions => actions.RaiseFormat(phrase: null)).Error);
        Assert.Equal(1, bob.Roster.Present.Format);

        TestNetwork.RequireDone(Raise());
        TestNetwork.RequireDone(Raise());

        Assert.Equal([1, 2], bob.Roster.Chapters.Select(chapter => chapter.Format));
    }

    [Theory]
    [InlineData(1), InlineData(2)]
    public void A_takeover_and_a_snapshot_keep_the_format(int format)
    {
        var network = TestNetwork.Started(format: format);
        TestNetwork.RequireDone(network.Ann.TakeOver(network.Relay));

        network.Ann.Restart(snapshot: GroupSnapshot.Save(network.Ann.Replica.Parts, indexes: null));

        Assert.Equal([format, format], network.Ann.Roster.Chapters.Select(chapter => chapter.Format));
    }

    [Theory]
    [InlineData(1, false), InlineData(2, true)]
    public void Only_format_2_has_quiet_transactions(int format, bool isTaken)
    {
        var network = TestNetwork.Started(format: format);
        var (logs, chapter) = (network.Relay.Replica.Parts.Logs, network.Relay.Roster.Present.Id);
        var quiet = new ChapterEntry.Transaction(chapter, chapter, default, new byte[64]) { IsQuiet = true };

        var entry = GroupEntry.Sign(logs.Group, quiet, network.Ann.Secret.Signing);

        Assert.True(((ChapterEntry.Transaction)entry.Body).IsQuiet);
        Assert.Equal(isTaken, logs.TryAddPending(entry, null) is null);
    }

    [Fact]
    public void Typing_in_format_1_is_written_without_the_flag()
    {
        Ann.TakeQuietly("a");
        _network.Settle();
        Assert.Equal(["a"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void The_last_byte_that_format_2_adds_to_an_entry_cannot_spell_its_absence()
    {
        var quiet = new ChapterEntry.Transaction(default, default, default(Model.Hashing.ContentHash), new byte[64]) { IsQuiet = true };
        GroupEntry[] entries = [GroupEntry.Sign(default, quiet, Ann.Secret.Signing), new TestNetwork().Ann.Replica.RosterLog.Create];

        Assert.All(entries, entry =>
        {
            byte[] bytes = entry.Bytes.ToArray();
            bytes[^(SignatureCheck.Bytes + 1)]--;
            Assert.Null(GroupEntry.TryRead(default, bytes, out _));
        });
    }

    [Theory]
    [InlineData(1, false), InlineData(2, true)]
    public void Only_format_2_loads_a_base_with_new_rules(int format, bool isLoaded)
    {
        var network = new TestNetwork(format: format, rules: Texts.Minutes.Rules);
        network.Sync(network.Relay, network.Ann);

        Assert.Equal(isLoaded, network.Join("bob1").Final is not null);
    }

    private TestNode Ann => _network.Ann;

    private Wish Raise() => Ann.Do(actions => actions.RaiseFormat(Ann.Person!.Phrase.Signing));
}
