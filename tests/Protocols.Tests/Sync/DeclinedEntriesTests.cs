using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>An app's server does not take a device's valid entries.</summary>
public sealed class DeclinedEntriesTests
{
    private readonly Host _host;
    private readonly PeerId _device;
    private readonly MemoryReplica _copy;

    public DeclinedEntriesTests() => (_host, _device, _copy) = PeerCopy.Told(entries: 3);

    [Fact]
    public void Entries_refused_by_the_server_are_dropped_without_a_penalty_and_block_their_successors()
    {
        Decline(isRefused: true);
        _host.Hear(_device, _copy.Frontier());
        Assert.Empty(_host.Sent(_device).OfType<SyncMessage.HeaderRequest>());

        _copy.Write("on top");
        Announce(_device, _copy);
        Assert.Empty(_host.Offered);
        Assert.Equal((0, 0), (_host.Sync.PendingEntries, _host.Sync.PendingPayloadBytes));
        Assert.Empty(_host.Charges);
    }

    [Theory]
    [InlineData(true, 30), InlineData(false, 0.5)]
    public void Entries_that_the_server_refused_or_postponed_are_fetched_again_after_a_delay_that_doubles(bool isRefused, double seconds)
    {
        Decline(isRefused);
        _host.Pass(TimeSpan.FromSeconds(seconds));
        Decline(isRefused);
        _host.Pass(TimeSpan.FromSeconds(seconds));
        Assert.Empty(_host.Sent(_device).OfType<SyncMessage.HeaderRequest>());

        _host.Pass(TimeSpan.FromSeconds(seconds));
        _host.Answer(_device, _copy);
        Assert.Equal(_copy.Frontier, _host.Replica.Frontier);
    }

    [Fact]
    public void Entries_that_the_server_postponed_are_fetched_at_once_when_their_device_has_answered()
    {
        var key = new KeyId(ContentHash.Of([1]));
        _host.Leave(_device);
        var device = new PeerId("with a key");
        _host.Do(new SyncInput.PeerJoined(device, PeerKind.Native, _host.Now) { KeyId = key });
        _host.Hear(device, _copy.Frontier());
        Decline(isRefused: false, device);

        _host.Do(new SyncInput.FetchDeclined(new(ContentHash.Of([2])), _host.Now));
        Assert.Empty(_host.Sent(device).OfType<SyncMessage.HeaderRequest>());
        _host.Do(new SyncInput.FetchDeclined(key, _host.Now));
        _host.Answer(device, _copy);
        Assert.Equal(_copy.Frontier, _host.Replica.Frontier);
    }

    [Fact]
    public void Entries_that_the_server_refused_from_one_peer_are_fetched_at_once_from_another_peer()
    {
        Decline(isRefused: true);
        Announce(_host.Join("teammate"), _copy);
        Assert.Equal(_copy.Frontier, _host.Replica.Frontier);
    }

    private void Announce(PeerId peer, MemoryReplica copy)
    {
        _host.Hear(peer, copy.Frontier());
        _host.Answer(peer, copy);
    }

    private void Decline(bool isRefused, PeerId? from = null)
    {
        _host.Judge = _ => null;
        _host.Answer(from ?? _device, _copy);
        _host.Do(new SyncInput.EntryDeclined(_host.Offered[0].Hash, isRefused, _host.Now));
        _host.Offered.Clear();
        _host.Judge = null;
    }
}
