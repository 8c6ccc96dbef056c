using System.Runtime.CompilerServices;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Peer.Login;
using Hhs.Peer.Objects;
using Hhs.Peer.Sessions;
using Hhs.Peer.Store;
using Hhs.Protocols.Invitation;
using Hhs.Protocols.Presence;

namespace Hhs.Peer;

/// <summary>A whole peer on one thread: keeps replicas in a journal, judges every entry itself, and syncs with other peers.</summary>
/// <remarks>For a browser's tab, and for a command that nobody else hears of.</remarks>
internal sealed class LoopPeer : IObjectHost, IDeviceHost, IAsyncDisposable
{
    private readonly LoopObjects _objects;
    private readonly Connections _connections;
    private readonly LoopBlindRelays _doors;
    private readonly CallRunner _calls;
    private readonly CancellationTokenSource _closed = new();
    private LoginClient? _login;

    /// <summary>Starts. Its identity is kept in the journal.</summary>
    /// <param name="journal">Where replicas are kept; used by nobody else.</param>
    /// <param name="connect">Makes connections.</param>
    /// <param name="verify">Verifies signatures ahead; null to leave all to the code that judges.</param>
    /// <param name="types">The types that it knows; null for those of this library.</param>
    /// <param name="environment">Its clock and randomness; null for the system's.</param>
    public LoopPeer(
        IJournal journal,
        Connect connect,
        VerifySignatures? verify = null,
        TypeRegistry? types = null,
        PeerEnvironment? environment = null)
    {
        environment ??= PeerEnvironment.OfSystem;
        (Journal, Types) = (journal, types ?? TypeRegistry.BuiltIn);
        Identity = environment.Identity ?? IdentityIn(journal, environment.Random);
        Loop = new(() => _objects!.Commit(), failure => Noted?.Invoke($"a step failed: {failure}"), environment);
        _objects = new(
            journal, Identity, Types, Loop, environment, verify,
            opened => _connections!.Offer(opened.Id), why => Noted?.Invoke(why));
        _calls = new(Loop, _objects, environment.AnswerAfter);
        var clock = environment is { IsAlone: false, IsStepped: false } ? environment.Time : null;
        Task<IFrames> DialAsync(Uri address) => _login?.ConnectAsync(connect, address) ?? connect(address);
        PeersChanged += () => _login?.Changed();
        if (environment.WakeUp is { } wakeUp) PeersChanged += wakeUp.Signal;
        _connections = new(_objects, DialAsync, environment.Dialling, clock, () => PeersChanged?.Invoke());
        _doors = new(Loop, Identity, _objects, _connections, connect, () => PeersChanged?.Invoke());
        Names = new(this);
        AttachmentPeers = new LoopTransfers(this, _connections, environment.Time);
        Device = NewDevice(environment);
        if (!environment.IsAlone) BeginToKeep();
        _objects.Refused += why => _connections.Rest(why);
        if (environment.IsAlone) return;
        if (journal.Settings(StoreKeys.Login).Count > 0) _ = Login;   // it chooses the key that signs, also for a write that comes first
        Names.DialKept();
        Loop.Post(_objects.OpenOwed);
        if (!environment.IsStepped) Device.Begin(isOnline: true, _closed.Token);
    }

    /// <summary>Names, joins and background work.</summary>
    public Device Device { get; }

    public EventLoop Loop { get; }

    public IJournal Journal { get; }

    /// <summary>Upkeep of private objects that are not open, and the ends of links.</summary>
    public KeyMaintenance Owed => Device.Owed;

    /// <summary>The types that it knows.</summary>
    public TypeRegistry Types { get; }

    /// <summary>Transfers of attachments with its peers.</summary>
    public IAttachmentPeers AttachmentPeers { get; }

    /// <summary>A page's rules for names, and the peers that it keeps.</summary>
    public LoopNames Names { get; }

    /// <summary>Its side of an app's login. On the event loop.</summary>
    public LoginClient Login => _login ??= new(_objects, _connections, Device);

    /// <summary>The version that each page wrote last in a text or list, by the page's name, the latest at the end.</summary>
    public OrderedDictionary<string, Position> WrittenByPages { get; } = new(StringComparer.Ordinal);

    /// <summary>Who signs what is written here.</summary>
    public SecretKey Identity { get; }

    /// <summary>Called before each read and write of an object, in the caller's context. It throws to refuse the call.</summary>
    public Action? CheckCaller { get; init; }

