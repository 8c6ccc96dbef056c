using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Pool;

/// <summary>A dialler with a virtual clock, and its one timer.</summary>
internal sealed class DiallerBench(DialSettings? settings = null, int seed = 1)
{
    public static readonly DialSettings Usual =
        new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), DialsMax: 16, DialsPerSecondMax: 50, SessionsPerKeyMax: 8);

    private int _sessions;

    public Dialler Dialler { get; } = new(Key(0), Node(0), settings ?? Usual, new SeededRandom(seed));

    public TimeSpan Now { get; set; }

    public TimeSpan? TimerAt { get; private set; }

    public static KeyId Key(int number) => new(ContentHash.Of(BitConverter.GetBytes(number)));

    public static NodeInstance Node(int number) => new(0, (ulong)number);

    public static Destination At(int key, string host = "a") => new(Key(key), new($"ws://{host}"));

    public static SessionEnd Declined(string? topic) => new(new(RejectCode.Declined, "the topic was rejected"), null, IsFault: true, FirstTopic: topic);

    public PeerId NextSession() => new($"s{++_sessions}");

    /// <summary>The effects since the last call, but for the timer's.</summary>
    public List<DialEffect> Take()
    {
        var effects = new List<DialEffect>();
        while (Dialler.TryTake(out var effect))
        {
            if (effect is DialEffect.ArmTimer(var after)) TimerAt = Now + after;
            else effects.Add(effect);
        }
        return effects;
    }

    public void Fire()
    {
        (Now, TimerAt) = (TimerAt > Now ? TimerAt.Value : Now, null);
        Dialler.TimerFired(Now);
    }

    /// <summary>Lets time pass until the next dial; answers the seconds.</summary>
    public double UntilDial()
    {
        var since = Now;
        while (!Take().OfType<DialEffect.Dial>().Any())
        {
            Assert.True(TimerAt is not null && Now - since < TimeSpan.FromHours(1), "nobody is dialled");
            Fire();
        }
        return (Now - since).TotalSeconds;
    }

    /// <summary>The dial that is under way leads to this node; null for an original.</summary>
    public PeerId Connect(Destination where, int? node)
    {
        var session = NextSession();
        Assert.NotNull(Dialler.Connected(where, session, Now));
        Dialler.Identified(session, where.KeyId, node is { } number ? Node(number) : null, isRelayed: false, Now);
        return session;
    }

    /// <summary>The node with this number and key dials.</summary>
    public PeerId Accept(int node)
    {
        var session = NextSession();
        Dialler.Accepted(session);
        Dialler.Identified(session, Key(node), Node(node), isRelayed: false, Now);
        return session;
    }

    public DiallerBench Keeping(Destination where)
    {
        Dialler.AddPersistent(where, Now);
        Assert.Equal(0, UntilDial());
        return this;
    }
}
