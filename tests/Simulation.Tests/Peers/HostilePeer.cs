using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A peer that knows the rules, the ids of the team's objects and all that is in them, and wants to do harm. Each role says how.</summary>
/// <remarks>It proves its key like anybody, takes part in every topic, and comes back when it is thrown out.</remarks>
internal abstract class HostilePeer(PeerWorld world, string name, int seed, Team team) : IOpenTopics
{
    private readonly List<Call> _calls = [];
    private bool _isGone;

    protected PeerWorld World => world;

    protected Team Team => team;

    protected Random Random { get; } = new(seed);

    public string Name => name;

    /// <summary>Who it is: a stranger, unless the team has enrolled it.</summary>
    protected virtual SecretKey Key { get; } = SecretKey.Generate(new SeededRandom(seed));

    /// <summary>Time between two turns.</summary>
    protected virtual double TurnMs => 500;

    /// <summary>The objects that it takes part in.</summary>
    protected virtual IEnumerable<ContentHash> Objects => team.All;

    /// <summary>By how much slower than others it reads.</summary>
    protected virtual int Slowness => 1;

    /// <summary>Connections that it has to each victim at a time.</summary>
    protected virtual int CallsToEach => 1;

    /// <summary>Whether it says that it reads packed entries. Who does not is asked for headers, and then for payloads.</summary>
    protected virtual bool TakesEntries => true;

    /// <summary>Whether it lies that it has a copy of a file.</summary>
    protected virtual bool ClaimsCopies => false;

    // A full device believes the peers that it stays connected to, and must believe no others. Source: docs/protocol/security.md#attachments.
    private bool IsStranger => ClaimsCopies && world.HasFullDisk;

    public virtual void Enter()
    {
        foreach (var victim in world.All) for (int i = 0; i < CallsToEach; i++) Dial(victim);
        Turn();
    }

    /// <summary>It is gone for good: some say so, of others the connections look open.</summary>
    public virtual void Leave()
    {
        _isGone = true;
        bool isSaid = Random.Next(2) == 0;
        foreach (var call in _calls.ToArray())
        {
            if (isSaid) call.End();
            else call.Vanish();
        }
    }

    /// <summary>Its turn.</summary>
    protected virtual void Act()
    {
        foreach (var call in _calls.ToArray())
        {
            try
            {
                foreach (string topic in call.Topics.ToArray()) Speak(new(call, topic));
            }
            catch (MissingDependencyException)
            {
                // Whoever it looks at cannot read the object just now.
            }
        }
    }

    /// <summary>Its turn to speak, on all connections on which a topic is open.</summary>
    protected virtual void Speak(Line line)
    {
    }

    /// <summary>A message has come on a topic.</summary>
    protected virtual void Heard(Line line, ReadOnlyMemory<byte> message)
    {
    }

    /// <summary>What an honest peer has of an object now.</summary>
    protected Hhs.Model.Replica? Peek(ContentHash id) => world.Honest.Where(peer => peer.IsUp).Select(peer => peer.Find(id)?.Replica).FirstOrDefault(replica => replica?.Object is not null);

    protected ContentHash Invented()
    {
        byte[] digest = new byte[ContentHash.SizeBytes];
        Random.NextBytes(digest);
        return ContentHash.FromDigest(digest);
    }

    /// <summary>News of a frontier, and entries that lead there.</summary>
    protected static byte[] News(Position frontier, params IReadOnlyList<Entry> entries) =>
        News(frontier, [.. entries.DistinctBy(entry => entry.Hash).Select(Text)]);

    /// <summary>The same, with payloads spelled as the role wants.</summary>
    protected static byte[] News(Position frontier, EntryText[] entries)
    {
        var buffer = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(frontier, entries, buffer);
        return buffer.Written.ToArray();
    }

    /// <summary>Part of the answer to a request for entries.</summary>
    protected static byte[] Answer(string requestId, int left, params IReadOnlyList<Entry> entries)
    {
        var buffer = new JsonBuffer();
        EntriesWriter.WriteResponse(requestId, left, [.. entries.Select(Text)], buffer);
        return buffer.Written.ToArray();
    }

    private static EntryText Text(Entry entry) => new(entry.Header, JsonText.Write(entry.Payload)) { IsRespelled = entry.IsRespelled };

    protected static byte[] Bytes(SyncMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }

    protected static byte[] Bytes(PartMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }

    /// <summary>Acts now, and from time to time.</summary>
    protected void Turn()
    {
        if (_isGone) return;
        Act();
        world.World.After(TimeSpan.FromMilliseconds(TurnMs * (0.8 + (Random.NextDouble() * 0.4))), Turn);
    }