    /// <summary>A connection has opened or ended. Called on the event loop.</summary>
    public event Action? PeersChanged;

    /// <summary>Something that whoever looks for a fault may want to see. Called on the event loop.</summary>
    public event Action<string>? Noted;

    /// <summary>What the journal has of each object. On the event loop.</summary>
    public IReadOnlyList<ObjectSummary> Objects
    {
        get
        {
            _objects.Commit();   // what was written before is to be seen
            return Journal.Objects;
        }
    }

    /// <summary>What is open of them. On the event loop.</summary>
    public LoopObjects Replicas => _objects;

    /// <summary>Keeps the list of your private objects complete.</summary>
    public PrivateIndexSync Keeper => Device.Keeper;

    /// <summary>The refusal of an invitation that would lead nowhere; null for the words of a page.</summary>
    public string? WhyNobody { get; init; }

    /// <summary>Cancelled when the disposal begins.</summary>
    public CancellationToken Closing => _closed.Token;

    /// <inheritdoc/>
    public IOwnNotes Notes => Owed.Notes;

    /// <inheritdoc/>
    public TimeProvider Time => Loop.Time;

    /// <summary>Stops: what was acknowledged is stored, connections are closed.</summary>
    public async ValueTask DisposeAsync()
    {
        _closed.Cancel();
        await Device.EndAsync().ConfigureAwait(false);
        if (!_objects.AreAlone) SetOnline(false);
        Loop.End(() =>
        {
            if (!_objects.AreAlone) SetOnline(false);   // a sync on another thread may have gone online again
            _objects.Commit();
            _calls.End();
            _objects.End(CallRunner.StoreClosed);
        });
        await Loop.Ended.ConfigureAwait(false);
        Journal.Dispose();
    }

    // Connections

    /// <summary>Its connections. On the event loop.</summary>
    public IReadOnlyList<Session> Sessions => _connections.Sessions;

    /// <summary>How the peers stand that it stays connected to.</summary>
    public IReadOnlyList<PeerState> Peers => _connections.States;

    /// <summary>Connected peers that take part in an object.</summary>
    /// <remarks>Peers that are being dialled are waited for. A relay that hears of the object only now has a moment to fetch it.</remarks>
    public async Task<IReadOnlyList<PeerAddress>> WhoHasAsync(ContentHash id)
    {
        IReadOnlyList<PeerAddress> found = [];
        var (until, isDialling) = (Loop.Now + RelayWithin, false);
        var kept = Peers.Select(peer => PeerAddress.TryParse(peer.Address, out var address, out _) ? address.KeyId : default);
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Keys = [.. kept], EndsAsync = _ => IsKnownAsync() };
        if (await wait.ForAsync(new(this, id)).ConfigureAwait(false)) await IsKnownAsync().ConfigureAwait(false);
        return found;

