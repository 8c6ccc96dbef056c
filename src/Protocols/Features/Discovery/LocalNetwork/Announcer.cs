using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Announcements of one node: when it makes them, and what callers who have heard them knock with.</summary>
/// <param name="self">The node's key id.</param>
/// <param name="port">Where it is called.</param>
/// <param name="random">Randomness for nonces.</param>
internal sealed class Announcer(KeyId self, int port, IRandomSource random)
{
    private readonly byte[] _nonce = new byte[Announcement.NonceBytes];
    private readonly List<(string Text, TimeSpan Until)> _former = [];
    private TimeSpan _renewedAt, _saidAt = -ShortestPause;
    private int _questions;

    /// <summary>When the next announcement is due.</summary>
    public TimeSpan NextAt { get; private set; }

    /// <summary>What a caller may knock with at present. Read from any thread.</summary>
    public IReadOnlyCollection<string> Knocks { get; private set; } = [];

    /// <summary>Whoever has heard this node on one network does not recognize it by that on another.</summary>
    public void Renew(TimeSpan now)
    {
        if (Knocks.Count > 0) _former.Add((Knock, now + NonceLasts));
        if (_former.Count > FormerMax) _former.RemoveAt(0);
        random.Fill(_nonce);
        _renewedAt = now;
        Knocks = [Knock, .. _former.Select(former => former.Text)];
    }

    /// <summary>Somebody is looked for: all are asked to announce themselves, a few times, for on a wireless network much is lost.</summary>
    public void Ask(TimeSpan now)
    {
        _questions = Questions;
        Answer(now);
    }

    /// <summary>Somebody has asked.</summary>
    public void Answer(TimeSpan now) => NextAt = Earlier(NextAt, Later(now, _saidAt + ShortestPause));

    /// <summary>Whether we hear ourselves.</summary>
    public bool IsOwn(Announcement said) => said.Nonce.SequenceEqual(_nonce);

    /// <summary>The announcement that is due; null if none is yet.</summary>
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

    /// <summary>Between two announcements when nothing happens.</summary>
    public static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(30);

    /// <summary>Between two announcements, however many ask.</summary>
    public static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(2);

    /// <summary>How long a nonce is used, and how long it is good for knocking after that.</summary>
    public static readonly TimeSpan NonceLasts = TimeSpan.FromMinutes(10);

    private const int FormerMax = 8;   // a network that comes and goes makes many
    private const int Questions = 3;
}
