using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Tracker of the attachments that are being read, on this node or on another node of the cluster.</summary>
/// <remarks>An open attachment is fetched before all others, whatever its size, and is not deleted.</remarks>
internal sealed class OpenAttachments(
    AttachmentManagerSetup setup, SerialQueue queue, ClusterRole role, AttachmentRecords records,
    DownloadQueue downloads, ReferenceIndex references, ScanScheduler scans)
{
    // For each attachment that another node is reading, an action that cancels the expiry timer. When that timer fires, the attachment counts as closed.
    private readonly Dictionary<ContentHash, Action> _remoteLeases = [];

    /// <summary>Registers a local reader until the result is disposed of. Any thread may call it.</summary>
    public IDisposable OpenLocal(Attachment attachment)
    {
        var reading = new Reading(() => queue.Post(() => downloads.Close(attachment.Id)));
        queue.Post(() => ForwardWhileOpen(attachment.Id, attachment.Size, reading));
        queue.Post(() => Open(attachment.Id, attachment.Size));
        return reading;
    }

    /// <summary>
    /// Registers that another node is reading an attachment.
    /// The registration expires unless this call is repeated, because that node may crash without closing the reader.
    /// </summary>
    public void OpenRemote(ContentHash id, long size)
    {
        bool wasOpen = _remoteLeases.Remove(id, out var stop);
        stop?.Invoke();
        _remoteLeases[id] = queue.Schedule(LeaseDuration, () =>
        {
            _remoteLeases.Remove(id);
            downloads.Close(id);
        });
        if (!wasOpen) Open(id, size);
    }

    private void ForwardWhileOpen(ContentHash id, long size, Reading reading)
    {
        if (reading.IsDisposed || !role.TryForward(AttachmentEvent.Open, id, size)) return;
        queue.Schedule(LeaseDuration / 3, () => ForwardWhileOpen(id, size, reading));
    }

    private void Open(ContentHash id, long size)
    {
        downloads.Open(id);
        if (size == 0) return;
        scans.Wake();
        var old = records.Find(id);
        if (old is { Pieces: null }) return;
        var record = records.FromLog(id, old);
        if (record is not { IsComplete: true })
        {
            var download = downloads.Prioritize(id, size);
            download.Referrers.AddRange([.. references.All.Where(obj => obj.References.ContainsKey(id)).Except(download.Referrers)]);
            if (download.Referrers.Count == 0 && role.IsStarted) scans.Search(isAwaited: true);
        }
        if (record is null || role.IsForwarding || (old is null && setup.IsHosted(id))) return;
        // Update `LastUsed` only every ten minutes, because each update is a disk write.
        bool isOutdated = record != old || record.UnreferencedScans > 0 || Math.Abs(setup.UnixSeconds - record.LastUsed) >= LastUsedResolutionSeconds;
        if (isOutdated) records.Put(record with { UnreferencedScans = 0, LastUsed = setup.UnixSeconds });
    }

    private sealed class Reading(Action close) : IDisposable
    {
        private Action? _close = close;

        public bool IsDisposed => _close is null;

        public void Dispose() => Interlocked.Exchange(ref _close, null)?.Invoke();
    }

    private const long LastUsedResolutionSeconds = 600;
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(15);
}
