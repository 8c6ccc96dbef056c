using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Peer;

namespace Hhs.Login;

/// <summary>Measures the progress of the first downloads of the server's collections.</summary>
/// <remarks>
/// <para>
/// Downloads that overlap or follow each other count together, until none is running and no kept collection waits for its turn.
/// A collection whose size is unknown counts as the average of the others.
/// </para>
/// <para>The logs are sampled by a timer, and only while somebody reads the result. Use the class on the event loop.</para>
/// </remarks>
internal sealed class DownloadTracker(CollectionTable collections, ServerLink link, OpenObjects objects, SyncStateTracker states, KeptCollections kept)
{
    private readonly Dictionary<ServerCollection, long?> _running = [];   // The values are the sizes that the server has reported.
    private (int Count, long Entries) _finished;
    private Sample _latest = Idle;
    private bool _isSampleScheduled;

    /// <summary>The progress of all downloads together, and that of each running one.</summary>
    public sealed record Sample(DownloadProgress? Total, IReadOnlyDictionary<string, DownloadProgress> ByName);

    /// <summary>Returns the latest sample, and schedules the next one.</summary>
    public Sample Read()
    {
        if (!IsActive) return Idle;
        if (!_isSampleScheduled) objects.Loop.Schedule(SampleInterval, Update);
        _isSampleScheduled = true;
        return _latest;
    }

    /// <summary>Begins to track a collection after the server's answer, unless it has arrived earlier.</summary>
    public void OnOpened(ServerCollection collection)
    {
        if (!IsDownloading(collection) || !_running.TryAdd(collection, null)) return;
        if (_running.Count == 1) states.Signals.SignalStore();
    }

    public void OnSize(ServerCollection collection, long entryCount)
    {
        if (_running.ContainsKey(collection)) _running[collection] = Math.Min(entryCount, int.MaxValue);
    }

    /// <summary>Handles a change of a collection's sync state, or its removal.</summary>
    public void OnChanged(ServerCollection collection)
    {
        if (_running.ContainsKey(collection) && !IsDownloading(collection))
        {
            _running.Remove(collection);
            if (states.IsDownloaded(collection)) _finished = (_finished.Count + 1, _finished.Entries + CountReceived(collection));
        }
        if (!HasWork) (_finished, _latest) = (default, Idle);
    }

    private bool HasWork => _running.Count > 0 || (_finished.Count > 0 && kept.UnansweredCount > 0);

    private bool IsActive => link.IsConnected && HasWork;

    private bool IsDownloading(ServerCollection collection) =>
        collection is { Id: not null, IsGone: false, Access: not Access.None, Answer.Error: null }
        && collections.IsOpen(collection)
        && !states.IsDownloaded(collection);

    private long CountReceived(ServerCollection collection) =>
        objects.Journal.TryGetSummary(collection.Id!.Value, out var stored) ? stored.EntryCount : 0;

    private void Update()
    {
        _isSampleScheduled = false;
        var byName = _running.ToDictionary(download => download.Key.Name, download => ProgressOf(download.Key, download.Value));
        var sample = IsActive ? new Sample(TotalOf(byName.Values), byName) : Idle;
        // States compare their dictionaries by reference, so the instance must change only with the numbers.
        if (sample.Total != _latest.Total || !sample.ByName.SequenceEqual(_latest.ByName)) _latest = sample;
        states.Signals.SignalStore();
    }

    // The log can grow on the server during the download.
    private DownloadProgress ProgressOf(ServerCollection collection, long? size)
    {
        long received = CountReceived(collection);
        return new(received, size < received ? received : size);
    }

    private DownloadProgress TotalOf(IReadOnlyCollection<DownloadProgress> running)
    {
        long received = _finished.Entries + running.Sum(download => download.Received);
        var unsized = running.Where(download => download.Expected is null).ToList();
        int knownCount = _finished.Count + running.Count - unsized.Count;
        // The server sends no size for a short log, which can then grow during its download.
        if (knownCount == 0 || unsized.Exists(download => download.Received >= LoginMessage.Size.EntryCountMin)) return new(received, null);
        long known = _finished.Entries + running.Sum(download => download.Expected ?? 0);
        long estimated = known * (unsized.Count + kept.UnansweredCount) / knownCount;
        return new(received, Math.Max(received, known + estimated));
    }

    private static readonly Sample Idle = new(null, StoreSyncState.NoDownloads);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);
}
