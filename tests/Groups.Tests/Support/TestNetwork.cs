using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Groups.Tests;

/// <summary>One group on nodes with real keys, ordered connections and a virtual clock. Ann founds it.</summary>
internal sealed class TestNetwork : IRandomSource
{
    private readonly Random _random;
    private readonly List<TestNode> _nodes = [];
    private readonly List<Wire> _wires = [];
    private readonly Dictionary<PeerId, RawConnection> _raw = [];
    private int _serial;

    /// <param name="sealer">The name of the node that seals: "relay", or "ann1" for the founder's device.</param>
    /// <param name="seed">Decides all random choices.</param>
    /// <param name="format">The format with which the group is founded.</param>
    /// <param name="rules">Its first rules.</param>
    public TestNetwork(string sealer = "relay", int seed = 1, int format = GroupLimits.Format, string rules = TestNode.Rules)
    {
        _random = new(seed);
        var (ann, device) = (new TestPerson("ann"), TestPerson.SecretOf("ann1"));
        Fill(GroupSecret);
        var payload = GroupCreate.PayloadOf(device, [ann.CardOf(device), ann.PhraseCard], TestPerson.SecretOf(sealer).Signing.KeyId, GroupSecret, format);
        Create = Entry.Make(payload, Position.Empty);
        (Relay, Ann) = (AddRelay("relay"), AddDevice("ann1"));
        Ann.Do(actions => actions.Found(rules));
    }

    public Entry Create { get; }

    public byte[] GroupSecret { get; } = new byte[32];

    public TestNode Relay { get; }

    public TestNode Ann { get; }

    public IReadOnlyList<TestNode> Nodes => _nodes;

    public TimeSpan Elapsed { get; private set; }

