using System.Text;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tracker;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Lets <see cref="Device"/>, and the other code that nodes share with event-loop peers, use a node.</summary>
internal sealed class NodeDeviceHost(NodeRuntime node) : IDeviceHost
{
    private readonly NodeClient _client = node.Client;

    public IJournal Journal => node.Ready.Journal;

    public SecretKey Identity => node.Ready.Identity;

    public string DeviceName => Environment.MachineName;

    public TimeSpan PeerTimeout => node.Settings.Objects.FetchTimeout;

    public TimeSpan FetchTimeout => _client.FetchTimeout;

    public TimeProvider Time => TimeProvider.System;

    public IAttachmentManager Manager => node.Device.Attachments;

    public void ThrowIfStopped() => _client.ThrowIfStopped();

    public Task<T> EnterStoreAsync<T>(Func<Task<T>> work) => node.Scheduler.EnterAsync(work);

    public Task WithStoreAsync(Action work, CancellationToken cancel = default) => node.Scheduler.CallAsync(work, cancel);

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel) => _client.AskAsync<T>(id, message, cancel);

    public async Task<bool> HasPeersAsync()
    {
        bool knowsPeers = _client.KnowsPeers || node.Settings.Peers.Count + node.Settings.Trackers.Count > 0;
        return knowsPeers || await IsConnectedAsync().ConfigureAwait(false);
    }

    public async Task<bool> IsConnectedAsync() => (await node.Peers.ListAsync().ConfigureAwait(false)).Count > 0;

    // Joining adds the inviters too, but the app has not chosen those.
    public Task<IReadOnlyList<KeyId>> ConfiguredPeersAsync() => EnterStoreAsync(() =>
    {
        var added = _client.AddedPeers.Keys.Select(peer => peer.KeyId).Except(new StoredInviters(Journal).Keys);
        return Task.FromResult<IReadOnlyList<KeyId>>([.. node.Settings.Peers.Select(peer => peer.KeyId).Union(added).Select(key => new KeyId(key))]);
    });

    public void Dial(ObjectInvitation invitation)
    {
        KeyId[] keys = [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))];
        if (node.Addresses.IsOnLan) node.Peers.SearchLan(invitation.Object, keys, startDiscovery: false);
        foreach (var peer in ObjectInvitations.PeersOf(invitation)) node.Peers.Add(peer);
        foreach (var tracker in invitation.Trackers)
        {
            if (TrackerAddress.TryParse(tracker.ToString(), out var address, out _)) node.Peers.AddTracker(address);
        }
    }

    // `isNew` is ignored: a node forgets its peers on restart, so it must also dial them for an invitation that it accepted earlier.
    public void DialInviters(ObjectInvitation invitation, bool isNew) => Dial(invitation);

    public Task<ObjectSources> SourcesAsync(ContentHash id, CancellationToken cancel) => node.Addresses.SourcesAsync(node.Objects, id, cancel);

    public Task<ObjectHandle> FollowAsync(ContentHash id) => FollowAsync(id, null, CancellationToken.None);

    public Task<ObjectHandle> FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? node.Objects.FollowAsync(id, "", cancel) : node.Parts.OpenPartAsync(id, part, cancel);

    public void Unfollow(ContentHash id) => node.Objects.Unfollow(id);

    public Task ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => node.Objects.TakeAsync(id, entries, null, CancellationToken.None);

    public Task NameAsync(string name, ContentHash id) => node.Device.MoveNameAsync(name, id);

    public Task CreateAsync(Literal.Map create, CancellationToken cancel) => node.Objects.CreateAsync(create, isPrivate: false, null, cancel);

    public async Task<ObjectHandle> CreateAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        if (isPrivate && node.IsShared)
        {
            throw HhsException.Invalid(
                $"'{name}' does not exist, and a cluster cannot create a private object on demand: create it once with 'hhs create ... {name} --private'");
        }
        // The seed determines the new object's id. In a cluster, derive the seed from the name, so that two nodes that get the same request
        // at once create the same object.
        string seed = node.IsShared
            ? (await _client.AskAsync<NodeProtocol.Seed>(new NodeProtocol.GetSeed(name), null, cancel).ConfigureAwait(false)).Text
            : SystemRandom.NewSeed();
        var payload = create(seed);
        var request = new ObjectsProtocol.Create(payload) { Rules = rules, IsPrivate = isPrivate };
        // The seed of a cluster is as secret as a random one, but does not look like one.
        if (node.IsShared && !GroupType.IsCreate(payload)) await node.Objects.WithholdAsync(request).ConfigureAwait(false);
        // Ignore cancellation here. A cancelled call could still create the object, but the caller would not get to store its name.
        var created = await node.Objects.CreateAsync(request, CancellationToken.None).ConfigureAwait(false);
        return node.IsShared && GroupType.IsCreate(payload) ? await AgreeOnAsync(name, created).ConfigureAwait(false) : created;
    }

    public Task DropAsync(ContentHash id) => node.Device.DropAsync(id);

    public async Task DeleteAsync(ContentHash id)
    {
        Unfollow(id);
        _client.Node.Tell(new RelayProtocol.Drop(id));
        await _client.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id)).ConfigureAwait(false);
        _client.Node.Tell(new PeerExchangeActor.Forget(id));
        // Delete the object's allow list too. The way to do that is to set it to Everyone.
        // This step comes last, because the list must keep other peers out until the object is gone.
        await node.Peers.OfferToAsync(id, new Audience.Everyone()).ConfigureAwait(false);
    }

    // The id of an encrypted object cannot be derived from its name, so nodes that get the same request at once create different objects.
    // They agree on the first one that gets the name. The others stay empty and without a name.
    private async Task<ObjectHandle> AgreeOnAsync(string name, ObjectHandle created)
    {
        var (setting, value) = new LocalNames(Journal).SettingFor(name, created.Id);
        var first = created.Id;
        await WithStoreAsync(() => first = ContentHash.Parse(Encoding.ASCII.GetString(FirstSetting.ReadOrCreate(Journal, setting, () => value!).Span)))
            .ConfigureAwait(false);
        return first == created.Id ? created : await FollowAsync(first).ConfigureAwait(false);
    }

    // Logs expected failures at Info level, and all others as errors.
    // Expected failures can repeat endlessly: a revoked device, for example, gets the same refusal at every attempt.
    public void LogFailure(string message, Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) _client.System.Log.Info("{0}: {1}", message, failure.Message);
        else _client.System.Log.Error(failure, "{0}", message);
    }
}
