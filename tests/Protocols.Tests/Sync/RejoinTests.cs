namespace Hhs.Protocols.Tests.Sync;

/// <summary>A peer joins again while the object is still checking or storing its entries.</summary>
public sealed class RejoinTests
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void Entries_of_a_peer_that_rejoins_are_confirmed_without_waiting_for_a_keep_alive(bool isStoredBeforeItsFrontier)
    {
        var (host, first, copy) = PeerCopy.Told(entries: 1);
        host.Judge = _ => null;
        host.Answer(first, copy);
        host.Leave(first);
        var again = host.Join("again", takesEntries: true);
        var entry = Assert.Single(host.Offered);

        // The replica grows on another thread, so the machine can see the entry before it is told.
        if (isStoredBeforeItsFrontier) host.Replica.Add(entry.Header, entry.Payload);
        host.Hear(again, copy.Frontier());
        host.Admit(entry);
        host.Pass(Gossip.ReceiptDelay);

        Assert.True(host.SentEntries(again)[^1].TryRead(out _, out var announced, out _));
        Assert.Equal(copy.Frontier, announced);
    }
}
