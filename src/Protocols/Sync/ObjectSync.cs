using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Sync of one object from its id on: looks for the create entry, then hands the peers over to the machine that syncs it.</summary>
/// <remarks>
/// A peer tells its frontier once, when it joins, and then waits. So the last frontier of each peer is kept while the object is not here, and the next
/// machine hears it. Requests and answers are not kept: their senders repeat them. Source: docs/protocol/sync-messages.md#create-payloads.
/// </remarks>
/// <param name="id">The object's id.</param>
internal sealed class ObjectSync(ContentHash id)
{
    private readonly OrderedDictionary<PeerId, SyncInput.PeerJoined> _early = [];   // joined before the object was here
    private readonly OrderedDictionary<PeerId, byte[]> _frontiers = [];
    private InitFetch? _fetch;
    private Func<SyncInput, IReadOnlyList<SyncEffect>>? _machine;

    /// <summary>Asks peers for the create entry. Does nothing while they are being asked, or once the object is synced.</summary>
    /// <param name="within">Time after which it gives up, and can be called again; null for never.</param>
    /// <param name="now">The time, as in every input.</param>
    public IReadOnlyList<SyncEffect> Seek(TimeSpan? within, TimeSpan now)
    {
        if (_fetch is not null || _machine is not null) return [];
        _fetch = new(id, AskEvery, within ?? Never);
        List<SyncEffect> effects = [.. _fetch.Advance(new SyncInput.TimerFired(FetchTimer, now))];   // its time runs from the first input
        foreach (var joined in _early.Values) effects.AddRange(_fetch.Advance(joined with { Now = now }));
        return effects;
    }

    /// <summary>The object is here: a machine takes over, and hears of the peers and their frontiers.</summary>
    /// <param name="machine">Takes all inputs from now on: <see cref="TopicSync.Advance"/>, or that of a part.</param>
    /// <param name="now">The time, as in every input.</param>
    public IReadOnlyList<SyncEffect> Start(Func<SyncInput, IReadOnlyList<SyncEffect>> machine, TimeSpan now)
    {
        List<SyncEffect> effects = [];
        if (_fetch is not null) effects.Add(new SyncEffect.CancelTimer(FetchTimer));   // the object may have come by another way
        (_fetch, _machine) = (null, machine);
        foreach (var joined in _early.Values) effects.AddRange(machine(joined with { Now = now }));
        foreach (var (peer, frontier) in _frontiers) effects.AddRange(machine(new SyncInput.MessageArrived(peer, frontier, now)));
        _early.Clear();
        _frontiers.Clear();
        return effects;
    }

    /// <summary>Takes one input; answers what is to be done, in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        if (_machine is not null) return _machine(input);
        Remember(input);
        var effects = _fetch?.Advance(input) ?? [];
        if (effects is [.., SyncEffect.GaveUp]) _fetch = null;
        return effects;
    }

    /// <summary>Whether a message tells its sender's frontier.</summary>
    public static bool IsFrontier(ReadOnlySpan<byte> message)
    {
        if (EntriesMessage.IsNews(message)) return true;
        return SyncMessage.TryDecode(message, out var said, out _) && said is SyncMessage.NewFrontier;
    }

    private void Remember(SyncInput input)
    {
        switch (input)
        {
            case SyncInput.MessageArrived arrived when IsToKeep(arrived): _frontiers[arrived.Peer] = arrived.Message.ToArray(); break;
            case SyncInput.PeerJoined joined: _early[joined.Peer] = joined; break;
            case SyncInput.PeerLeft left:
                _early.Remove(left.Peer);
                _frontiers.Remove(left.Peer);
                break;
        }
    }

    private bool IsToKeep(SyncInput.MessageArrived arrived)
    {
        if (!_early.ContainsKey(arrived.Peer) || arrived.Message.Length > FrontierBytesMax) return false;
        bool hasRoom = _frontiers.Count < FrontiersMax || _frontiers.ContainsKey(arrived.Peer);
        return hasRoom && IsFrontier(arrived.Message.Span);
    }

    private const int FrontiersMax = 64;
    private const int FrontierBytesMax = 256 << 10;   // the widest frontier that is read fits

    private static readonly SyncTimer FetchTimer = new(SyncTimerKind.Fetch);
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Never = TimeSpan.MaxValue / 2;   // any time can be added to it
}
