using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Stores each object's allow list (the peers that may sync the object). Passes the lists to the mesh (the connection manager), which enforces them.
/// It does the same for the marks of the objects that the user has not shared.
/// </summary>
/// <remarks>
/// An app's server has a list for each collection, which names only the server's own key. So it reads a list only when the object's topic opens,
/// and reports such an object as hidden. It lists its other objects when it first may meet a peer.
/// </remarks>
internal sealed class AllowListsActor : HandlerActor, IWithTimers
{
    private readonly IJournal _journal;
    private readonly IActorRef _mesh;
    private readonly Server? _server;
    private readonly UnsharedTopics _unshared;
    private readonly Dictionary<ContentHash, IActorRef> _followers = [];
    private readonly Dictionary<ContentHash, byte[]> _applied = [];
    private IActorRef _objects = ActorRefs.Nobody;
    private byte[]? _hiddenList;   // Null if no object is hidden.
    private bool _hasListed, _isReloadQueued;

    // The actor runs on a dedicated thread, because it calls the store directly and those calls can block.
    public static Props Props(IJournal journal, IActorRef mesh, Server? server, IReadOnlySet<ContentHash> unshared) =>
        Akka.Actor.Props.Create(() => new AllowListsActor(journal, mesh, server, unshared)).WithDispatcher("hhs.journal.dispatcher");

    public AllowListsActor(IJournal journal, IActorRef mesh, Server? server, IReadOnlySet<ContentHash> unshared)
    {
        ActorNote.Begin(Context, "stores the allow lists of objects");
        (_journal, _mesh, _server, _unshared) = (journal, mesh, server, new(journal, mesh, unshared));
        _hiddenList = server is null ? null : new Audience.Keys([server.Key]).Write();
        Receive<Follow>(follow =>
        {
            _objects = follow.Objects;
            if (server is null) Apply(journal.SettingsById(StoreKeys.Audience).Select(stored => (stored.Id, (byte[]?)stored.Text.ToArray())));
        });
        Receive<Set>(OnSet);
        Receive<SetShared>(OnSetShared);
        ReceiveWithRetry<MeshProtocol.JoinedById>(joined => NotifyCluster(_unshared.Share(joined.Topic)));
        ReceiveWithRetry<MeshProtocol.ReadUnshared>(read => _unshared.Read(read.Topics));
        Receive<SharedSettings.Reload>(_ =>
        {
            // One reload serves all requests in the mailbox.
            if (!_isReloadQueued) Self.Tell(new ReloadNow());
            _isReloadQueued = true;
        });
        Receive<ReloadNow>(_ => Reload());
        Receive<Get>(get => Sender.Tell(Of(_journal, get.Object)));
        ReceiveWithRetry<SharedSettings.ReloadAllowList>(reload => Reload(reload.Object));
        ReceiveWithRetry<MeshProtocol.ReadPolicies>(read => ReadPolicies(read.Topics));
        ReceiveWithRetry<MeshProtocol.ListStored>(list =>
        {
            if (list.WithHidden) _hiddenList = null;
            ListStored(new MeshProtocol.StoredListed());
        });
    }

    /// <summary>Describes an app's server.</summary>
    /// <param name="Key">The server's key.</param>
    /// <param name="IsShared">Whether the server runs in a cluster, which lists its objects itself.</param>
    internal sealed record Server(KeyId Key, bool IsShared);

    private sealed record ReloadNow;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Sets an object's allow list. The reply is <see cref="Status.Success"/>, after the list has been stored.</summary>
    internal sealed record Set(ContentHash Object, Audience Audience);

    /// <summary>Shares an object, or marks a new one as unshared. The reply is <see cref="Status.Success"/>, or a refusal if the store fails.</summary>
    internal sealed record SetShared(ContentHash Object, bool IsShared);

    /// <summary>Asks for an object's allow list. The reply is an <see cref="Audience"/>.</summary>
    internal sealed record Get(ContentHash Object);

