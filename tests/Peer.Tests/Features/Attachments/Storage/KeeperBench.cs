using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A keeper over real objects, on one thread and a virtual clock. Its peers are scripted.</summary>
internal sealed class KeeperBench : IAttachmentHost, IAttachmentPeers
{
    private readonly Dictionary<ContentHash, IReadOnlyList<Entry>> _logs = [];
    private LoopPeer? _other;

    public KeeperBench(AttachmentSettings? settings = null, IJournal? journal = null)
    {
        (Settings, Journal) = (settings ?? new(), journal ?? new MemoryJournal());
        Start();
    }

    public event Action<KeyId>? PeerJoined;

    public SteppedClock Clock { get; } = new();

    public IJournal Journal { get; }

    public AttachmentSettings Settings { get; }

    public LoopPeer Peer { get; private set; } = null!;

    public AttachmentManager Keeper { get; private set; } = null!;

    /// <summary>The connected peers, the nearest first.</summary>
    public List<ScriptedPeer> Peers { get; } = [];

    /// <summary>Each fetch, offer and reminder, in order.</summary>
    public List<(string What, ContentHash Id, ScriptedPeer Peer)> Calls { get; } = [];

    public List<Exception> Failures { get; } = [];

    public Func<long?> FreeBytes { get; set; } = () => null;

    /// <summary>The rank from the next start on.</summary>
    public CopyRank Rank { get; set; }

    /// <summary>Whether other processes may write to the store, from the next start on.</summary>
    public bool IsShared { get; set; }

    IAttachmentManager IAttachmentHost.Manager => Keeper;

    TimeProvider IAttachmentHost.Time => Clock;

    TimeSpan IAttachmentHost.FetchTimeout => TimeSpan.FromSeconds(30);

    /// <summary>Starts again from the store, as after a kill.</summary>
    /// <param name="identity">Another key than the store's.</param>
    /// <param name="isKept">Whether the keeper works; false for a short command.</param>
    public void Start(SecretKey? identity = null, bool isKept = true)
    {
        Keeper?.Stop();
        PeerJoined = null;
        var peer = Peer = NewPeer(Journal, identity);
        Task Drop(ContentHash id) => peer.DropAsync(id);
        Keeper = new(new(Journal, peer.Identity, peer.Types, peer, this, Clock, work => peer.Loop.Post(work), Drop, Failures.Add)
        {
            Settings = Settings, IsStepped = true, FreeBytes = () => FreeBytes(), Rank = Rank, IsShared = IsShared,
        });
        peer.Replicas.MayReferenceAttachments += Keeper.OnObjectChanged;
        if (isKept) Keeper.Start();
    }

    public void Run(Task task)
    {
        var until = Clock.GetUtcNow().AddHours(1);
        while (!task.IsCompleted) Assert.True(Clock.FireNext() && Clock.GetUtcNow() < until, "the wait does not end");
        task.GetAwaiter().GetResult();
    }

    public T Run<T>(Task<T> task)
    {
        Run((Task)task);
        return task.GetAwaiter().GetResult();
    }

    public void Pass(double days = 0, double seconds = 0) => Clock.Pass(TimeSpan.FromDays(days) + TimeSpan.FromSeconds(seconds));

    public ScriptedPeer Connect(bool isRelay = false, params Attachment[] having)
    {
        var peer = new ScriptedPeer(new(ContentHash.Of([(byte)Peers.Count, (byte)Calls.Count])), isRelay);
        peer.Has.UnionWith(having.Select(one => one.Id));
        Peers.Add(peer);
        Join(peer);
        return peer;
    }

    public void Join(ScriptedPeer peer) => PeerJoined?.Invoke(peer.Key);

    public Attachment Add(int size = 100) => Add(this, size);

    /// <summary>An attachment that was added on another device.</summary>
    public Attachment AddElsewhere(int size = 100)
    {
        var attachment = Add(_other ??= NewPeer(new MemoryJournal(), identity: null), size);
        _logs[attachment.Id] = Run(_other.AskAsync<ObjectProtocol.Log>(attachment.Id, new ObjectProtocol.GetLog(0, int.MaxValue))).Entries;
        return attachment;
    }

    public void TakeFrom(KeeperBench other, ContentHash id) =>
        Run(((IPersonHost)Peer).ImportAsync(id, other.Run(other.Peer.AskAsync<ObjectProtocol.Log>(id, new ObjectProtocol.GetLog(0, int.MaxValue))).Entries));

    public IReadOnlyList<Entry> LogOf(Attachment attachment) => _logs[attachment.Id];

    public static Attachment OfNothing(int number, long size = 100) =>
        Attachment.Create(ContentHash.Of(BitConverter.GetBytes(number)), new byte[32], "x", size, type: null, preview: null);

    public ObjectHandle NewMap(bool isPrivate = false) => Run(Peer.CreateAsync(RecordPayloads.Create(SystemRandom.NewSeed()), isPrivate: isPrivate));

    /// <summary>Writes an item as a typed map does.</summary>
    public ContentHash Put(ObjectHandle map, string key, Literal.Map item) => Write(map, new MapMessages.Put([new StoredItem(key, itself: true, item)]));

    public ContentHash Put(ObjectHandle map, string key, Attachment photo) => Put(map, key, Literal.Map.Of(("Name", key), ("Photo", photo.ToLiteral())));

