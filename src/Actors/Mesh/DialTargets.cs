using Hhs.Model;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Mesh;

/// <summary>Addresses that the mesh is to be connected to, with why and how far it is.</summary>
internal sealed class DialTargets(IRandomSource random, TimeSpan redialMin, TimeSpan redialMax)
{
    private readonly Dictionary<PeerAddress, DialTarget> _all = [];

    /// <summary>All of them.</summary>
    public IReadOnlyDictionary<PeerAddress, DialTarget> All => _all;

    /// <summary>Addresses that have led to this very node. They are not dialled again.</summary>
    public BoundedSet<PeerAddress> Own { get; } = new(OwnMax);

    /// <summary>Stays connected to the address; false if it is to be already.</summary>
    public bool Keep(PeerAddress address)
    {
        var target = Get(address);
        if (target.IsKept) return false;
        return target.IsKept = true;
    }

    /// <summary>Wants a topic of whoever is at the address.</summary>
    public DialTarget Want(PeerAddress address, string topic)
    {
        var target = Get(address);
        target.Topics.Add(topic);
        return target;
    }

    public void Remove(PeerAddress address) => _all.Remove(address);

    /// <summary>Those that the session has served, which is over.</summary>
    public IReadOnlyList<PeerAddress> ServedBy(PeerId session) => [.. _all.Where(d => d.Value.Session == session).Select(d => d.Key)];

    /// <summary>Another session serves what this one has.</summary>
    public void Move(PeerId from, PeerId to)
    {
        foreach (var target in _all.Values) if (target.Session == from) target.Session = to;
    }

    /// <summary>How long to wait after so many failures in a row: doubling, a quarter of it random.</summary>
    public TimeSpan PauseAfter(int failures)
    {
        Span<byte> jitter = stackalloc byte[1];
        random.Fill(jitter);
        return Backoff.After(Math.Max(0, failures - 1), redialMin, redialMax) * (0.75 + (jitter[0] / 1024.0));
    }

    private DialTarget Get(PeerAddress address)
    {
        if (!_all.TryGetValue(address, out var target)) _all.Add(address, target = new());
        return target;
    }

    private const int OwnMax = 256;   // one that is forgotten is dialled once more
}

/// <summary>State of one address that is dialled, or connected.</summary>
internal sealed class DialTarget
{
    /// <summary>Whether to stay connected and to offer every topic.</summary>
    public bool IsKept { get; set; }

    /// <summary>Whether people are told when it cannot be reached.</summary>
    public bool IsNamed { get; set; }

    /// <summary>Topics that discovery wants of it.</summary>
    public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether it waits for its turn, or is being dialled.</summary>
    public bool IsDialling { get; set; }

    /// <summary>The session that serves it, whoever dialled that.</summary>
    public PeerId? Session { get; set; }

    /// <summary>Failures in a row.</summary>
    public int Failures { get; set; }

    /// <summary>An original that declines the first topic is asked for the next one: which.</summary>
    public int NextTopic { get; set; }
}
