namespace Hhs.Protocols;

/// <summary>
/// Schedules a node's announcements on the local network.
/// It also tracks the valid "knocks": tokens that callers compute from an announcement, and put in the URL to dial this node.
/// </summary>
/// <param name="self">The node's key id.</param>
/// <param name="port">The TCP port on which the node listens.</param>
/// <param name="random">The random source for nonces.</param>
internal sealed class Announcer(KeyId self, int port, IRandomSource random)
{
    private readonly byte[] _nonce = new byte[Announcement.NonceBytes];
    private readonly List<(string Text, TimeSpan Until)> _previousKnocks = [];
    private TimeSpan _renewedAt, _sentAt = -MinInterval;
    private int _queriesLeft;

    /// <summary>When the next announcement is due.</summary>
    public TimeSpan NextAt { get; private set; }

    /// <summary>
    /// The currently valid dial tokens. To dial this node on the local network, a caller must put one of them in the URL. Any thread may read this property.
    /// </summary>
    public IReadOnlyCollection<string> Knocks { get; private set; } = [];

    /// <summary>Changes the nonce, so that an observer cannot track this node from one network to another.</summary>
    public void RenewNonce(TimeSpan now)
    {
        if (Knocks.Count > 0) _previousKnocks.Add((Knock, now + NonceLifetime));
        if (_previousKnocks.Count > PreviousKnocksMax) _previousKnocks.RemoveAt(0);
        random.Fill(_nonce);
        _renewedAt = now;
        Knocks = [Knock, .. _previousKnocks.Select(former => former.Text)];
    }

    /// <summary>Asks all nodes to announce themselves. The query is sent several times, because wireless networks lose many packets.</summary>
    public void StartQuery(TimeSpan now)
    {
        _queriesLeft = QueryRepeats;
        ScheduleReply(now);
    }

    /// <summary>Schedules an announcement as soon as the rate limit allows, in reply to a query.</summary>
    public void ScheduleReply(TimeSpan now) => NextAt = Earlier(NextAt, Later(now, _sentAt + MinInterval));

    /// <summary>Returns true if a received announcement has this node's current nonce.</summary>
    public bool IsOwn(Announcement announcement) => announcement.Nonce.SequenceEqual(_nonce);

    /// <summary>Returns the announcement to send now, or null if none is due.</summary>
    public Announcement? Next(TimeSpan now)
    {
        if (now < NextAt) return null;
        if (Knocks.Count == 0 || now - _renewedAt >= NonceLifetime) RenewNonce(now);
        if (_previousKnocks.RemoveAll(former => former.Until <= now) > 0) Knocks = [Knock, .. _previousKnocks.Select(former => former.Text)];
        bool isQuery = _queriesLeft > 0;
        if (isQuery) _queriesLeft--;
        _sentAt = now;
        NextAt = now + (_queriesLeft > 0 ? MinInterval : DefaultInterval);
        return Announcement.Create(self, _nonce, port, isQuery);
    }

    private string Knock => Announcement.KnockOf(self, _nonce);

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>The interval between announcements while no node sends a query.</summary>
    public static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(30);

    /// <summary>The minimum interval between announcements, regardless of the number of queries.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long an announced nonce is used before it is replaced. Callers dial with a token that is derived from the nonce.
    /// That token stays valid for one further lifetime after the replacement.
    /// </summary>
    public static readonly TimeSpan NonceLifetime = TimeSpan.FromMinutes(10);

    // The maximum number of replaced dial tokens that stay valid. A limit is needed, because an unstable network causes many replacements.
    private const int PreviousKnocksMax = 8;
    private const int QueryRepeats = 3;
}
