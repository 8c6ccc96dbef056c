namespace Hhs.Protocols;

/// <summary>State machine that downloads an object's create entry by its id. It asks the peers of the topic until one sends the entry.</summary>
/// <remarks>
/// The inputs are <see cref="SyncInput.PeerJoined"/>, <see cref="SyncInput.PeerLeft"/>, <see cref="SyncInput.MessageArrived"/> and
/// <see cref="SyncInput.TimerFired"/>. The last effect is <see cref="SyncEffect.Found"/> or <see cref="SyncEffect.GaveUp"/>, and later inputs are ignored.
/// In the TypeScript version, a wrong response ends the download. This class penalizes the sender and keeps asking the other peers.
/// The timeout starts with the first input. Source: docs/protocol/sync-messages.md#create-payloads.
/// </remarks>
/// <param name="id">The object's id.</param>
/// <param name="every">The delay between the first two rounds of requests. While no peer responds, it doubles, up to 30 seconds.</param>
/// <param name="within">The timeout of the whole download. The TypeScript version uses 10 seconds.</param>
internal sealed class InitFetch(ContentHash id, TimeSpan every, TimeSpan within)
{
    private readonly List<PeerId> _peers = [];   // The connected peers, in the order in which they will be asked.
    private readonly byte[] _request = Encode(new SyncMessage.InitRequest(id));
    private TimeSpan? _deadline;
    private readonly TimeSpan _firstDelay = every;
    private TimeSpan _delay;   // The last back-off delay, or zero before the first round.
    private bool _isFinished;

    /// <summary>Processes one input, and returns the effects that the caller must carry out in order.</summary>
    public IReadOnlyList<SyncEffect> Advance(SyncInput input)
    {
        var effects = new List<SyncEffect>();
        if (_isFinished) return effects;
        if (_deadline is null)
        {
            _deadline = input.Now + within;
            effects.Add(new SyncEffect.ArmTimer(Timer, Shorter(_firstDelay, within)));
        }
        switch (input)
        {
            case SyncInput.MessageArrived i when _peers.Contains(i.Peer): OnMessage(i, effects); break;
            case SyncInput.PeerJoined i when !_peers.Contains(i.Peer): OnJoined(i.Peer, effects); break;
            case SyncInput.PeerLeft i: _peers.Remove(i.Peer); break;
            case SyncInput.TimerFired: OnTimer(input.Now, effects); break;
        }
        return effects;
    }

    private void OnJoined(PeerId peer, List<SyncEffect> effects)
    {
        _peers.Add(peer);
        if (_peers.Count <= PeersPerRoundMax) effects.Add(new SyncEffect.Send(peer, _request));
    }

    private void OnMessage(SyncInput.MessageArrived input, List<SyncEffect> effects)
    {
        if (EntriesMessage.IsEntriesMessage(input.Message.Span) || PartMessage.IsPartMessage(input.Message.Span))
        {
            // The message shows that the peer has the object. Its content is ignored, because it is of no use without the object's first entry.
            ResetBackOff(input.Now, effects);
            return;
        }
        if (!SyncMessage.TryDecode(input.Message.Span, out var message, out var why))
        {
            PenalizeAndRemove(input.Peer, why, Penalties.Malformed, effects);
            return;
        }
        if (message is SyncMessage.NewFrontier) ResetBackOff(input.Now, effects);
        if (message is not SyncMessage.InitResponse response || response.ObjectId != id) return;

        if (Entry.RebuildFirst(response.CreatePayload, id) is not { } create)
        {
            PenalizeAndRemove(input.Peer, new(RejectCode.HashMismatch, $"the create payload does not match the id {id.Short}"),
                Penalties.HashMismatch, effects);
            return;
        }
        _isFinished = true;
        effects.Add(new SyncEffect.CancelTimer(Timer));
        // The entry matches the object's id, so every peer would send the same entry. If it is invalid, give up instead of asking other peers.
        bool hasType = response.CreatePayload is Literal.Map map && map.Text("type") is not null;
        effects.Add(hasType
            ? new SyncEffect.Found(create)
            : new SyncEffect.GaveUp(new(RejectCode.InvalidOperation, "the object's create payload names no type")));
    }

    // Resets the back-off after a message has shown that a peer has the object.
    // A request does not show that, because peers without the object send requests too.
    private void ResetBackOff(TimeSpan now, List<SyncEffect> effects)
    {
        // Do nothing if there is no back-off to reset, or if the deadline has passed and the timer is about to end the download.
        if (_delay == default || now >= _deadline) return;
        _delay = default;
        effects.Add(new SyncEffect.ArmTimer(Timer, Shorter(_firstDelay, _deadline!.Value - now)));
    }

    private void OnTimer(TimeSpan now, List<SyncEffect> effects)
    {
        if (now >= _deadline)
        {
            _isFinished = true;
            effects.Add(new SyncEffect.GaveUp(new(RejectCode.TimedOut, $"no peer sent the create payload of {id.Short}")));
            return;
        }
        PeerId[] next = [.. _peers.Take(PeersPerRoundMax)];
        _peers.RemoveRange(0, next.Length);
        _peers.AddRange(next);   // Rotate the peers, so that unresponsive peers cannot starve the others.
        foreach (var peer in next) effects.Add(new SyncEffect.Send(peer, _request));
        _delay = Backoff.Next(_delay == default ? _firstDelay : _delay, DelayMax);
        effects.Add(new SyncEffect.ArmTimer(Timer, Shorter(_delay, _deadline!.Value - now)));
    }

    private void PenalizeAndRemove(PeerId peer, Reject why, int charge, List<SyncEffect> effects)
    {
        _peers.Remove(peer);
        effects.Add(new SyncEffect.Misbehaved(peer, why, charge));
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static byte[] Encode(SyncMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }

    private static readonly SyncTimer Timer = new(SyncTimerKind.Fetch);

    private const int PeersPerRoundMax = 64;
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);
}