    /// <summary>
    /// Reports that the object registry has started. From then on, this actor can query permissions objects for the allow lists that are derived from them.
    /// </summary>
    internal sealed record Follow(IActorRef Objects);

    /// <summary>
    /// Returns the stored allow lists as messages for the mesh (the connection manager), which needs them before it syncs any object.
    /// A list that is derived from a permissions object allows no peer until that object has been read.
    /// </summary>
    public static IEnumerable<object> InitialPolicies(IJournal journal, ILoggingAdapter log)
    {
        foreach (var (id, audience) in Stored(journal))
        {
            yield return new MeshProtocol.SetPolicy(id, audience is Audience.Keys ? PolicyOf(audience) : TopicPolicy.Nobody);
            if (audience is Audience.Keys { KeyIds.Count: 0 })
                log.Warning("Object {0} is shared with no peer: its stored allow list is empty or unreadable", id);
        }
    }

    /// <summary>Reads an object's allow list from the store. Without a stored list, every peer is allowed.</summary>
    public static Audience Of(IJournal journal, ContentHash id) =>
        journal.TryGetSetting(StoreKeys.Audience + id, out var text) ? Parse(text) : new Audience.Everyone();

    private static IEnumerable<(ContentHash Id, Audience Audience)> Stored(IJournal journal) =>
        journal.SettingsById(StoreKeys.Audience).Select(stored => (stored.Id, Parse(stored.Text)));

    // Parses a stored allow list. An unreadable list is treated as empty, because allowing no peer is safer than allowing every peer.
    private static Audience Parse(ReadOnlyMemory<byte> text) => Audience.Read(text.Span) ?? new Audience.Keys([]);

    // The mesh asks only once, so its request must outlast an outage of the store.
    private void ReceiveWithRetry<T>(Action<T> handler) where T : notnull => Receive<T>(request =>
    {
        try
        {
            handler(request);
        }
        catch (JournalException failure)
        {
            Context.GetLogger().Warning("Allow lists cannot be read now: {0}", failure.Message);
            Timers.StartSingleTimer(new object(), request, RetryDelay);
        }
    });

    private void OnSet(Set set)
    {
        byte[]? text = set.Audience is Audience.Everyone ? null : set.Audience.Write();
        ReadOnlyMemory<byte>? value = null;
        if (text is not null) value = text;
        _journal.PutSetting(StoreKeys.Audience + set.Object, value);
        Apply([(set.Object, text)]);
        NotifyCluster(_unshared.Share(set.Object));
        if (_server is { IsShared: false } && !IsHidden(text) && _journal.TryGetSummary(set.Object, out _)) Offer([set.Object], then: null);
        Context.System.EventStream.Publish(new SharedSettings.AllowListSet(set.Object));
        Sender.Tell(new Status.Success(null));
    }

