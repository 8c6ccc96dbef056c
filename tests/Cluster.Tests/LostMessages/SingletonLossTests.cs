using Hhs.Actors;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests.LostMessages;

/// <summary>Peers are connected to the younger node, and messages to and from the singletons on the older node are lost.</summary>
[Trait("Category", "Long")]
public sealed class SingletonLossTests
{
    private readonly MessageLoss _loss = new();

    [Fact(Timeout = Hang.Test)]
    public async Task A_requested_attachment_arrives_although_each_kind_of_message_about_it_is_lost_once()
    {
        await using var cluster = await TestCluster.OfAsync(2, all => all with { Attachments = new() { FetchMax = 0 } }, LossySerializer.ConfigOf(_loss));
        await cluster.ReadyAsync();
        await using var phone = await HhsNode.StartAsync(new() { Peers = [cluster[1].Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        var record = await cluster[1].Objects.CreateAsync<RecordHandle>();
        var copy = new RecordHandle(await phone.OpenAsync(record.Id));
        var photo = await phone.Attachments.AddAsync(new MemoryStream(new byte[1000]), "photo.jpg");
        await copy.SetAsync("photo", photo.ToLiteral());
        await Eventually.Holds(async () => (await cluster[1].Kept.ListAsync(record.Id)).Any(), "the record names the photo");
        _loss.LoseNext("AttachmentNews.Told");

        using (cluster[1].Kept.RequestDownload(photo))
            await Eventually.Holds(async () => (await cluster[1].Attachments.StatusAsync(photo)).Here == photo.Size, "the photo has arrived");

        // The test repeats these calls itself, because the manager's back-off reaches minutes.
        var (transfers, plan) = (cluster[0].AttachmentPeers, await phone.Attachments.AddAsync(new MemoryStream(new byte[100]), "plan.pdf"));
        _loss.LoseNext(MessageKinds.Attachments);
        await Task.WhenAll(
            Eventually.Holds(async () => (await transfers.SyncingPeersAsync(record.Id, default)).Contains(phone.KeyId), "the phone is found"),
            Eventually.Holds(async () => (await transfers.FetchAsync(plan.Id, 1, phone.KeyId, default)).Outcome == TransferOutcome.Whole, "the plan is here"));
        await _loss.LostAsync(MessageKinds.Attachments);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_hosts_objects_and_their_permissions_although_each_kind_of_its_messages_is_lost_once()
    {
        _loss.LoseNext(MessageKinds.Relay);
        await using var cluster = await TestCluster.OfAsync(
            2,
            all => all with { Relay = new() { Enabled = true }, Objects = new() { FetchTimeout = TimeSpan.FromSeconds(5) } },
            LossySerializer.ConfigOf(_loss));
        await cluster.ReadyAsync();

        // Some messages cross only for an object that runs on the younger node.
        ContentHash id;
        do id = await UploadAsync(cluster[1]);
        while (!_loss.HasLost("RelayDeskProtocol.Follow", "RelayDeskProtocol.Grew", "RelayDeskProtocol.Wanted"));

        Assert.Contains(await cluster[1].Peers.HostedAsync(), hosted => hosted.Id == id);
        await cluster[1].Objects.DropAsync(id);
        await _loss.LostAsync(MessageKinds.Relay);
        Assert.Equal(0, cluster.Store.Journal.BytesOf(id));
    }

    // The peer offers only the counters, so the relay has to ask for their permissions.
    private static async Task<ContentHash> UploadAsync(HhsNode relay)
    {
        await using var peer = await HhsNode.StartAsync(new() { Mesh = new() { OfferAgainEvery = TimeSpan.FromMilliseconds(500) } });
        var permissions = await peer.CapabilitiesAsync("roles", new Dictionary<string, string[]> { ["vote"] = ["creator"] });
        peer.Peers.SetMode(permissions.Id, TopicMode.Passive);
        Dictionary<ContentHash, int> entries = [];
        for (int i = 0; i < 4; i++)
        {
            var counter = await peer.Objects.CreateAsync<CounterHandle>($"votes {i}", authority: permissions.Require(("add", "vote")));
            await counter.IncrementAsync();
            entries[counter.Id] = await counter.Object.LogAsync().CountAsync();
        }
        peer.Peers.Add(relay.Address());
        await Eventually.Holds(() => entries.All(counter => relay.Journal.ReadIndex(counter.Key).Count() == counter.Value), "the relay has all entries");
        return entries.Keys.First();
    }
}
