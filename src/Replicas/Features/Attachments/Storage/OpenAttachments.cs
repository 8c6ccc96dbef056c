namespace Hhs.Actors.Attachments;

/// <summary>Tracker of the attachments that are being read, on this node or on another node of the cluster.</summary>
/// <remarks>An open attachment is fetched before all others, whatever its size, and is not deleted.</remarks>
internal sealed class OpenAttachments(
    KeeperSetup setup, Turns turns, ClusterRole role, KeptRecords records, Wants wants, NamingObjects names, ScanScheduler scans)
{
    // For each attachment that another node is reading, the action that cancels the timer of its lease.
    private readonly Dictionary<ContentHash, Action> _remoteLeases = [];

    /// <summary>Registers a local reader until the result is disposed of. Any thread may call it.</summary>
    public IDisposable OpenLocal(Attachment attachment)
    {
        var reading = new Reading(() => turns.Post(() => wants.Close(attachment.Id)));
        turns.Post(() => ForwardWhileOpen(attachment.Id, attachment.Size, reading));
        turns.Post(() => Open(attachment.Id, attachment.Size));
        return reading;
    }

    /// <summary>Registers a reader on another node, or renews its lease. The lease expires by itself, because that node may crash.</summary>
    public void OpenRemote(ContentHash id, long size)
    {
        bool wasOpen = _remoteLeases.Remove(id, out var stop);
        stop?.Invoke();
        _remoteLeases[id] = turns.After(LeaseDuration, () =>
        {
            _remoteLeases.Remove(id);
            wants.Close(id);
        });
        if (!wasOpen) Open(id, size);
    }

    private void ForwardWhileOpen(ContentHash id, long size, Reading reading)
    {
        if (reading.IsOver || !role.TryForward(KeeperNews.Open, id, size)) return;
        turns.After(LeaseDuration / 3, () => ForwardWhileOpen(id, size, reading));
    }

    private void Open(ContentHash id, long size)
    {
        wants.Open(id);
        if (size == 0) return;
        scans.Wake();
        var old = records.Find(id);
        if (old is { Pieces: null }) return;
        var record = records.AsStored(id, old);
        if (record is not { IsWhole: true })
        {
            var want = wants.Hurry(id, size);
            want.By.AddRange([.. names.All.Where(obj => obj.Named.ContainsKey(id)).Except(want.By)]);
            if (want.By.Count == 0 && role.IsStarted) scans.Search(isAwaited: true);
        }
        if (record is null || role.IsForwarding || (old is null && setup.IsHosted(id))) return;
        // Update the time of last use only every ten minutes, because each update is a disk write.
        bool isOutdated = record != old || record.Looks > 0 || Math.Abs(setup.UnixSeconds - record.Used) >= UsedSecondsMin;
        if (isOutdated) records.Put(record with { Looks = 0, Used = setup.UnixSeconds });
    }

    private sealed class Reading(Action close) : IDisposable
    {
        private Action? _close = close;

        public bool IsOver => _close is null;

        public void Dispose() => Interlocked.Exchange(ref _close, null)?.Invoke();
    }

    private const long UsedSecondsMin = 600;
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(15);
}
