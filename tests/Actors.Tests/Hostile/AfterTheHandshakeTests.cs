using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Hostile;

public sealed class AfterTheHandshakeTests(HostileFixture fixture) : HostileTest(fixture)
{
    [Fact]
    public async Task A_frame_that_cannot_be_decrypted_closes_the_connection()
    {
        long before = Under.Metrics[Faults("BadCiphertext")];
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        await peer.SendAsync(new byte[100]);
        await peer.IsClosedAsync();
        await Logged("BadCiphertext: frame");
        await Under.Metrics.Counts(Faults("BadCiphertext"), before);
    }

    [Theory]
    [InlineData(new byte[0], "empty frame")]
    [InlineData(new byte[] { 7, 7 }, "unknown frame type")]
    [InlineData(new byte[] { 1 }, "truncated topic header")]
    [InlineData(new byte[] { 1, 255, 255, 65 }, "truncated topic")]
    [InlineData(new byte[] { 2 }, "empty control frame")]
    [InlineData(new byte[] { 2, 9, 65 }, "unknown control frame")]
    public async Task A_malformed_frame_from_a_connected_peer_is_ignored_and_counted_in_the_metrics(byte[] frame, string reason)
    {
        long before = Under.Metrics[$"hhs.peers.frames_dropped {reason}"];
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        await peer.SendSealedAsync(frame);
        await Under.Metrics.Counts($"hhs.peers.frames_dropped {reason}", before);
        await IsServed(peer);
    }

    [Fact]
    public async Task A_first_frame_other_than_hello_closes_the_connection()
    {
        await using var peer = await RawPeer.ConnectAsync(Under.Address);
        await peer.HandshakeAsync(KeyAgreement.Native);
        await peer.SendMuxAsync(new MuxFrame.Interest(Under.Set.Id.ToString()));
        await peer.IsClosedAsync();
        await Logged("UnexpectedMessage: the first frame is not a hello frame");
    }

    [Fact]
    public async Task A_TypeScript_peer_whose_first_frame_does_not_request_an_object_is_disconnected()
    {
        await using var peer = await RawPeer.AsOriginalAsync(Under.Address);
        await peer.SendTextAsync("{}", Under.Set.Id.ToString());
        await peer.IsClosedAsync();
        await Logged("UnexpectedMessage: the first frame is not a topic request");
    }

    [Fact]
    public async Task A_request_for_an_unknown_object_is_rejected_and_a_peer_that_syncs_no_object_is_disconnected_as_idle()
    {
        string unknown = ContentHash.Of([1]).ToString();
        await using var peer = await RawPeer.WithChannelAsync(Under.Address);
        await peer.SendMuxAsync(new MuxFrame.Interest(unknown));
        Assert.Equal(new MuxFrame.Reject(unknown), await peer.NextMuxAsync());
        await peer.IsClosedAsync();
        await Logged("TimedOut: idle");
    }

    [Fact]
    public async Task A_TypeScript_peer_whose_first_request_is_for_an_unknown_object_is_rejected_and_disconnected()
    {
        string unknown = ContentHash.Of([1]).ToString();
        await using var peer = await RawPeer.AsOriginalAsync(Under.Address);
        await peer.SendMuxAsync(new MuxFrame.Interest(unknown));
        Assert.Equal(new MuxFrame.Reject(unknown), await peer.NextMuxAsync());
        await peer.IsClosedAsync();
        await Logged("Declined: the topic was rejected");
    }

    [Fact]
    public async Task A_flood_of_requests_for_unknown_objects_is_declined_and_only_a_limited_number_is_remembered()
    {
        const string Counter = "hhs.peers.frames_dropped interest in a topic that is not here";
        long before = Under.Metrics[Counter];
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        for (int i = 0; i < 2000; i++) await peer.SendMuxAsync(new MuxFrame.Interest(ContentHash.Of(BitConverter.GetBytes(i)).ToString()));
        await Under.Metrics.Counts(Counter, before + 1999);
        await Logged("has requested 32 unavailable topics; further ones are not remembered");   // the fixture's DeclinedTopicsMax
        await IsServed(peer);
    }

    [Fact]
    public async Task A_peer_that_requests_objects_with_invalid_ids_is_disconnected()
    {
        long before = Under.Metrics[Faults("Malformed")];
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        await peer.UntilClosedAsync(i => peer.SendMuxAsync(new MuxFrame.Interest($"{i}".PadLeft(60_000, 'x'))), 200);
        await Logged("Malformed: the requested topic is not an object id");
        await Under.Metrics.Counts(Faults("Malformed"), before);
    }

    [Fact]
    public async Task Sync_messages_for_unknown_objects_are_ignored_and_counted_in_the_metrics()
    {
        const string Counter = "hhs.peers.frames_dropped topic not joined";
        long before = Under.Metrics[Counter];
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        for (int i = 0; i < 1000; i++) await peer.SendTextAsync("{\"type\":\"new-frontier\"}", ContentHash.Of(BitConverter.GetBytes(i)).ToString());
        await Under.Metrics.Counts(Counter, before + 999);
        await IsServed(peer);
    }

    [Fact]
    public async Task Accept_and_reject_frames_for_objects_that_were_never_requested_are_ignored()
    {
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        for (int i = 0; i < 100; i++)
        {
            string topic = ContentHash.Of(BitConverter.GetBytes(i)).ToString();
            await peer.SendMuxAsync(new MuxFrame.Accept(topic));
            await peer.SendMuxAsync(new MuxFrame.Reject(topic));
        }
        await IsServed(peer);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_connection_still_works_after_a_flood_of_empty_frames()
    {
        await using var peer = await RawPeer.JoinedAsync(Under.Address, Under.Set.Id);
        for (int i = 0; i < 50_000; i++) await peer.SendSealedAsync([]);
        await IsServed(peer);
    }

    private async Task IsServed(RawPeer peer)
    {
        string topic = Under.Set.Id.ToString();
        await peer.SendMuxAsync(new MuxFrame.Interest(topic));
        while (await peer.NextMuxAsync() != new MuxFrame.Accept(topic)) { }
    }
}
