using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Loop;

/// <summary>Answers peers for an object that is not loaded, from its stored heads alone.</summary>
/// <remarks>
/// A peer that announces the same heads needs nothing more. Other messages are buffered until <see cref="LoadScheduler"/> has loaded the object.
/// Its driver then takes over the peers and those messages, so a peer notices only a delay.
/// </remarks>
internal sealed class UnloadedObject(ContentHash id, Position heads, long entryCount, OpenObjects objects) : ISyncTarget
{
    private readonly List<JoinedPeer> _peers = [];

    public ContentHash Id => id;

    public Position Heads => heads;

    /// <summary>Whether the object is a group. Its heads say nothing about its data, so each peer that joins has it loaded.</summary>
    public bool IsGroup { get; init; }

    /// <summary>Whether a peer has sent a message that only the loaded object can handle.</summary>
    public bool HasMessages => _peers.Exists(peer => peer.Messages.Count > 0);

    public SyncProgress Progress
    {
        get
        {
            int differing = _peers.Count(peer => peer.Messages.Count > 0);
            int agreeing = _peers.Count(peer => peer is { HasAgreed: true, Messages: [] });
            int unheard = _peers.Count(peer => !peer.IsHeard && objects.Loop.Now - peer.JoinedAt < AnnouncementTimeout);
            return new(agreeing + differing, unheard, differing, 0, IsUnderWay: false) { Untaken = agreeing > 0 ? 0 : heads.Count };
        }
    }

    /// <summary>Returns whether stored heads are enough for a peer. They are not for a TypeScript peer, which needs pacing.</summary>
    public static bool Supports(ISyncConnection connection) =>
        connection.CreateJoinedInput(default) is { Kind: PeerKind.Native, TakesEntries: true };

    /// <summary>Returns whether the peer with this key has announced the stored heads on its current connection.</summary>
    public bool IsConfirmedBy(KeyId key) => _peers.FindLast(peer => peer.Connection.CreateJoinedInput(default).KeyId == key)?.HasAgreed == true;

    public void OnPeerJoined(ISyncConnection connection)
    {
        _peers.Add(new(connection, objects.Loop.Now) { HasRequest = IsGroup });
        Announce(connection, IsStaged ? HeadsAndRoot : heads);
    }

    public void OnPeerLeft(PeerId peer) => _peers.RemoveAll(joined => joined.Connection.Peer == peer);

    public void OnMessage(PeerId peer, ReadOnlyMemory<byte> message)
    {
        if (_peers.Find(joined => joined.Connection.Peer == peer) is not { } sender) return;
        var decoded = Decode(message);
        if (decoded is SyncMessage.Prune) return;
        var announced = (decoded as SyncMessage.NewFrontier)?.Frontier;
        bool mayBeFirstStage = IsStaged && !sender.IsHeard && announced is not null;
        if (mayBeFirstStage) Announce(sender.Connection, heads);
        if (announced is not null && (announced.Equals(heads) || announced.Equals(HeadsAndRoot)) && !sender.HasRequest)
        {
            sender.HasAgreed = true;
            sender.Messages.Clear();
            objects.Hooks?.OnSyncActivity(id);
            return;
        }
        sender.Messages.Add(message.ToArray());
        sender.HasRequest |= announced is null && !EntriesMessage.IsAnnouncement(message.Span);
        if (sender.Messages.Count > MessagesMax || sender.Messages.Sum(bytes => bytes.Length) > BufferBytesMax) objects.GetOrOpen(id);
        else if (mayBeFirstStage) objects.Loop.Schedule(AnnouncementTimeout, () => objects.Loading.Enqueue(this, isRequested: false));
        else objects.Loading.Enqueue(this, sender.HasRequest);
    }

    /// <summary>Takes over the peers of the object's driver. All of them must have announced the stored heads.</summary>
    public void TakeOver(FullCopyDriver driver)
    {
        ISyncConnection[] connections = [.. driver.Peers];
        foreach (var connection in connections)
        {
            _peers.Add(new(connection, objects.Loop.Now) { HasAgreed = true });
            connection.Redirect(this);
        }
        // The driver delays its confirmation of received entries, so a peer may still be waiting for it.
        foreach (var connection in connections)
        {
            if (driver.Sync!.OwesFrontier(connection.Peer)) Announce(connection, heads);
        }
    }

    /// <summary>Passes the peers and their buffered messages to the loaded object.</summary>
    public void HandOver(ObjectDriver driver)
    {
        while (_peers is [var peer, ..])
        {
            _peers.RemoveAt(0);
            peer.Connection.Redirect(driver);
            driver.OnPeerJoined(peer.Connection);
            // A peer does not repeat its heads, so its announcement is recreated.
            if (peer.HasAgreed && IsStaged) driver.OnMessage(peer.Connection.Peer, Encode(HeadsAndRoot));
            if (peer.HasAgreed) driver.OnMessage(peer.Connection.Peer, Encode(heads));
            foreach (byte[] message in peer.Messages) driver.OnMessage(peer.Connection.Peer, message);
        }
    }

    // A loaded object announces a long history in stages, so its first announcement is not its real heads.
    private bool IsStaged => entryCount > objects.Sync.NativeStageEntries;

    // The same version as the heads, in another form. A loaded object does not answer an announcement that equals its own heads.
    // It does answer this one, and skips its remaining stages.
    private Position HeadsAndRoot => Position.Of([.. heads.Union([id])]);

    private void Announce(ISyncConnection to, Position frontier) => to.Send(id.ToString(), Encode(frontier), () => { });

    private static byte[] Encode(Position frontier) => EntriesWriter.EncodeAnnouncement(frontier, []);

    // Returns null for a message that is large, malformed or has entries. The loaded object then reads it, and penalizes its sender if necessary.
    private SyncMessage? Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > AnnouncementBytesMax) return null;
        if (!EntriesMessage.IsAnnouncement(bytes.Span))
        {
            if (!SyncMessage.TryDecode(bytes.Span, out var message, out _)) return null;
            return message is SyncMessage.NewFrontier other && other.DagId != id ? null : message;
        }
        if (!EntriesMessage.TryOpen(bytes, out var packed, out _) || !packed.TryRead(out var entries, out var frontier, out _)) return null;
        return entries.Count == 0 ? new SyncMessage.NewFrontier(id, frontier) : null;
    }

    private sealed record JoinedPeer(ISyncConnection Connection, TimeSpan JoinedAt)
    {
        /// <summary>Whether the peer has announced the stored heads. <see cref="Messages"/> came after that.</summary>
        public bool HasAgreed { get; set; }

        public List<byte[]> Messages { get; } = [];

        /// <summary>Whether one of the messages is not an announcement, so that the peer may be waiting for a response.</summary>
        public bool HasRequest { get; set; }

        public bool IsHeard => HasAgreed || Messages.Count > 0;
    }

    // The buffer of one peer. When it is full, the object is loaded at once.
    private const int MessagesMax = 16, BufferBytesMax = 64 << 10;
    private const int AnnouncementBytesMax = 4 << 10;   // Enough for the 64 heads that a store keeps.
    private static readonly TimeSpan AnnouncementTimeout = TimeSpan.FromSeconds(5);
}