    private void OnSetShared(SetShared set)
    {
        try
        {
            NotifyCluster(set.IsShared ? _unshared.Share(set.Object) : _unshared.Withhold(set.Object));
            Sender.Tell(new Status.Success(null));
        }
        catch (JournalException failure)
        {
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.NotStored, $"the journal refused: {failure.Message}")));
        }
    }

    private static void NotifyCluster(IReadOnlyList<ContentHash> changed)
    {
        foreach (var id in changed) Context.System.EventStream.Publish(new SharedSettings.AllowListSet(id));
    }

    private void ReadPolicies(IReadOnlyList<ContentHash> ids)
    {
        var stored = _journal.GetSettings([.. ids.Select(id => StoreKeys.Audience + id)]);
        _unshared.Read([.. ids.Where(id => !stored.ContainsKey(StoreKeys.Audience + id))]);
        Apply(ids.Select(id => (id, stored.TryGetValue(StoreKeys.Audience + id, out var text) ? text.ToArray() : null)));
    }

    // Applies the allow lists of all stored objects that are not hidden, and has their topics opened.
    private void ListStored(object? then)
    {
        // Objects are listed first, because an object's allow list is stored before its first entry.
        var objects = _journal.ReplicatedObjectsFrom(0).Select(stored => stored.ObjectId).ToHashSet();
        var lists = new Dictionary<ContentHash, byte[]>();
        foreach (var (id, text) in _journal.SettingsById(StoreKeys.Audience))
        {
            if (IsHidden(text.Span)) objects.Remove(id);
            else lists.Add(id, text.ToArray());
        }
        _unshared.ReadAll();
        Apply(objects.Select(id => (id, lists.GetValueOrDefault(id))));
        if (!_server!.IsShared) Offer([.. PrivateObjects.HomeAndSmallestFirst(_journal.GetSummaries(objects).Values, _journal)], then);
        else if (then is not null) _mesh.Tell(then);
        _hasListed = true;
    }

    private void Offer(IReadOnlyList<ContentHash> ids, object? then)
    {
        var attachments = _journal.GetSettings([.. ids.Select(id => StoreKeys.AttachmentPieces + id)]);
        _objects.Tell(new ObjectsProtocol.OfferStored(ids, ids.Where(id => attachments.ContainsKey(StoreKeys.AttachmentPieces + id)).ToHashSet(), then));
    }

    // Applies the allow lists that another process has changed in a shared store.
    private void Reload()
    {
        _isReloadQueued = false;
        var stored = _journal.SettingsById(StoreKeys.Audience).ToDictionary(s => s.Id, s => s.Text);
        var changed = stored.Where(list => !_applied.TryGetValue(list.Key, out byte[]? before) || !list.Value.Span.SequenceEqual(before));
        (ContentHash, byte[]?)[] removed = [.. _applied.Keys.Where(id => !stored.ContainsKey(id)).Select(id => (id, (byte[]?)null))];
        Apply([.. changed.Select(list => (list.Key, (byte[]?)list.Value.ToArray())), .. removed]);
        _unshared.ReadAll();
        if (_hasListed && !_server!.IsShared) ListStored(then: null);
    }

    private void Reload(ContentHash id)
    {
        byte[]? text = _journal.TryGetSetting(StoreKeys.Audience + id, out var stored) ? stored.ToArray() : null;
        byte[]? before = _applied.GetValueOrDefault(id);
        bool isSame = text is null ? before is null : before is not null && text.AsSpan().SequenceEqual(before);
        if (!isSame) Apply([(id, text)]);
        _unshared.Read([id]);
    }

    // A null text allows every peer.
    private void Apply(IEnumerable<(ContentHash Id, byte[]? Text)> lists)
    {
        List<(ContentHash, TopicPolicy?)> policies = [];
        List<(ContentHash Id, Audience.Holders Holders)> derived = [];
        foreach (var (id, text) in lists)
        {
            if (_followers.Remove(id, out var before)) Context.Stop(before);
            // Only a cluster reloads regularly, so only it needs to remember the lists of hidden objects.
            if (text is null || (IsHidden(text) && !_server!.IsShared)) _applied.Remove(id);
            else _applied[id] = text;
            var audience = text is null ? new Audience.Everyone() : Parse(text);
            policies.Add((id, IsHidden(text) ? null : PolicyOf(audience)));
            if (audience is Audience.Holders holders) derived.Add((id, holders));
        }
        if (policies.Count > 0) _mesh.Tell(new MeshProtocol.SetPolicies(policies));
        foreach (var (id, holders) in derived) _followers[id] = Context.StartActor(HoldersActor.Props(id, holders, _mesh, _objects));
    }

    private bool IsHidden(ReadOnlySpan<byte> text) => _hiddenList is not null && text.SequenceEqual(_hiddenList);

    private static TopicPolicy PolicyOf(Audience audience) => audience switch
    {
        Audience.Everyone => TopicPolicy.Everyone,
        Audience.Keys(var keys) => new([.. keys]),
        _ => TopicPolicy.Nobody,
    };

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
}
