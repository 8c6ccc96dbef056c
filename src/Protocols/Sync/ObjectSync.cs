namespace Hhs.Protocols;

/// <summary>Syncs one object, starting from only its id. It downloads the create entry, and then hands the peers to the object's sync machine.</summary>
/// <remarks>
/// A peer announces its frontier once, when it joins, and then waits. So this class buffers each peer's last frontier until the object exists locally,
/// and replays it to the sync machine. Other messages are not buffered, because their senders repeat them.
/// Source: docs/protocol/sync-messages.md#create-payloads.
/// </remarks>
/// <param name="id">The object's id.</param>
internal sealed class ObjectSync(ContentHash id)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _bufferedPeers = [];   // The peers that joined before the object existed locally.
    private readonly OrderedDictionary<PeerId, byte[]> _frontiers = [];
    private InitFetch? _fetch;
    private Func<SyncInput, IReadOnlyList<SyncEffect>>? _machine;

    /// <summary>Starts to ask peers for the create entry. Does nothing if that download is running, or if the object already syncs.</summary>
    /// <param name="timeout">The timeout, or null for none. After a timeout, the method can be called again.</param>
    /// <param name="now">The current time, on the same clock as the inputs.</param>
    public IReadOnlyList<SyncEffect> Seek(TimeSpan? timeout, TimeSpan now)
    {
        if (_fetch is not null || _machine is not null) return [];
        _fetch = new(id, RequestInterval, timeout ?? Never);
        // The download's timeout starts with its first input, so pass a timer input now.
        List<SyncEffect> effects = [.. _fetch.Advance(new SyncInput.TimerFired(FetchTimer, now))];
        foreach (var joined in _bufferedPeers.Values) effects.AddRange(_fetch.Advance(joined with { Now = now }));
        return effects;
    }

    /// <summary>Starts the sync machine once the object exists locally, and replays the buffered peers and frontiers to it.</summary>
    /// <param name="machine">Receives all further inputs. It is <see cref="TopicSync.Advance"/>, or the equivalent for a partial copy.</param>
    /// <param name="now">The current time, on the same clock as the inputs.</param>
    public IReadOnlyList<SyncEffect> Start(Func<SyncInput, IReadOnlyList<SyncEffect>> machine, TimeSpan now)
    {
        List<SyncEffect> effects = [];
        // Cancel the download of the first entry if it is still running. The object may have come from another source.
        if (_fetch is not null) effects.Add(new SyncEffect.CancelTimer(FetchTimer));
        (_fetch, _machine) = (null, machine);
        foreach (var joined in _bufferedPeers.Values) effects.AddRange(machine(joined with { Now = now }));
        foreach (var (peer, frontier) in _frontiers) effects.AddRange(machine(new SyncInput.MessageArrived(peer, frontier, now)));
        _bufferedPeers.Clear();
        _frontiers.Clear();
        return effects;
    }

    /// <summary>Processes one input, and returns the effects that the caller must carry out in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        // A peer greets a group before it knows whether this side has it, or has a full copy. That is no fault.
        if (input is SyncInput.MessageArrived arrived && GroupMessage.IsGroupMessage(arrived.Message.Span)) return [];
        if (_machine is not null) return _machine(input);
        BufferInput(input);
        var effects = _fetch?.Advance(input) ?? [];
        if (effects is [.., SyncEffect.GaveUp]) _fetch = null;
        return effects;
    }

    /// <summary>Returns whether the message announces the sender's frontier.</summary>
    public static bool IsFrontier(ReadOnlySpan<byte> message)
    {
        if (EntriesMessage.IsAnnouncement(message)) return true;
        return SyncMessage.TryDecode(message, out var decoded, out _) && decoded is SyncMessage.NewFrontier;
    }

    private void BufferInput(SyncInput input)
    {
        switch (input)
        {
            case SyncInput.MessageArrived arrived when ShouldBuffer(arrived): _frontiers[arrived.Peer] = arrived.Message.ToArray(); break;
            case SyncInput.PeerJoined joined: _bufferedPeers[joined.Peer] = joined; break;
            case SyncInput.PeerLeft left:
                _bufferedPeers.Remove(left.Peer);
                _frontiers.Remove(left.Peer);
                break;
        }
    }

    private bool ShouldBuffer(SyncInput.MessageArrived arrived)
    {
        if (!_bufferedPeers.ContainsKey(arrived.Peer) || arrived.Message.Length > FrontierBytesMax) return false;
        bool hasCapacity = _frontiers.Count < FrontiersMax || _frontiers.ContainsKey(arrived.Peer);
        return hasCapacity && IsFrontier(arrived.Message.Span);
    }

    private const int FrontiersMax = 64;
    private const int FrontierBytesMax = 256 << 10;   // The maximum size of a buffered frontier message. It is enough for the largest valid frontier.

    private static readonly SyncTimer FetchTimer = new(SyncTimerKind.Fetch);
    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(1);
    // Stands for "no timeout". It is half of the maximum, so that adding the current time cannot overflow.
    private static readonly TimeSpan Never = TimeSpan.MaxValue / 2;
}
