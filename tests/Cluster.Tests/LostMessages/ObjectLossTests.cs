using System.Text;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests.LostMessages;

/// <summary>A node uses the objects of another node, and messages between the two are lost.</summary>
[Trait("Category", "Long")]
public sealed class ObjectLossTests : IAsyncLifetime
{
    private readonly MessageLoss _loss = new();
    private TestCluster _cluster = null!;
    private int _seeds;

    private HhsNode Here => _cluster[0];

    private HhsNode There => _cluster[1];

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.OfAsync(2, more: LossySerializer.ConfigOf(_loss));

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_misses_a_broadcast_finds_the_object_or_the_setting_in_the_store()
    {
        var (friend, blocked) = (SecretKey.Generate(SystemRandom.Instance), default(KeyId));
        await Eventually.Holds(() =>
        {
            There.Peers.Block(blocked = new(ContentHash.Of(BitConverter.GetBytes(_seeds++))));
            return _loss.HasPassed("SettingsChanged");
        }, "broadcasts cross");
        _loss.LoseNext(MessageKinds.Broadcasts);
        SetHandle set;
        do set = await SetThereAsync();
        while (!_loss.HasLost("Carried"));

        await There.Peers.OfferToAsync(set.Id, new Audience.Keys([friend.KeyId]));
        There.Peers.Block(blocked = new(set.Id));

        await _loss.LostAsync(MessageKinds.Broadcasts);
        await Eventually.Holds(async () => (await Here.Peers.BlockedAsync()).Contains(blocked), "the key is blocked");
        await Eventually.Holds(async () => await Here.Peers.AudienceAsync(set.Id) is Audience.Keys, "the allow list applies");
        await using var peer = await HhsNode.StartAsync(new() { Identity = friend, Peers = [Here.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        await PeersTests.Same(set, await peer.OpenAsync<SetHandle>(set.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_read_is_answered_although_its_request_or_its_answer_is_lost()
    {
        var (set, missing) = (await SetThereAsync(), await SetThereAsync());
        await Here.Objects.DropAsync(missing.Id);
        var client = new NodeClient(Here.System, Here.Runtime.Actor, TimeSpan.Zero);
        _loss.LoseNext(MessageKinds.Reads);

        await Task.WhenAll(
            client.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(set.Id)),
            client.AskAsync<ObjectProtocol.Log>(set.Id, new ObjectProtocol.GetLog(0, 1)),
            client.AskAsync<Protocols.Sync.SyncProgress>(set.Id, ObjectProtocol.GetProgress.Instance),
            client.AskAsync<ObjectProtocol.Refused>(missing.Id, ObjectProtocol.GetStatus.Instance),
            set.ContainsAsync("milk"));

        _loss.AssertLost(MessageKinds.Reads);
    }

    // The calls wait together, because each takes a minute to time out.
    [Fact(Timeout = Hang.Test)]
    public async Task A_command_whose_request_or_answer_is_lost_times_out_and_is_not_repeated()
    {
        var (set, dropped) = (await SetThereAsync(), await SetThereAsync());
        var create = (Literal.Map)(await set.Object.LogAsync().FirstAsync()).Payload;
        var client = new NodeClient(Here.System, Here.Runtime.Actor, TimeSpan.Zero);
        List<Task> calls = [];
        _loss.LoseNext(MessageKinds.Commands);

        calls.Add(client.AskAsync<object>(new ObjectsProtocol.Create(create)));
        calls.Add(set.AddAsync("once"));
        await _loss.LostAsync("ObjectProtocol.Applied");
        calls.Add(set.ChangesAsync().FirstAsync().AsTask());
        foreach (string kind in (string[])["ObjectsProtocol.Drop", "ObjectsProtocol.DropFailed", "ObjectsProtocol.Dropped"])
        {
            _cluster.Store.RefusesDrops = kind == "ObjectsProtocol.DropFailed";
            calls.Add(client.AskAsync<object>(new ObjectsProtocol.Drop(dropped.Id)));
            await _loss.LostAsync(kind);
        }

        foreach (var call in calls) Assert.Equal(RejectCode.TimedOut, (await Assert.ThrowsAsync<HhsException>(() => call)).Why.Code);
        _loss.AssertLost(MessageKinds.Commands);
        Assert.Equal(2, await set.Object.LogAsync().CountAsync());
        Assert.Equal(0, _cluster.Store.Journal.BytesOf(dropped.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_a_subscription_that_has_missed_a_change_ends_with_an_error()
    {
        var (intact, broken) = (await SetThereAsync(), await SetThereAsync());
        var all = intact.ChangesAsync().Take(2).CountAsync().AsTask();
        await intact.AddAsync("before");
        await Eventually.Holds(() => _loss.HasPassed("ObjectProtocol.Changed"), "the first change is sent");
        var missed = broken.ChangesAsync().FirstAsync().AsTask();
        _loss.LoseNext(MessageKinds.Changes);

        await broken.AddAsync("missed");

        Assert.Contains("was lost: subscribe again", (await Assert.ThrowsAsync<HhsException>(() => missed.WaitAsync(Hang.Wait))).Message);
        _loss.AssertLost(MessageKinds.Changes);
        await intact.AddAsync("after");
        Assert.Equal(2, await all);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_hears_of_each_grant_although_messages_about_its_permissions_are_lost()
    {
        var roles = new Dictionary<string, string[]> { ["vote"] = ["creator"] };
        var permissions = await CreateAtAsync(There, seed => Here.CapabilitiesAsync(seed, roles), made => made.Id);
        _loss.LoseNext("ObjectsProtocol.Follow");
        var authority = permissions.Require(("add", "vote"));
        var counter = await CreateAtAsync(Here, seed => Here.Objects.CreateAsync<CounterHandle>(seed, authority: authority), made => made.Id);
        KeyId[] users = [await AddUserAsync(), await AddUserAsync(), await AddUserAsync()];
        await GrantAsync(users[0]);

        _loss.LoseNext("ObjectProtocol.Grew");
        await GrantAsync(users[1]);

        // A restart forgets the followers, and only FollowLost tells them.
        _loss.LoseNext("ObjectProtocol.FollowLost");
        var actor = await ActorLookup.FindAsync(There.System, $"/user/hhs/objects/registry/{ObjectsActor.ActorName(permissions.Id)}");
        ((IInternalActorRef)actor!).Suspend();
        ((IInternalActorRef)actor).Restart(new InvalidOperationException("a restart for the test"));
        await _loss.LostAsync(MessageKinds.Permissions);
        await GrantAsync(users[2]);

        async Task<KeyId> AddUserAsync()
        {
            var user = SecretKey.Generate(SystemRandom.Instance);
            await permissions.AddIdentityAsync(user.PublicKey);
            return user.KeyId;
        }

        async Task GrantAsync(KeyId user)
        {
            var grant = await permissions.GrantAsync(user, "vote");
            await Eventually.Holds(async () =>
            {
                var advance = await counter.Object.AdvanceReferenceAsync();
                var entry = await counter.Object.LogAsync().SingleAsync(logged => logged.Hash == advance);
                return Encoding.UTF8.GetString(JsonText.Write(entry.Payload)).Contains(grant.ToString(), StringComparison.Ordinal);
            }, "the object has heard of the grant");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_feed_hears_of_later_changes_although_its_subscription_and_the_confirmation_are_lost()
    {
        var set = await SetThereAsync();
        _loss.LoseNext(MessageKinds.Feeds);

        using var growth = Here.WatchGrowth();
        await _loss.LostAsync(MessageKinds.Feeds);
        await set.AddAsync("milk");

        await Eventually.Holds(() => growth.Take().Ids.Contains(set.Id), "the feed has heard of the change");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peers_new_file_is_fetched_although_the_notice_of_its_reference_is_lost()
    {
        var record = await CreateAtAsync(There, seed => Here.Objects.CreateAsync<RecordHandle>(seed), made => made.Id);
        await using var phone = await HhsNode.StartAsync(new() { Peers = [Here.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        var copy = new RecordHandle(await phone.OpenAsync(record.Id));
        var photo = await phone.Attachments.AddAsync(new MemoryStream(new byte[1000]), "photo.jpg");
        _loss.LoseNext("AttachmentNews.Told");

        await copy.SetAsync("photo", photo.ToLiteral());

        await Eventually.Holds(() => _cluster.Store.Journal.Contains(photo.Id, photo.Id), "the photo is fetched");
        await _loss.LostAsync("AttachmentNews.Told");
    }

    private Task<SetHandle> SetThereAsync() => CreateAtAsync(There, seed => Here.Objects.CreateTypeScriptSetAsync(new() { Seed = seed }), made => made.Id);

    // An object's id decides its node, so seeds are tried until it is there.
    private async Task<T> CreateAtAsync<T>(HhsNode node, Func<string, Task<T>> create, Func<T, ContentHash> idOf)
    {
        await _cluster.ReadyAsync();
        while (true)
        {
            var made = await create($"seed {_seeds++}");
            if (await TestCluster.HasAsync(node, idOf(made))) return made;
        }
    }
}
