using Hhs.Actors.Mesh;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.Session;

/// <summary>Both ends of one connection under a virtual clock, which jumps to the next timer.</summary>
internal sealed class SessionPair
{
    private TimeSpan _now;

    /// <param name="dialler">Topics at the end that dials; it asks for all of them.</param>
    /// <param name="listener">Topics at the other end.</param>
    /// <param name="kind">Whether both are ours, or one is an original.</param>
    /// <param name="settings">Of both.</param>
    /// <param name="listenerAdmits">Whether the other end decides at once that the connection is kept.</param>
    /// <param name="listenerIsNew">Whether the other end takes introductions and presence, as the one that dials does.</param>
    /// <param name="quiet">The topics that are quiet.</param>
    /// <param name="joins">Whether each end takes joins and bundles, as a device and its login server do.</param>
    /// <param name="heads">The heads of all copies at the end that dials. Without them, it has no copies.</param>
    /// <param name="listenerVersion">The version in the hello of the other end.</param>
    public SessionPair(IEnumerable<string> dialler, IEnumerable<string> listener, PeerKind kind = PeerKind.Native, MeshSettings? settings = null, bool listenerAdmits = true, bool listenerIsNew = false, string[]? quiet = null, (bool Dialler, bool Listener) joins = default, Position? heads = null, byte listenerVersion = MuxFrame.Hello.CurrentVersion)
    {
        KeyAgreement[] agreements = [kind == PeerKind.Native ? KeyAgreement.Native : KeyAgreement.Original];
        SecretKey alice = ProtocolVectors.Key("alice"), bob = ProtocolVectors.Key("bob");
        Dialler = new(new InitiatorHandshake(new(alice, agreements), new TestRandom(1), bob.KeyId), 1, dialler, settings ?? new(), admits: true, takesJoins: joins.Dialler) { Heads = heads ?? Position.Empty };
        Listener = new(new ResponderHandshake(new(bob, agreements), new TestRandom(2)), 2, listener, settings ?? new(), listenerAdmits, listenerIsNew, joins.Listener, listenerVersion);
        foreach (var end in Ends) end.Quiet.UnionWith(quiet ?? []);
        Dialler.Session.Topics.WantAll();
        foreach (var end in Ends) end.Session.Start();
        Settle();
    }

    public SessionEnd Dialler { get; }

    public SessionEnd Listener { get; }

    /// <summary>Time since the start.</summary>
    public TimeSpan Now => _now;

    /// <summary>Whether frames arrive; what is sent meanwhile is lost.</summary>
    public bool IsConnected { get; set; } = true;

    private SessionEnd[] Ends => [Dialler, Listener];

    /// <summary>A topic's name as honest peers have it.</summary>
    public static string Topic(int number) => ContentHash.Of([(byte)number]).ToString();

    /// <summary>Lets so much time pass, with all that happens in it.</summary>
    public void Pass(double seconds)
    {
        var until = _now + TimeSpan.FromSeconds(seconds);
        while (true)
        {
            Settle();
            var (end, due) = Ends.Where(e => e.NextDue is not null).Select(e => (e, e.NextDue!.Value)).OrderBy(e => e.Value).FirstOrDefault();
            if (end is null || due > until) break;
            _now = due;
            end.Fire(_now);
        }
        _now = until;
    }

    /// <summary>Carries out all that is there to be done.</summary>
    public void Settle()
    {
        while (Dialler.Step(Listener, _now, IsConnected) | Listener.Step(Dialler, _now, IsConnected)) { }
    }
}

/// <summary>One end: carries out effects, and keeps those that a test may want to see.</summary>
internal sealed class SessionEnd : IOpenTopics
{
    private readonly Dictionary<SessionTimer, TimeSpan> _timers = [];
    private readonly Queue<byte[]> _early = new();
    private readonly bool _admits;

    public SessionEnd(IHandshake handshake, int number, IEnumerable<string> topics, MeshSettings settings, bool admits, bool takesIntroductions = false, bool takesJoins = false, byte version = MuxFrame.Hello.CurrentVersion)
    {
        Session = new(handshake, new(new NodeInstance(0, (ulong)number)) { TakesEntries = number == 1, TakesJoins = takesJoins, TakesIntroductions = number == 1 || takesIntroductions, TakesPresence = number == 1 || takesIntroductions, Version = version }, settings);
        Topics = [.. topics];
        _admits = admits;
    }

    public PeerSession Session { get; }

    /// <summary>Those that are here and open to the other end.</summary>
    public List<string> Topics { get; }

    public HashSet<string> Quiet { get; } = [];

    public Position? Heads { get; init; }

    /// <summary>Those that a relay could fetch.</summary>
    public HashSet<string> Fetchable { get; } = [];

    /// <summary>In which the other end takes part.</summary>
    public HashSet<string> Joined { get; } = [];

    /// <summary>Everything that was to be done, with the time.</summary>
    public List<(TimeSpan At, SessionEffect Effect)> Done { get; } = [];

    public Reject? Ending => Done.Select(d => d.Effect).OfType<SessionEffect.Close>().SingleOrDefault()?.Why;

    public IEnumerable<TimeSpan> TimesOf<T>() where T : SessionEffect => Done.Where(d => d.Effect is T).Select(d => d.At);

    public IEnumerable<T> All<T>() where T : SessionEffect => Done.Select(d => d.Effect).OfType<T>();

    public TimeSpan? NextDue => _timers.Count == 0 ? null : _timers.Values.Min();

    public void Fire(TimeSpan now)
    {
        var (timer, _) = _timers.OrderBy(t => t.Value).First();
        _timers.Remove(timer);
        Session.TimerFired(timer, now);
    }

    public void Admit(TimeSpan now)
    {
        Session.OnAdmitted(this, now);
        while (_early.TryDequeue(out byte[]? frame)) Session.OnFrame(frame, now);
    }

    public bool Step(SessionEnd other, TimeSpan now, bool isConnected)
    {
        if (!Session.TryTakeEffect(out var effect)) return false;
        Done.Add((now, effect));
        switch (effect)
        {
            case SessionEffect.Admit when _admits: Admit(now); break;
            case SessionEffect.ArmTimer(var timer, var after): _timers[timer] = now + after; break;
            case SessionEffect.Close: _timers.Clear(); break;
            case SessionEffect.Joined(var topic): Assert.True(Joined.Add(topic)); break;
            case SessionEffect.Left(var topic): Assert.True(Joined.Remove(topic)); break;
            case SessionEffect.ScheduleFlush: Session.Flush(); break;
            case SessionEffect.Send(var frame, _, _) when isConnected: other.Take(frame.ToArray(), now); break;
        }
        return true;
    }

    private void Take(byte[] frame, TimeSpan now)
    {
        if (Session.Phase == SessionPhase.Admitting) _early.Enqueue(frame);
        else Session.OnFrame(frame, now);
    }

    IEnumerable<string> IOpenTopics.All => Topics;

    string? IOpenTopics.First => Topics.FirstOrDefault();

    bool IOpenTopics.Contains(string topic) => Topics.Contains(topic);

    Position? IOpenTopics.HeadsOf(string topic) => Heads;

    bool IOpenTopics.IsQuiet(string topic) => Quiet.Contains(topic) && Topics.Contains(topic);

    bool IOpenTopics.MayFetch(string topic) => Fetchable.Contains(topic) && !Topics.Contains(topic);
}
