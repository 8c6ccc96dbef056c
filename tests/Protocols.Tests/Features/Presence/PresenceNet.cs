using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Presence;

/// <summary>Presence machines and the wires between them, under a virtual clock that jumps to the next event.</summary>
internal sealed class PresenceNet(int seed = 1) : IRandomSource
{
    public static readonly ContentHash Notes = ContentHash.Of("notes"u8);

    private readonly PriorityQueue<Action, (TimeSpan, long)> _events = new();
    private long _number;

    public Random Random { get; } = new(seed);

    public TimeSpan Now { get; private set; }

    public void Fill(Span<byte> bytes) => Random.NextBytes(bytes);

    public void After(TimeSpan pause, Action work) => _events.Enqueue(work, (Now + pause, _number++));

    public void Pass(double seconds)
    {
        var until = Now + TimeSpan.FromSeconds(seconds);
        while (_events.TryPeek(out _, out var next) && next.Item1 <= until)
        {
            Now = next.Item1;
            _events.Dequeue()();
        }
        Now = until;
    }

    /// <summary>A node that shows a name, if it is given one, and watches.</summary>
    public PresenceNode Person(string? name, PresenceKeys? keys = null)
    {
        var node = new PresenceNode(this) { Keys = keys };
        node.Ask(new PresenceRequest.Watch(Notes, node, keys));
        if (name is not null) node.Say(name);
        return node;
    }

    /// <summary>Connects two nodes; answers the end at the first.</summary>
    public PresenceWire Connect(PresenceNode one, PresenceNode other, double milliseconds = 10)
    {
        PresenceWire near = new(this, one, TimeSpan.FromMilliseconds(milliseconds)), far = new(this, other, TimeSpan.FromMilliseconds(milliseconds));
        (near.Far, far.Far) = (far, near);
        one.Add(near);
        other.Add(far);
        return near;
    }
}

/// <summary>One end of a connection.</summary>
internal sealed class PresenceWire(PresenceNet net, PresenceNode owner, TimeSpan delay)
{
    public PresenceWire Far { get; set; } = null!;

    public PresenceNode Owner => owner;

    /// <summary>Whether nothing passes any more, either way.</summary>
    public bool IsCut { get; private set; }

    public bool HasEnded { get; set; }

    /// <summary>Whether what is sent here does not leave.</summary>
    public bool IsStuck { get; set; }

    public List<(TimeSpan At, PresenceFrame Frame)> Sent { get; } = [];

    /// <summary>How often this end has charged the other.</summary>
    public int Charges { get; set; }

    public void Send(PresenceFrame frame)
    {
        Sent.Add((net.Now, frame));
        byte[] bytes = frame.Write();
        net.After(delay, () =>
        {
            Assert.True(PresenceFrame.TryRead(bytes, out var read, out var why), why.ToString());
            if (!IsCut) Far.Owner.Do(machine => machine.Receive(Far, read, net.Now));
        });
    }

    /// <summary>Nothing passes from now on. This end notices at once, the other one after some time.</summary>
    public void Cut(double noticedAfterSeconds = 0)
    {
        IsCut = Far.IsCut = true;
        owner.Remove(this);
        net.After(TimeSpan.FromSeconds(noticedAfterSeconds), () => Far.Owner.Remove(Far));
    }
}

/// <summary>A driver of a machine. All its wires take part in all objects.</summary>
internal sealed class PresenceNode : IPresenceWatcher
{
    private readonly PresenceNet _net;
    private int _timer;

    public PresenceNode(PresenceNet net, double clockOffSeconds = 0)
    {
        (_net, Speaker) = (net, PresenceSession.Make(net));
        Machine = new(net, Start.AddSeconds(clockOffSeconds));
    }

    public PresenceMachine Machine { get; }

    public PresenceSession Speaker { get; init; }

    public PresenceKeys? Keys { get; set; }

    public List<PresenceWire> Wires { get; } = [];

    public HashSet<ContentHash> Rooms { get; } = [];

    public bool HasTimer { get; private set; }

    /// <summary>Each list that it was shown.</summary>
    public List<IReadOnlyList<PresentSession>> Shown { get; } = [];

    public string Sees => NamesIn(Shown[^1]);

    public static string NamesIn(IEnumerable<PresentSession> people) => string.Join(' ', people.Select(one => one.Value.Text("name")).Order(StringComparer.Ordinal));

    public void Show(IReadOnlyList<PresentSession> people) => Shown.Add(people);

    public void Say(string name) => Ask(new PresenceRequest.Publish(PresenceNet.Notes, Speaker, Literal.Map.Of(("name", name)), Keys));

    public void Leave() => Ask(new PresenceRequest.Leave(PresenceNet.Notes, Speaker));

    public void Rekey(PresenceKeys keys) => Ask(new PresenceRequest.Rekey(PresenceNet.Notes, Keys = keys));

    public void Ask(PresenceRequest request) => Do(machine => machine.HandleRequest(request, _net.Now));

    public void Add(PresenceWire wire)
    {
        Wires.Add(wire);
        foreach (var id in Rooms.ToArray()) Do(machine => machine.Joined(wire, id, _net.Now));
    }

    public void Remove(PresenceWire wire)
    {
        wire.HasEnded = true;
        if (!Wires.Remove(wire)) return;
        foreach (var id in Rooms.ToArray()) Do(machine => machine.Left(wire, id, _net.Now));
    }

    public void Do(Action<PresenceMachine> input)
    {
        input(Machine);
        while (Machine.TryTake(out var effect)) CarryOut(effect);
    }

    private void CarryOut(PresenceEffect effect)
    {
        switch (effect)
        {
            case PresenceEffect.ArmTimer(var after): Arm(after); break;
            case PresenceEffect.Charge(PresenceWire wire, _): wire.Charges++; break;
            case PresenceEffect.Closed(var id): Assert.True(Rooms.Remove(id)); break;
            case PresenceEffect.Opened(var id):
                Assert.True(Rooms.Add(id));
                foreach (var wire in Wires) Machine.Joined(wire, id, _net.Now);
                break;
            case PresenceEffect.Send(PresenceWire wire, var frames):
                foreach (var frame in frames) wire.Send(frame);
                if (!wire.IsStuck) _net.After(TimeSpan.Zero, () => Do(machine => machine.Drained(wire, _net.Now)));
                break;
            case PresenceEffect.Show(var watcher, var people): watcher.Show(people); break;
        }
    }

    private void Arm(TimeSpan after)
    {
        int timer = ++_timer;
        HasTimer = true;
        _net.After(after, () =>
        {
            if (timer != _timer) return;
            HasTimer = false;
            Do(machine => machine.TimerFired(_net.Now));
        });
    }

    private static readonly DateTimeOffset Start = new(2027, 1, 15, 10, 0, 0, TimeSpan.Zero);
}
