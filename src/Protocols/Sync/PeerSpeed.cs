namespace Hhs.Protocols;

/// <summary>Estimates a peer's throughput as a moving average, and derives the size of requests from it.</summary>
internal sealed class PeerSpeed
{
    private double _perSecond = EntriesUnknown / RequestSeconds;
    private bool _isKnown;
    private long _bytes;   // The bytes received since the last request ended.
    private TimeSpan _doneAt = TimeSpan.MinValue;

    /// <summary>The estimated throughput in entries per second.</summary>
    public double EntriesPerSecond => _perSecond;

    /// <summary>
    /// The number of entries to ask for in one request.
    /// The peer can deliver them in about a quarter of a second, so another peer can quickly take over a late request.
    /// </summary>
    public int EntriesPerRequest => (int)Math.Clamp(_perSecond * RequestSeconds, EntriesMin, EntriesMax);

    /// <summary>
    /// The maximum number of concurrent requests. A slow or unmeasured peer gets only one, because further requests would just queue up there.
    /// </summary>
    public int ConcurrentRequests => !_isKnown || EntriesPerRequest <= EntriesSlow ? 1 : RequestsMax;

    /// <summary>
    /// The number of headers to ask for in one request for a long history.
    /// It is about two seconds' worth for this peer, so that the download can soon switch to another peer.
    /// </summary>
    public int HeadersPerWalk => (int)Math.Clamp(_perSecond * WalkSeconds, WalkMin, int.MaxValue);

    /// <summary>The number of consecutive requests that timed out with almost no data received.</summary>
    public int Strikes { get; private set; }

    /// <summary>Whether the last request timed out after delivering only a few entries, however large those entries were.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>Counts received bytes of a response, including a response that arrives too late.</summary>
    public void AddReceivedBytes(int bytes) => _bytes += bytes;

    /// <summary>
    /// Returns the earliest time at which the peer could have started on a request.
    /// The peer answers requests in order, so this is the later of the sending time and the end of the previous request.
    /// </summary>
    public TimeSpan StartTimeOf(TimeSpan sentAt) => sentAt > _doneAt ? sentAt : _doneAt;

    /// <summary>Records a request that was answered in full.</summary>
    public void OnCompleted(int entries, TimeSpan sentAt, TimeSpan now)
    {
        UpdateEstimate(entries, sentAt, now);
        _doneAt = now;
        (Strikes, IsBehind, _bytes) = (0, false, 0);
    }

    /// <summary>Records a request that was cancelled because it took too long.</summary>
    public void OnTimedOut(int entries, TimeSpan sentAt, TimeSpan now)
    {
        UpdateEstimate(entries, sentAt, now);
        _doneAt = now;
        IsBehind = entries < EntriesMin;
        // Count a strike only if few bytes arrived too, because a few large entries on a slow connection are still progress.
        Strikes = IsBehind && _bytes < BytesMin ? Strikes + 1 : 0;
        _bytes = 0;
    }

    // Averages the old estimate and the new sample with equal weights. A sample is assumed to take at least one millisecond.
    private void UpdateEstimate(int entries, TimeSpan sentAt, TimeSpan now)
    {
        double perSecond = entries / Math.Max((now - StartTimeOf(sentAt)).TotalSeconds, 0.001);
        _perSecond = _isKnown ? (_perSecond + perSecond) / 2 : perSecond;
        _isKnown = true;
    }

    private const int BytesMin = 8 << 10;
    private const int EntriesMax = 1_024;
    private const int EntriesMin = 4;
    private const int EntriesSlow = 16;
    private const int EntriesUnknown = 64;
    private const int RequestsMax = 4;
    private const double RequestSeconds = 0.25;
    private const double WalkSeconds = 2;
    private const int WalkMin = 512;
}
