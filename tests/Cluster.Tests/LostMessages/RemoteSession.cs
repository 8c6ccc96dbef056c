using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Cluster.Tests.LostMessages;

/// <summary>A device's session and an object, with the cluster's real actors between them.</summary>
/// <remarks>Each side sends its version only when that changes and when the session joins, so neither repairs a loss by itself.</remarks>
internal sealed class RemoteSession : IAsyncDisposable
{
    private static readonly ContentHash Id = ContentHash.Of("object"u8);
    private static readonly string Topic = Id.ToString();
    private static readonly PeerId Peer = new("session-1");
    private readonly Lock _lock = new();
    private readonly ActorSystem _system;
    private readonly IActorRef _proxies, _sessions, _object, _session;
    private readonly HashSet<object> _unprocessed = [];
    private IActorRef _proxy = ActorRefs.Nobody;
    private bool _isJoined, _objectHasPeer, _isReading = true;
    private byte _objectVersion = 1, _deviceVersion = 1, _heardByDevice, _heardByObject;
    private int _unreadBytes;

    public RemoteSession(MessageLoss loss, TimeSpan lostAfter)
    {
        _system = ActorSystem.Create("lossy", LossyMailbox.ConfigOf(loss) + "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var delays = new BatchDelays(FlowControl: TimeSpan.Zero, Confirmation: TimeSpan.FromMilliseconds(10));
        _proxies = _system.ActorOf(SessionProxiesActor.Props(delays));
        (_object, _session) = (Start("object", AtObject), Start(Peer.Text, AtSession));
        var region = Start("region", message => _proxies.Forward(((ToEntity)message).Message));
        var settings = new ClusterSettings(10, Hang.Wait, lostAfter, Hang.Wait, Hang.Wait) { BatchDelays = delays };
        _sessions = _system.ActorOf(RemoteSessionsActor.Props(region, topics: _session, settings), LossyMailbox.Remote);
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(Id, _object));
    }

    /// <summary>The bytes that the object counts as in flight. Like a real object, it keeps them for the peer's next join.</summary>
    public int InFlight { get; private set; }

    public int Joins { get; private set; }

    public int PenaltyPoints { get; private set; }

    public void Join() => Locked(() =>
    {
        if (_isJoined) Leave();
        (_isJoined, _heardByDevice) = (true, 0);
        Joins++;
        _sessions.Tell(new MeshProtocol.PeerJoined(Topic, Peer, new(Id), PeerKind.Native, _session) { IsLogin = true });
        WriteOnDevice();
    });

    public void Leave() => Locked(() =>
    {
        _isJoined = false;
        _unprocessed.Clear();
        _sessions.Tell(new MeshProtocol.PeerLeft(Topic, Peer));
    });

    public void WriteOnDevice() => Locked(() =>
    {
        byte[] message = [++_deviceVersion];
        _unprocessed.Add(message);
        _sessions.Tell(new MeshProtocol.TopicMessage(Topic, Peer, message, () => Locked(() => _unprocessed.Remove(message))));
    });

    public void WriteOnObject() => Locked(() =>
    {
        byte[] message = new byte[MessageBytes];
        message[^1] = ++_objectVersion;
        InFlight += message.Length;
        _proxy.Tell(new MeshProtocol.SendOnTopic(Topic, message), _object);
    });

    public void SetReading(bool isReading) => Locked(() =>
    {
        _isReading = isReading;
        if (!isReading) return;
        _sessions.Tell(new MeshProtocol.TopicDrained(Peer, _unreadBytes));
        _unreadBytes = 0;
    });

    public void Penalize() => _proxy.Tell(new MeshProtocol.Charge(new(RejectCode.Malformed, "noise"), 1));

    public void MoveObject() => Locked(() =>
    {
        _objectVersion++;
        _proxies.Tell(new SessionProxiesActor.ObjectRemoved(Id));
    });

    /// <summary>Ends the session, and waits until its proxy has stopped.</summary>
    public Task EndAsync()
    {
        _system.Stop(_session);
        return _proxy.WatchAsync().WaitAsync(Hang.Wait);
    }

    public Task DeviceHearsAsync() => Eventually.Holds(() => _heardByDevice == _objectVersion, "the device has the object's version");

    public Task AtRestAsync() => Eventually.Holds(IsAtRest, "both sides agree, and no byte counts as in flight or as unprocessed");

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private bool IsAtRest()
    {
        lock (_lock)
        {
            if (InFlight != 0 || _unprocessed.Count > 0 || _objectHasPeer != _isJoined) return false;
            return !_isJoined || (_heardByDevice, _heardByObject) == (_objectVersion, _deviceVersion);
        }
    }

    private void AtObject(object message)
    {
        switch (message)
        {
            case MeshProtocol.PeerJoined joined:
                (_proxy, _objectHasPeer) = (joined.Session, true);
                WriteOnObject();
                break;
            case MeshProtocol.PeerLeft: _objectHasPeer = false; break;
            case MeshProtocol.TopicDrained drained: InFlight -= drained.Bytes; break;
            case MeshProtocol.TopicMessage received:
                _heardByObject = received.Message.Span[0];
                received.Release();
                break;
        }
    }

    private void AtSession(object message)
    {
        switch (message)
        {
            case MeshProtocol.Charge charge: PenaltyPoints += charge.Points; break;
            case MeshProtocol.SendOnTopic send:
                _heardByDevice = send.Message.Span[^1];
                _unreadBytes += send.Message.Length;
                SetReading(_isReading);
                break;
            case TopicsActor.RejoinTopics when _isJoined: Join(); break;
        }
    }

    private void Locked(Action action)
    {
        lock (_lock) action();
    }

    private IActorRef Start(string name, Action<object> receive) => _system.ActorOf(Props.Create(() => new Part(this, receive)), name);

    private sealed class Part : ReceiveActor
    {
        public Part(RemoteSession owner, Action<object> receive) => ReceiveAny(message => owner.Locked(() => receive(message)));
    }

    public const int MessageBytes = 5 << 10;
}
