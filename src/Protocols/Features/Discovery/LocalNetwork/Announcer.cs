using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Schedules a node's announcements on the local network, and tracks the knocks (URL tokens) that callers derive from them.</summary>
/// <param name="self">The node's key id.</param>
/// <param name="port">The TCP port on which the node listens.</param>
/// <param name="random">The random source for nonces.</param>
internal sealed class Announcer(KeyId self, int port, IRandomSource random)
{
    private readonly byte[] _nonce = new byte[Announcement.NonceBytes];
    private readonly List<(string Text, TimeSpan Until)> _former = [];
    private TimeSpan _renewedAt, _saidAt = -ShortestPause;
    private int _questions;

    /// <summary>When the next announcement is due.</summary>
    public TimeSpan NextAt { get; private set; }

    /// <summary>The URL tokens that this node currently accepts from callers. Any thread may read this property.</summary>
    public IReadOnlyCollection<string> Knocks { get; private set; } = [];

    /// <summary>Changes the nonce, so that an observer cannot track this node from one network to another.</summary>
    public void Renew(TimeSpan now)
    {
        if (Knocks.Count > 0) _former.Add((Knock, now + NonceLasts));
        if (_former.Count > FormerMax) _former.RemoveAt(0);
        random.Fill(_nonce);
        _renewedAt = now;
        Knocks = [Knock, .. _former.Select(former => former.Text)];
    }

    /// <summary>Asks all nodes to announce themselves. The query is sent several times, because wireless networks lose many packets.</summary>
    public void Ask(TimeSpan now)
    {
        _questions = Questions;
        Answer(now);
    }

    /// <summary>Schedules an announcement as soon as the rate limit allows, in reply to a query.</summary>
    public void Answer(TimeSpan now) => NextAt = Earlier(NextAt, Later(now, _saidAt + ShortestPause));

    /// <summary>Returns true if a received announcement has this node's current nonce.</summary>
    public bool IsOwn(Announcement said) => said.Nonce.SequenceEqual(_nonce);

    /// <summary>Returns the announcement to send now, or null if none is due.</summary>
    public Announcement? Next(TimeSpan now)
    {
        if (now < NextAt) return null;
        if (Knocks.Count == 0 || now - _renewedAt >= NonceLasts) Renew(now);
        if (_former.RemoveAll(former => former.Until <= now) > 0) Knocks = [Knock, .. _former.Select(former => former.Text)];
        bool asks = _questions > 0;
        if (asks) _questions--;
        _saidAt = now;
        NextAt = now + (_questions > 0 ? ShortestPause : UsualPause);
        return Announcement.Make(self, _nonce, port, asks);
    }

    private string Knock => Announcement.KnockOf(self, _nonce);

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>The interval between announcements while no node sends a query.</summary>
    public static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(30);

    /// <summary>The minimum interval between announcements, regardless of the number of queries.</summary>
    public static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(2);

    /// <summary>The lifetime of a nonce. After a nonce is replaced, its URL token stays valid for the same time again.</summary>
    public static readonly TimeSpan NonceLasts = TimeSpan.FromMinutes(10);

    private const int FormerMax = 8;   // The list needs a limit, because an unstable network causes many nonce changes.
    private const int Questions = 3;
}
