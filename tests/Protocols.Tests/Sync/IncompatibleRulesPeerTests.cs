using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Tests.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Peers whose entries are right by another version of the original than the object follows here.</summary>
public class IncompatibleRulesPeerTests
{
    private static readonly KeyId Key = new(ContentHash.Of([7]));

    [Theory]
    [InlineData(PeerKind.Native)]
    [InlineData(PeerKind.Original)]
    public void A_peer_with_incompatible_TypeScript_rules_is_ignored_but_not_penalized(PeerKind kind)
    {
        var copy = PeerCopy.Linear(3);
        var (host, peer) = Misfit(copy, kind);
        Assert.Equal(0, host.ChargeOf(peer));
        Assert.Equal("object", Assert.Single(host.Notes).Detail[..6]);
        Assert.Equal([host.Replica.Id], host.Sent<SyncMessage.NewFrontier>(peer).Frontier);   // nothing that it would ask for

        copy.Write("more");
        host.Write("ours");
        host.Hear(peer, copy.Frontier());
        host.Hear(peer, new SyncMessage.HeaderRequest("r", host.Replica.Id, host.Replica.Frontier, [], MaxHeaders: 1_024, AutoPayload: false));
        host.Pass(TimeSpan.FromMinutes(10));
        Assert.Empty(host.Sent(peer));
        Assert.Single(host.Notes);
        Assert.Equal(0, host.ChargeOf(peer));
        Assert.True(host.Sync.IsIdle);

        var other = host.Join("other");   // the object goes on with others
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(other).Frontier);
    }

    [Fact]
    public void A_peer_with_incompatible_TypeScript_rules_is_sent_a_local_entry_that_reveals_the_mismatch()
    {
        var host = new Host();
        var ours = host.Write("ours");
        var peer = host.Join("misfit", takesEntries: true);
        host.SentEntries(peer);
        var copy = MemoryReplica.Fresh();
        copy.Write("theirs");
        host.Judge = entry => new SyncInput.EntryRefused(entry.Hash, new(RejectCode.OtherVersion, "signed as another version does"), host.Now);
        host.Hear(peer, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1)));
        Assert.True(host.SentEntries(peer)[^1].TryRead(out var shown, out var frontier, out _));
        Assert.Equal(ours.Hash, Assert.Single(shown).Entry.Hash);
        Assert.Equal([host.Replica.Id], frontier);
    }

    [Fact]
    public void Reconnections_of_a_peer_with_incompatible_rules_retry_sync_with_growing_delays()
    {
        var copy = PeerCopy.Linear(3);
        var (host, peer) = Misfit(copy, PeerKind.Original);
        int tries = 0;
        for (int minute = 0; minute < 240; minute++)
        {
            host.Leave(peer);
            peer = Join(host, PeerKind.Original, $"connection {minute}");
            copy.Write($"{minute}");
            host.Hear(peer, copy.Frontier());
            if (host.Sent(peer).OfType<SyncMessage.HeaderRequest>().SingleOrDefault() is { } request)
            {
                tries++;
                Refuse(host, peer, copy, request);
            }
            Assert.Equal(minute + 2, host.Notes.Count);   // people are told each time
            host.Pass(TimeSpan.FromMinutes(1));
        }
        Assert.InRange(tries, 6, 9);   // after 1, 2, 4, ... 60 minutes
    }

    private static (Host Host, PeerId Peer) Misfit(MemoryReplica copy, PeerKind kind)
    {
        var host = new Host();
        var peer = Join(host, kind, "misfit");
        host.Sent(peer);
        host.Hear(peer, copy.Frontier());
        Refuse(host, peer, copy, host.Sent<SyncMessage.HeaderRequest>(peer));
        return (host, peer);
    }

    private static PeerId Join(Host host, PeerKind kind, string name)
    {
        var peer = new PeerId(name);
        host.Do(new SyncInput.PeerJoined(peer, kind, host.Now) { KeyId = Key });
        return peer;
    }

    private static void Refuse(Host host, PeerId peer, MemoryReplica copy, SyncMessage.HeaderRequest request)
    {
        host.Judge = entry => new SyncInput.EntryRefused(entry.Hash, new(RejectCode.OtherVersion, "signed as another version does"), host.Now);
        host.Serve(peer, copy, request.RequestId);
        host.Judge = null;
    }
}