    protected void Dial(HonestPeer victim)
    {
        if (_isGone) return;
        var address = victim.Address;
        if (world.Connect(name, address.Endpoint, IsStranger) is { } connected)
        {
            connected.Far.Slowness = Slowness;
            Begin(connected, new InitiatorHandshake(HandshakeSettings.For(Key), new SeededRandom(Random.Next()), new(address.KeyId)), () => world.World.After(world.World.Between(500, 3000), () => Dial(victim)));
        }
        else world.World.After(TimeSpan.FromSeconds(2), () => Dial(victim));
    }

    /// <summary>Begins to talk on a connection.</summary>
    protected void Begin(IFrameTransport frames, IHandshake handshake, Action ended)
    {
        var call = new Call(this, frames, handshake, ended);
        _calls.Add(call);
        call.Start();
    }

    /// <summary>Whether it takes part in a topic that it is asked for.</summary>
    protected virtual bool Shares(string topic) => true;

    IEnumerable<string> IOpenTopics.All => Objects.Select(id => id.ToString());

    string? IOpenTopics.First => null;

    bool IOpenTopics.Contains(string topic) => Shares(topic);

    bool IOpenTopics.MayFetch(string topic) => false;

    /// <summary>A topic on one connection.</summary>
    internal readonly record struct Line(Call Call, string Topic)
    {
        public ContentHash Object => ContentHash.Parse(Topic);

        public void Say(ReadOnlyMemory<byte> message) => Call.Say(Topic, message);

        public void Say(SyncMessage message) => Say(Bytes(message));

        /// <summary>Leaves the topic, and takes part in it again.</summary>
        public void ComeAgain()
        {
            Call.Send(new MuxFrame.Reject(Topic));
            Call.Send(new MuxFrame.Interest(Topic));
        }
    }

    /// <summary>A connection to a victim.</summary>
    internal sealed class Call
    {
        private readonly HostilePeer _owner;
        private readonly IFrameTransport _frames;
        private readonly Action _ended;
        private readonly PeerSession _session;
        private readonly Dictionary<SessionTimer, int> _timers = [];

        public Call(HostilePeer owner, IFrameTransport frames, IHandshake handshake, Action ended)
        {
            (_owner, _frames, _ended) = (owner, frames, ended);
            var hello = new MuxFrame.Hello(NodeInstance.Make(new SeededRandom(owner.Random.Next())))
            {
                TakesEntries = owner.TakesEntries,
            };
            _session = new(handshake, hello, new MeshSettings());
            _session.Topics.WantAll();
        }

        public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

        private World World => _owner.World.World;

        public void Start()
        {
            Do(_session.Start);
            _ = ReceiveAllAsync();
        }

        public void Say(string topic, ReadOnlyMemory<byte> message) => Do(() => _session.TrySend(topic, message.Span, null));

        public void Send(MuxFrame frame) => Do(() => _session.Send(frame));

        public void End() => Do(() => _session.Close(new(Model.RejectCode.Declined, "gone")));

        /// <summary>Nothing that it says arrives any more, and nobody is told.</summary>
        public void Vanish() => ((Wire.End)_frames).IsSilent = true;

        private async Task ReceiveAllAsync()
        {
            while (await _frames.ReceiveAsync().ConfigureAwait(false) is { } frame) Do(() => _session.OnFrame(frame, World.Now));
            End();
        }

        private void Do(Action input)
        {
            input();
            while (_session.TryTakeEffect(out var effect)) CarryOut(effect);
        }

        private void CarryOut(SessionEffect effect)
        {
            switch (effect)
            {
                case SessionEffect.Admit: _session.OnAdmitted(_owner, World.Now); break;
                case SessionEffect.ArmTimer(var timer, var after):
                    int version = _timers[timer] = _timers.GetValueOrDefault(timer) + 1;
                    World.After(after, () => { if (_timers[timer] == version) Do(() => _session.TimerFired(timer, World.Now)); });
                    break;
                case SessionEffect.Close(var why, _):
                    World.Trace($"{_owner.Name} is cut off: {why}");
                    _frames.Close(why.ToString());
                    Topics.Clear();
                    if (_owner._calls.Remove(this)) _ended();
                    break;
                case SessionEffect.Joined(var topic): Topics.Add(topic); break;
                case SessionEffect.Left(var topic): Topics.Remove(topic); break;
                case SessionEffect.Message(var topic, var payload, _): _owner.Heard(new(this, topic), payload); break;
                case SessionEffect.Send(var frame, _, _): _ = SendAsync(frame); break;
            }
        }

        private async Task SendAsync(ReadOnlyMemory<byte> frame)
        {
            try
            {
                await _frames.SendAsync(frame).ConfigureAwait(false);
            }
            catch (IOException)
            {
                // The end is told by who reads.
            }
        }
    }
}