    public ContentHash Write(ObjectHandle obj, IObjectCommand command) => Run(new ObjectHandle(Peer, obj.Id).ApplyAsync(command));

    public bool Has(Attachment attachment) => Journal.ReadIndex(attachment.Id).Count() == attachment.PieceCount + 1;

    public IEnumerable<ContentHash> Ids(string what) => Calls.Where(call => call.What == what).Select(call => call.Id);

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => Peer.CreateAsync(create);

    Task<T> IAttachmentHost.AskAsync<T>(ContentHash id, object message, CancellationToken cancel) => Peer.AskAsync<T>(id, message, cancel);

    Task<IReadOnlyList<KeyId>> IAttachmentPeers.SyncingPeersAsync(ContentHash id, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<KeyId>>([.. Peers.Where(peer => peer.Syncs(id)).Select(peer => peer.Key)]);

    Task<IReadOnlyList<KeyId>> IAttachmentPeers.PersistentPeersAsync(CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<KeyId>>([.. Peers.Where(peer => peer.IsRelay).Select(peer => peer.Key)]);

    Task<IReadOnlyList<NearPeer>> IAttachmentPeers.PeersAsync(ContentHash? takingPartIn, CancellationToken cancel) => Task.FromResult<IReadOnlyList<NearPeer>>(
    [
        .. Peers.Where(peer => takingPartIn is { } id ? peer.Syncs(id) : peer.IsRelay)
            .Select(peer => new NearPeer(peer.Key, IsThroughDoor: false, TimeSpan.Zero, peer.IsRelay ? peer.Rank : CopyRank.Listening, peer.Starts)),
    ]);

    async Task<Transfer> IAttachmentPeers.FetchAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel)
    {
        var peer = await CallAsync("fetch", attachment, from, cancel).ConfigureAwait(false);
        if (peer.IsSilent) return new(TransferOutcome.Silent);
        if (peer.Line is { } line) await line.CarryAsync(peer.Has.Contains(attachment) ? _logs[attachment] : null, cancel).ConfigureAwait(false);
        if (!peer.Has.Contains(attachment) || AttachmentPayloads.PieceCountOf(_logs[attachment][0].Payload) > piecesMax) return new(TransferOutcome.No);
        await ((IPersonHost)Peer).ImportAsync(attachment, _logs[attachment]).ConfigureAwait(false);
        return new(TransferOutcome.Whole, PeerHasAll: true);
    }

    async Task<Transfer> IAttachmentPeers.OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel)
    {
        var peer = await CallAsync("offer", attachment, to, cancel).ConfigureAwait(false);
        if (peer.IsSilent) return new(TransferOutcome.Silent);
        if (peer is { IsRelay: true, IsFull: false }) peer.Has.Add(attachment);
        if (peer.Has.Contains(attachment)) return new(TransferOutcome.Whole, PeerHasAll: true);
        return new(peer.IsRelay ? TransferOutcome.Declined : TransferOutcome.No);
    }

    async Task<bool> IAttachmentPeers.RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel) =>
        !(await CallAsync("remind", attachment, peer, cancel).ConfigureAwait(false)).IsSilent;

    private async Task<ScriptedPeer> CallAsync(string what, ContentHash id, KeyId key, CancellationToken cancel)
    {
        var peer = Peers.Single(one => one.Key == key);
        Calls.Add((what, id, peer));
        var answered = new TaskCompletionSource();
        using var cancelled = cancel.Register(() => answered.TrySetCanceled(cancel));
        var after = peer.IsSilent ? TimeSpan.FromSeconds(30) : peer.AnswersIn;
        using var timer = Clock.CreateTimer(_ => answered.TrySetResult(), null, after, Timeout.InfiniteTimeSpan);
        await answered.Task.ConfigureAwait(false);
        return peer;
    }

    private Attachment Add(IAttachmentHost host, int size) =>
        Run(new AttachmentWriter(host, SystemRandom.Instance)
            .AddAsync(new MemoryStream(new byte[size]), "fern.jpg", type: null, preview: null, progress: null, default));

    private LoopPeer NewPeer(IJournal journal, SecretKey? identity) => new(journal, _ => throw new NotSupportedException(), environment:
        new(Clock, SystemRandom.Instance, IsStepped: true) { IsOffline = true, IsSerial = true, Identity = identity });
}

/// <summary>A peer: one that is a relay is stayed connected to, and takes offers.</summary>
internal sealed record ScriptedPeer(KeyId Key, bool IsRelay)
{
    public HashSet<ContentHash> Has { get; } = [];

    public CopyRank Rank { get; init; } = CopyRank.Relay;

    /// <summary>Null if a fetch takes no time.</summary>
    public PieceLine? Line { get; set; }

    public bool TakesPart { get; set; } = true;

    public bool IsSilent { get; set; }

    public bool IsFull { get; set; }

    public TimeSpan AnswersIn { get; set; } = TimeSpan.FromSeconds(0.01);

    /// <summary>Objects in which it takes no part.</summary>
    public HashSet<ContentHash> Lacks { get; } = [];

    public ulong Starts { get; private set; }

    public bool Syncs(ContentHash id) => TakesPart && !Lacks.Contains(id);

    public void LoseDisk()
    {
        Has.Clear();
        Starts++;
    }
}
