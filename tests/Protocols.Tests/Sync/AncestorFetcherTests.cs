using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Each request for the headers below a receipt ends with one result.</summary>
public sealed class AncestorFetcherTests
{
    private readonly Host _host = new();
    private readonly PeerId _device = new("device");
    private readonly MemoryReplica _copy = PeerCopy.Linear(3);

    public AncestorFetcherTests()
    {
        var key = new KeyId(ContentHash.Of([1]));
        _host.Do(new SyncInput.PeerJoined(_device, PeerKind.Native, _host.Now) { KeyId = key });
        _host.Do(new SyncInput.FetchHeaders(key, [.. _copy.Frontier], _host.Now));
    }

    [Fact]
    public void The_requested_headers_of_ancestor_entries_arrive_newest_first_and_are_not_buffered_as_pending_entries()
    {
        _host.Answer(_device, _copy);
        Assert.Equal(_copy.Headers().Select(named => named.Hash), Assert.Single(_host.Fetched).Headers!.Select(header => header.Hash));
        Assert.Equal(0, _host.Sync.PendingEntries);
    }

    [Fact]
    public void A_peer_that_lacks_the_requested_ancestor_entries_gets_no_penalty()
    {
        _host.Answer(_device, MemoryReplica.Fresh());
        Assert.Empty(Assert.Single(_host.Fetched).Headers!);
        Assert.Empty(_host.Charges);
    }

    [Fact]
    public void A_request_for_ancestor_entries_fails_if_a_returned_entry_header_is_not_an_ancestor()
    {
        _copy.Write("above the receipt");
        _host.ServeHeaders(_device, _copy, _host.Sent<SyncMessage.HeaderRequest>(_device).RequestId, auto: false);
        Assert.Null(Assert.Single(_host.Fetched).Headers);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_request_for_ancestor_entries_fails_if_the_peer_leaves_or_times_out(bool leaves)
    {
        if (leaves) _host.Leave(_device);
        else _host.Pass(SyncSettings.Default.RequestTimeout);
        Assert.Null(Assert.Single(_host.Fetched).Headers);
    }
}
