using Hhs.Model;

namespace Hhs.Protocols.Tests.Sync;

public sealed class GroupLinkTests
{
    private static readonly byte[] Data = GroupLink.Wrap([7]);
    private readonly Counting _random = new();

    [Fact]
    public void Each_side_begins_once_and_takes_data_only_after_its_own_token_was_echoed()
    {
        var (ann, bob) = (NewLink(), NewLink());
        Assert.Equal(GroupLink.Step.Begin, bob.Read(ann.Greeting()));
        Assert.Equal(GroupLink.Step.Nothing, bob.Read(Data));
        Assert.Equal(GroupLink.Step.Begin, ann.Read(bob.Greeting()));
        Assert.Equal(GroupLink.Step.Deliver, ann.Read(Data));
        Assert.Equal(GroupLink.Step.Nothing, bob.Read(ann.Greeting()));
        Assert.Equal(GroupLink.Step.Deliver, bob.Read(Data));
    }

    [Fact]
    public void A_new_link_ignores_the_data_for_its_predecessor_and_makes_the_peer_begin_again()
    {
        var (ann, bob, reloaded) = (NewLink(), NewLink(), NewLink());
        ann.Read(bob.Greeting());
        reloaded.Read(ann.Greeting());
        Assert.Equal(GroupLink.Step.Nothing, reloaded.Read(Data));
        Assert.Equal(GroupLink.Step.Begin, ann.Read(reloaded.Greeting()));
        reloaded.Read(ann.Greeting());
        Assert.Equal(GroupLink.Step.Deliver, reloaded.Read(Data));
    }

    [Fact]
    public void Truncated_and_unknown_messages_are_ignored()
    {
        var link = NewLink();
        foreach (byte[] message in (byte[][])[[5], [5, 9, 1], NewLink().Greeting()[..^1], [5, .. new byte[17]]])
            Assert.Equal(GroupLink.Step.Nothing, link.Read(message));
        Assert.False(link.HasBegun);
    }

    private GroupLink NewLink() => new(default, _random);

    private sealed class Counting : IRandomSource
    {
        private byte _last;

        public void Fill(Span<byte> bytes) => bytes.Fill(++_last);
    }
}