    public DateTimeOffset UtcNow => new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero) + Elapsed;

    /// <summary>Gets each message that is sent: the sender, the receiver and the bytes.</summary>
    public Action<TestNode, TestNode, byte[]>? OnSend { get; set; }

    /// <summary>Returns a network in which the founder is connected to the relay, and the first base is sealed.</summary>
    public static TestNetwork Started(string sealer = "relay", int format = GroupLimits.Format)
    {
        var network = new TestNetwork(sealer, format: format);
        network.Connect(network.Ann, network.Relay);
        network.Settle();
        return network;
    }

    public TestNode AddRelay(string name) => Add(new(this, name, null));

    /// <summary>Adds a device. Its name is its person's, followed by a digit.</summary>
    public TestNode AddDevice(string name) => Add(new(this, name, new(name[..^1])));

    public SecretKey Invite(TestNode manager, Right right = Right.Write, int uses = 1, long ends = LinkTerms.Never)
    {
        var link = TestPerson.SecretOf($"link {_serial++}").Signing;
        RequireDone(manager.Do(actions => actions.OpenLink(link, new(right, uses, ends))));
        return link;
    }

    /// <summary>Lets a new device join by a new link of Ann's, through a node.</summary>
    public TestNode Join(string name, Right right = Right.Write, TestNode? through = null)
    {
        var (link, guest) = (Invite(Ann, right > Right.Write ? Right.Write : right), AddDevice(name));
        Connect(guest, through ?? Relay);
        RequireDone(guest.Do(actions => actions.Join(link, guest.Cards)));
        if (right > Right.Write) RequireDone(Ann.Do(actions => actions.Give(guest.Person!.Id, right, [], Ann.Person!.Phrase.Signing)));
        return guest;
    }

    public bool IsRelay(KeyId key) => _nodes.Exists(node => node.Person is null && node.Key == key);

    public void Connect(TestNode one, TestNode other)
    {
        if (one == other || _wires.Exists(wire => wire.From == one && wire.To == other)) return;
        var id = new PeerId($"{_serial++}");
        _wires.AddRange([new(id, one, other), new(id, other, one)]);
        one.Replica.Sync.Join(id, other.Key);
        other.Replica.Sync.Join(id, one.Key);
        one.Advance();
        other.Advance();
    }

    /// <summary>Connects nodes to one other, and lets a minute pass, so that they also do their delayed work.</summary>
    public void Sync(TestNode hub, params TestNode[] nodes)
    {
        foreach (var node in nodes) Connect(node, hub);
        Wait(TimeSpan.FromMinutes(1));
    }

    /// <summary>Lets the user of each device that is apart choose the sealer's line.</summary>
    public void FollowSealer()
    {
        foreach (var device in _nodes.FindAll(node => node.Replica.Condition.IsApart)) RequireDone(device.Do(actions => actions.FollowSealer()));
        Wait(TimeSpan.FromMinutes(1));
    }

    /// <summary>Lets each member put the undone seats back that were hers.</summary>
    public void PutBack()
    {
        foreach (var device in _nodes.FindAll(node => node.Person is not null)) device.PutBack(write => $"{write["ops"]}".Contains($"{device.Person!.Id}"));
        Wait(TimeSpan.FromMinutes(1));
    }

    /// <summary>Ends a node's connections to another, or all of them. Messages on their way are lost.</summary>
    public void Disconnect(TestNode node, TestNode? from = null)
    {
        foreach (var wire in _wires.FindAll(wire => wire.From == node && (from is null || wire.To == from)))
        {
            _wires.RemoveAll(each => each.Id == wire.Id);
            node.Replica.Sync.Leave(wire.Id);
            wire.To.Replica.Sync.Leave(wire.Id);
            wire.To.Advance();
        }
    }

    /// <summary>Takes a node out of the network for good.</summary>
    public void Remove(TestNode node)
    {
        Disconnect(node);
        _nodes.Remove(node);
    }

    /// <summary>Connects to a node with a key whose messages the test writes itself.</summary>
    public RawConnection ConnectRaw(TestNode to, KeyId key)
    {
        var id = new PeerId($"{_serial++}");
        var connection = _raw[id] = new(id, to, key);
        to.Replica.Sync.Join(id, key);
        return connection;
    }

    public void Send(TestNode from, PeerId peer, byte[] message)
    {
        _raw.GetValueOrDefault(peer)?.OnMessage(message);
        if (_wires.Find(wire => wire.Id == peer && wire.From == from) is not { } wire) return;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(message.Length, Hhs.Replicas.IGroupHost.MessageBytesMax);
        OnSend?.Invoke(from, wire.To, message);
        wire.Messages.Enqueue(message);
    }

    /// <summary>Sends any bytes over a connection, as a modified client could.</summary>
    public void Inject(TestNode from, TestNode to, byte[] message) => _wires.Find(wire => wire.From == from && wire.To == to)!.Messages.Enqueue(message);

    /// <summary>Delivers the next message of a random connection. Returns false if there is none.</summary>
    public bool DeliverOne()
    {
        var busy = _wires.FindAll(wire => wire.Messages.Count > 0);
        if (busy.Count == 0) return false;
        var wire = busy[_random.Next(busy.Count)];
        wire.To.Receive(wire.Id, wire.Messages.Dequeue());
        return true;
    }

    /// <summary>Delivers all messages, without any time passing.</summary>
    public void Settle()
    {
        for (int delivered = 0; DeliverOne(); delivered++)
        {
            if (delivered == MessagesMax) throw new InvalidOperationException("the nodes never stop sending");
        }
    }

    /// <summary>Lets time pass, and wakes each node when it has asked for that.</summary>
    public void Wait(TimeSpan time)
    {
        var end = Elapsed + time;
        for (Settle(); _nodes.Min(node => node.Environment.WakeUpAt) is { } next && next <= end; Settle())
        {
            Elapsed = next > Elapsed ? next : Elapsed;
            _nodes.FindAll(node => node.Environment.WakeUpAt <= Elapsed).ForEach(node => node.Advance());
        }
        Elapsed = end;
    }

    /// <summary>Lets time pass, without delivering any message.</summary>
    public void Skip(TimeSpan time)
    {
        Elapsed += time;
        _nodes.FindAll(node => node.Environment.WakeUpAt <= Elapsed).ForEach(node => node.Advance());
    }

    public void Fill(Span<byte> bytes) => _random.NextBytes(bytes);

    public static void RequireDone(Wish wish)
    {
        if (!wish.IsDone || wish.Error is not null) throw new InvalidOperationException(wish.Error?.Detail ?? "the request is not sealed");
    }

    private TestNode Add(TestNode node)
    {
        _nodes.Add(node);
        return node;
    }

    private const int MessagesMax = 50_000;

    private sealed record Wire(PeerId Id, TestNode From, TestNode To)
    {
        public Queue<byte[]> Messages { get; } = [];
    }
}