        async Task<bool> IsKnownAsync()
        {
            await Loop.DoAsync(() => (found, isDialling) = (_connections.WhoHas(id), _connections.IsDialling)).ConfigureAwait(false);
            if (isDialling) until = Loop.Now + RelayWithin;
            if (found.Count > 0) return true;
            if (isDialling) return false;
            return Loop.Now > until || !Peers.Any(peer => peer.IsConnected);
        }
    }

    /// <summary>The addresses at which others can call it, once it is known whether they get through.</summary>
    public async Task<IReadOnlyList<BlindRelayState>> DoorsAsync()
    {
        for (bool areOpening = false; ; await Task.Delay(RelayWithin / 50).ConfigureAwait(false))
        {
            await Loop.DoAsync(() => areOpening = _doors.AreOpening).ConfigureAwait(false);
            if (!areOpening) return _doors.States;
        }
    }

    /// <summary>Stands by at a relay from now on, which passes callers on.</summary>
    public void StandBy(PeerAddress relay) => Now(() => _doors.Add(relay));

    public void AddPeer(PeerAddress address) => Now(() => _connections.Add(address));

    public void RemovePeer(PeerAddress address) => Now(() => _connections.Remove(address));

    /// <summary>Takes a connection that somebody else has made.</summary>
    /// <param name="frames">The connection.</param>
    /// <param name="dialled">Who must be there, for the side that begins; null for the other.</param>
    public void Take(IFrames frames, KeyId? dialled) => Loop.Post(() => _connections.Take(frames, new(dialled)));

    /// <summary>Cuts all connections off, or makes them again.</summary>
    public void SetOnline(bool isOnline) => Now(() =>
    {
        _connections.SetOnline(isOnline);
        _doors.FollowOnline();
    });

    /// <summary>The network may be back.</summary>
    public void DialNow() => Now(() =>
    {
        _connections.DialNow();
        _doors.DialNow();
    });

    // Objects

    /// <summary>Creates an object of any known type from its create payload.</summary>
    /// <param name="createPayload">The payload.</param>
    /// <param name="rules">Rule set that it is to follow, if it is of one of the original's types; null for the one that is assumed.</param>
    /// <param name="isPrivate">Whether only members are to read it.</param>
    public async Task<ObjectHandle> CreateAsync(Literal.Map createPayload, RuleSet? rules = null, bool isPrivate = false)
    {
        string typeId = createPayload.Text("type") ?? "";
        if (isPrivate && PrivateObjects.WhyNot(createPayload, Types) is { } why) throw new HhsException(why);
        if (isPrivate) createPayload = new OwnPerson(Journal, Identity).Seal(createPayload);
        var create = Types.CreateEntry(createPayload, Types.RulesOf(createPayload, rules, _objects.Has));
        var message = new ObjectProtocol.CreateWith(create) { Rules = rules };
        void Say(TaskCompletionSource<object> answer) => _objects.Begin(create).Say(message, answer);
        await InOneGoAsync(() => _calls.SayAsync<ObjectProtocol.Applied>(create.Hash, Say, AnswerWithin, default))
            .ConfigureAwait(false);
        if (isPrivate) Keeper.Look();
        return new(this, create.Hash) { TypeId = typeId };
    }

    /// <summary>A handle of an object that may not be here yet: it is looked for from now on.</summary>
    public async Task<ObjectHandle> FollowAsync(ContentHash id)
    {
        object status = await Loop.GetAsync(() => _objects.Follow(id).Machine.Status).ConfigureAwait(false);
        return new(this, id) { Followed = "", TypeId = (status as ObjectProtocol.Status)?.TypeId ?? "" };
    }

    /// <summary>Takes a part of an object and keeps it up, as a node does: see docs/partial-sync.md.</summary>
    /// <exception cref="HhsException">The whole object is here.</exception>
    public async Task<ObjectHandle> TakePartAsync(ContentHash id, PartTerms terms)
    {
        var why = await Loop.GetAsync(() => _objects.Take(id, terms)).ConfigureAwait(false);
        return why is { } refused ? throw new HhsException(refused) : await FollowAsync(id).ConfigureAwait(false);
    }

    /// <summary>Offers an object to these peers alone, and to those by whose invitation it was joined; null: to everyone.</summary>
    public Task OfferAsync(ContentHash id, IReadOnlyCollection<KeyId>? to) => Loop.DoAsync(() =>
    {
        _objects.Audiences.Set(id, to);
        _connections.Offer(id);
    });

    /// <inheritdoc/>
    public Task DropAsync(ContentHash id) => Device.DropAsync(id);

    /// <inheritdoc/>
    public Task DeleteAsync(ContentHash id) => Loop.DoAsync(() =>
    {
        if (_objects.Drop(id) is { } why) throw new HhsException(why);
        _connections.Offer(id);   // it is not here any more: sessions leave it
    });

    /// <inheritdoc/>
    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => Device.InviteAsync(id, link, cancel);

    // Reads and writes

    /// <summary>Does something on the event loop, and answers when all is stored that it has written or seen.</summary>
    /// <remarks>
    /// Whatever it asks of objects is answered at once, from memory, unless it has to wait for others. So things are done in the order in which they are asked
    /// for, each sees what those before have written, and one commit is enough for many.
    /// </remarks>
    public Task<T> InOneGoAsync<T>(Func<Task<T>> work) => InOneGoAsync(work, null);

    /// <summary>The same for a page, whose writes have its own name and times: pages of one site share a peer.</summary>
    public Task<T> InOneGoAsync<T>(Func<Task<T>> work, StampSettings? stamps) => _calls.RunAsync(work, stamps);

    /// <summary>Stores what was written by now, for what builds on it and is kept elsewhere.</summary>
    /// <exception cref="HhsException">It could not be stored.</exception>
    public Task StoreAsync() => Loop.DoAsync(() =>
    {
        if (_objects.Commit() is { } why) throw new HhsException(why);
    });

    /// <inheritdoc/>
    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default) =>
        IfAllowedAsync(() => _calls.SayAsync<T>(id, answer =>
        {
            if (_objects.Find(id) is { } found) found.Say(message, answer);
            else answer.TrySetResult(ObjectProtocol.NotHere(id));
        }, AnswerWithin, cancel));

    /// <inheritdoc/>
    public Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel)
    {
        void Say(TaskCompletionSource<object> answer) => _objects.Follow(id).Say(ObjectProtocol.Open.Instance, answer);
        return IfAllowedAsync(() => _calls.SayAsync<ObjectProtocol.Status>(id, Say, Timeout.InfiniteTimeSpan, cancel));
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id,
        IObjectDelta delta,
        IObjectQuery? first,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        CheckCaller?.Invoke();
        var reader = new ChangeReader(first);
        using var ending = _calls.Ended.Register(() => reader.Changes.Writer.TryComplete(_calls.ClosedError()));
        await Loop.DoAsync(() =>
        {
            _objects.Commit();   // what was written before is no change any more
            if (_objects.Find(id) is { } found) found.Say(new ObjectProtocol.Subscribe(delta), reader);
            else reader.Changes.Writer.TryComplete(new ObjectNotHereException(id));
        }).ConfigureAwait(false);
        try
        {
            await foreach (object change in reader.Changes.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return change;
        }
        finally
        {
            Loop.Post(() => _objects.Find(id)?.Machine.Forget(reader));
        }
    }

    /// <summary>Those of some entries that were written here since the peer started. Most are not signed, so nobody else can tell.</summary>
    public Task<IReadOnlySet<ContentHash>> WrittenHereAsync(IEnumerable<ContentHash> entries) =>
        Loop.GetAsync<IReadOnlySet<ContentHash>>(() => entries.Where(_objects.Written.Contains).ToHashSet());

    // Attachments. Source: docs/attachments.md, docs/attachments-storage.md.

    /// <summary>The keeper of attachments.</summary>
    public AttachmentKeeper Kept => Device.Kept;

    /// <summary>Adds attachments. Call it outside <see cref="InOneGoAsync{T}(Func{Task{T}})"/>, which would keep all pieces for one commit.</summary>
    public AttachmentWriter AttachmentWriter => field ??= new(this, _objects.Random);

    public AttachmentReader AttachmentReader => field ??= new(this);

    IAttachmentKeeper IAttachmentHost.Kept => Kept;

    TimeProvider IAttachmentHost.Time => Loop.Time;

    TimeSpan IAttachmentHost.FetchTimeout => _objects.PieceWithin;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create);

    // Presence

    /// <summary>The presence of each page that listens to it, by the page's first session. On the event loop.</summary>
    public Dictionary<string, ObjectPresence> PresenceOfPages => field ??= new(StringComparer.Ordinal);

    // Each page says its own.
    string? IPresenceHost.OwnName => null;

    CancellationToken[] IPresenceHost.PresenceEnds => [_closed.Token];

    void IPresenceHost.RequirePresence()
    {
        if (_closed.IsCancellationRequested) throw _calls.ClosedError();
    }

    void IPresenceHost.Tell(PresenceRequest request) => Loop.Post(() => _connections.UsePresence().Asked(request));

    // Services that the device needs from its host

    string IPersonHost.DeviceName => OperatingSystem.IsBrowser() ? "browser" : Environment.MachineName;

    TimeSpan IPersonHost.Patience => LookFor;

    async Task<bool> IPersonHost.HasPeersAsync() =>
        Peers.Count > 0 || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);

    Task<bool> IPersonHost.IsConnectedAsync() => Loop.GetAsync(() => Sessions.Count > 0);

    // What is looked for comes when it comes, as long as the page is open.
    void IPersonHost.Unfollow(ContentHash id)
    {
    }

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => InOneGoAsync(() =>
    {
        _objects.Follow(id).Say(new ObjectProtocol.Take(entries), new TaskCompletionSource<object>());   // the asker looks at what has come
        // Whoever asks next is answered from what is stored.
        return _objects.Commit() is { } why ? throw new HhsException(why) : Task.FromResult(true);
    });

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    // A page has WebSockets and nothing else. Its own invitation comes back to a page whose address has it.
    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        foreach (var inviter in ObjectInvitations.PeersOf(invitation))
        {
            bool isWebSocket = inviter.Endpoint.Scheme is "ws" or "wss";
            if (isWebSocket && inviter.KeyId != Identity.KeyId.Hash) Names.Keep(inviter);
        }
    }

    // A page keeps its peers by itself, and one that it has disconnected stays so.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew)
    {
        if (!isNew) return;
        _objects.Audiences.KeepInviters(invitation.Object, invitation.Peers.Select(inviter => new KeyId(inviter.KeyId)));
        ((IPersonHost)this).Dial(invitation);
    }

    // After the end, the loop refuses what it is given.
    void IDeviceHost.ThrowIfStopped()
    {
    }

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Loop.DoAsync(() =>
    {
        _objects.Commit();
        if (LoopObjects.TryStore(work) is { } why) throw new HhsException(why);
    });

    async Task<ObjectHandle> IDeviceHost.CreateAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        var made = await CreateAsync(create(SystemRandom.NewSeed()), rules, isPrivate).ConfigureAwait(false);
        await StoreAsync().ConfigureAwait(false);   // or a crash could leave the name alone
        return made;
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id) : TakePartAsync(id, part);

    // The connected peers that have the object, and the page's own addresses at blind relays.
    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        var status = await new ObjectHandle(this, id).StatusAsync(cancel).ConfigureAwait(false);
        var (others, doors) = (await WhoHasAsync(id).ConfigureAwait(false), await DoorsAsync().ConfigureAwait(false));
        bool isReachable = others.Count > 0 || doors.Any(door => door.IsOpen);
        if (!isReachable) throw new HhsException(new(RejectCode.InvalidOperation, WhyNobody ?? WhyNoPeer(doors)));
        var ownAddresses = doors.Select(door => door.Address).Take(InvitationCodec.EndpointsMax);
        return new(status.TypeId, [.. others.Take(InvitationCodec.PeersMax - 1), .. ownAddresses], []);
    }

    void IDeviceHost.Note(string what, Exception failure)
    {
        if (failure is not ObjectDisposedException) Noted?.Invoke($"{what}: {failure.Message}");
    }

    // Helpers

    private Device NewDevice(PeerEnvironment environment)
    {
        void Note(Exception failure) => Noted?.Invoke($"attachments are seen to later: {failure.Message}");
        void Post(Action work) => Loop.Post(work);
        return new(this, new(Journal, Identity, Types, this, AttachmentPeers, environment.Time, Post, DeleteAsync, Note)
        {
            Settings = environment.Attachments,
            FreeBytes = environment.FreeBytes,
            Rank = environment.Rank,
            IsStepped = environment.IsStepped,
            IsShared = environment.IsStoreShared,
        }, isInOrder: true, environment.WakeUp);
    }

    private void BeginToKeep()
    {
        _connections.Sought = Kept.Sought;
        _objects.MayName += Kept.Notice;
        _objects.Refused += _ => Kept.Refused();
        _objects.RefusedPieces += Kept.Refused;
        if (Journal is FileJournal file) file.CutOff += id => Loop.Post(() => OnCutOff(id));
        Kept.Begin();
    }

    private void OnCutOff(ContentHash id)
    {
        _objects.CutOff(id);
        foreach (var session in Sessions.ToArray()) if (session.Has(id.ToString())) session.Reopen(id.ToString());
        Kept.LostPieces();
    }

    private Task<T> IfAllowedAsync<T>(Func<Task<T>> work)
    {
        try
        {
            CheckCaller?.Invoke();
        }
        catch (HhsException refused)
        {
            return Task.FromException<T>(refused);
        }
        return InOneGoAsync(work);
    }

    private void Now(Action work)
    {
        if (Loop.IsHere) work();
        else Loop.Post(work);
    }

    private static SecretKey IdentityIn(IJournal journal, IRandomSource random)
    {
        if (journal.TryGetSetting(StoreKeys.Identity, out var seed)) return SecretKey.FromSeed(seed.Span);
        var made = SecretKey.Generate(random);
        byte[] bytes = new byte[SecretKey.SeedBytes];
        made.CopySeedTo(bytes);
        journal.PutSetting(StoreKeys.Identity, bytes);
        return made;
    }

    private static string WhyNoPeer(IReadOnlyList<BlindRelayState> doors) =>
        $"an invitation would not work: no connected peer has the object, and {(doors.Count == 0
            ? "this page uses no relay. Name a relay with open({ peers }), or a blind relay with open({ via })"
            : $"peers cannot reach this page: {string.Join("; ", doors.Select(door => door.Trouble))}. Invite again when hhs.doors() shows one that is open")}";

    private static readonly TimeSpan RelayWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LookFor = TimeSpan.FromSeconds(10);
}
