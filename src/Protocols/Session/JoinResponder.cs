namespace Hhs.Protocols;

/// <summary>Answers the join frames of a logged-in device. A device without a copy gets a small object's whole log, straight from the store.</summary>
/// <remarks>
/// <para>
/// The logs are read in batches, through <see cref="SessionEffect.ReadLogs"/>. The next batch is read when the previous one has been sent,
/// so a device that stops reading holds one batch in memory. A topic is joined when its log is sent, and the object then announces any later entries.
/// </para>
/// <para>A device can ask before its login has opened the object. That request is rejected, and answered again when the topic opens.</para>
/// <para>Source: docs/protocol/topics.md#joins.</para>
/// </remarks>
/// <param name="session">The session.</param>
/// <param name="topics">The session's topics.</param>
/// <param name="rejectedMax">The maximum number of rejected requests that are remembered. The device repeats the others after a pause.</param>
internal sealed class JoinResponder(PeerSession session, SessionTopics topics, int rejectedMax)
{
    private readonly Dictionary<string, Position> _rejected = new(StringComparer.Ordinal);
    private readonly HashSet<string> _awaitingLog = new(StringComparer.Ordinal);
    private bool _isBatchRunning;

    public void OnJoin(string topic, Position heads)
    {
        Cancel(topic);
        if (!topics.MayJoin(topic)) Reject(topic, heads);
        else if (heads.Count > 0 || topics.IsJoined(topic)) topics.Accept(new(topic) { PeerHeads = heads });
        else
        {
            _awaitingLog.Add(topic);
            session.ScheduleFlush();
        }
    }

    /// <summary>Answers a rejected request again if its topic has opened. Returns true if the device's request for the topic is being served.</summary>
    public bool TryResume(string topic)
    {
        if (!_rejected.TryGetValue(topic, out var heads) || !topics.MayJoin(topic)) return _awaitingLog.Contains(topic);
        OnJoin(topic, heads);
        return true;
    }

    /// <summary>Forgets the device's request for a topic.</summary>
    public void Cancel(string topic)
    {
        _rejected.Remove(topic);
        _awaitingLog.Remove(topic);
    }

    /// <summary>Asks for the next batch of logs, unless a batch is being read or sent.</summary>
    public void ReadNext()
    {
        if (_isBatchRunning || _awaitingLog.Count == 0) return;
        _isBatchRunning = true;
        session.Emit(new SessionEffect.ReadLogs([.. _awaitingLog.Take(BatchTopicsMax)]));
    }

    /// <summary>Sends the logs of a batch, and joins their topics.</summary>
    /// <param name="logs">The first topics of the batch. A topic without a log is accepted, and its object then syncs as usual.</param>
    /// <param name="from">A token that is passed back in <see cref="SessionEffect.Send"/>. Call <see cref="OnLogsSent"/> when that frame has been sent.</param>
    public void OnLogsRead(IReadOnlyList<(string Topic, EncodedLog? Log)> logs, object from)
    {
        List<MuxFrame.Log> frames = [];
        foreach (var (topic, log) in logs)
        {
            if (!_awaitingLog.Remove(topic)) continue;
            // The device may have lost its access during the read.
            if (!topics.MayJoin(topic)) Reject(topic, Position.Empty);
            else if (log is null || topics.IsJoined(topic)) topics.Accept(new(topic));
            // The join comes first, so that the driver can put a receipt before the log.
            else if (topics.TryJoin(new SessionEffect.Joined(topic) { SentHeads = log.Heads })) frames.Add(new(topic, log.Message));
        }
        for (int i = 0; i < frames.Count; i++) session.Send(frames[i], from: i == frames.Count - 1 ? from : null);
        if (frames.Count == 0) OnLogsSent();
    }

    public void OnLogsSent()
    {
        _isBatchRunning = false;
        ReadNext();
    }

    private void Reject(string topic, Position heads)
    {
        session.Send(new MuxFrame.Reject(topic));
        if (_rejected.Count < rejectedMax) _rejected[topic] = heads;
    }

    private const int BatchTopicsMax = 128;
}
