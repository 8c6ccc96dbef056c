using Hhs.Model.Dag;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>The sync machines of an app's server and of its devices, with connections that a test can stop.</summary>
internal sealed class Star
{
    private readonly Dictionary<PeerId, Device> _devices = [];
    private readonly Queue<Action> _events = new();

    public Star(SyncSettings? settings = null)
    {
        Server = new(settings: Settings = settings ?? SyncSettings.Default) { Wire = (peer, message) => _devices[peer].Down.Send(message) };
        StoreLater(Server);
    }

    public SyncSettings Settings { get; }

    public Host Server { get; }

    /// <summary>Whether the centre is a relay, at which devices have no login.</summary>
    public bool IsRelay { get; init; }

    public IReadOnlyCollection<Device> Devices => _devices.Values;

    /// <summary>Connects a device. A released one does not know that its peer is a server.</summary>
    public Device Join(MemoryReplica? replica = null, bool isReleased = false)
    {
        var (id, host) = (new PeerId($"device-{_devices.Count}"), new Host(replica, Settings));
        var device = _devices[id] = new(id, host, new(this, host, ServerId, Server, id), new(this, Server, id, host, ServerId));
        host.Wire = (_, message) => device.Up.Send(message);
        StoreLater(host);
        host.Pass(Server.Now);
        var heads = isReleased ? null : host.Replica.Frontier;
        var deviceJoined = new SyncInput.PeerJoined(id, PeerKind.Native, Server.Now) { TakesEntries = true };
        var serverJoined = new SyncInput.PeerJoined(ServerId, PeerKind.Native, host.Now) { TakesEntries = true, IsRelay = IsRelay };
        Server.Do(IsRelay ? deviceJoined : deviceJoined with { Role = PeerRole.Device, Heads = heads });
        host.Do(IsRelay || isReleased ? serverJoined : serverJoined with { Role = PeerRole.Server });
        return device;
    }

    /// <summary>Connects devices, lets them sync, and forgets their messages so far.</summary>
    public Device[] Join(int count, bool isReleased = false)
    {
        Device[] devices = [.. Enumerable.Range(0, count).Select(_ => Join(isReleased: isReleased))];
        Deliver();
        foreach (var device in devices) device.ClearMessages();
        return devices;
    }

    /// <summary>Moves a device that is in sync to the server's machine anew, as loading the object does. The device notices nothing.</summary>
    public void HandOver(Device device) =>
        Server.Do(new SyncInput.PeerJoined(device.Id, PeerKind.Native, Server.Now) { TakesEntries = true, Role = PeerRole.Device, AgreedHeads = device.Heads });

    /// <summary>Delivers messages and stores entries until nothing is left. No time passes.</summary>
    public void Deliver()
    {
        while (_events.TryDequeue(out var next)) next();
    }

    public void Pass(TimeSpan time)
    {
        for (var end = Server.Now + time; Server.Now < end;)
        {
            Deliver();
            Server.Pass(Step);
            foreach (var device in Devices) device.Host.Pass(Step);
        }
        Deliver();
    }

    // Like a real object, the host stores the offered entries a moment later, and together.
    private void StoreLater(Host host)
    {
        var offered = new List<Entry>();
        host.Judge = entry =>
        {
            if (offered.Count == 0) _events.Enqueue(Store);
            offered.Add(entry);
            return null;
        };

        void Store()
        {
            Entry[] entries = [.. offered];
            offered.Clear();
            foreach (var entry in entries) host.Replica.Add(entry.Header, entry.Payload);
            host.Do(new SyncInput.EntriesAdmitted([.. entries.Select(entry => entry.Hash)], host.Now));
        }
    }

    public sealed record Device(PeerId Id, Host Host, Line Up, Line Down)
    {
        public Position Heads => Host.Replica.Frontier;

        public void ClearMessages()
        {
            Up.Messages.Clear();
            Down.Messages.Clear();
        }
    }

    /// <summary>One direction of a connection.</summary>
    public sealed class Line(Star star, Host sender, PeerId receiverId, Host receiver, PeerId senderId)
    {
        private readonly Queue<ReadOnlyMemory<byte>> _unsent = new();
        private bool _isStopped;

        public List<ReadOnlyMemory<byte>> Messages { get; } = [];

        public int UnsentBytes => _unsent.Sum(message => message.Length);

        /// <summary>The number of entries in <see cref="Messages"/>.</summary>
        public int EntryCount =>
            Messages.Sum(bytes => EntriesMessage.TryOpen(bytes, out var packed, out _) && packed.TryRead(out var entries, out _, out _) ? entries.Count : 0);

        public int RequestCount => Messages.Count(bytes => SyncMessage.TryDecode(bytes.Span, out var message, out _) && message is SyncMessage.HeaderRequest);

        /// <summary>Discards the unsent messages, and reports them as drained.</summary>
        public void Lose()
        {
            while (_unsent.TryDequeue(out var message)) sender.Do(new SyncInput.Drained(receiverId, message.Length, sender.Now));
        }

        public void Stop() => _isStopped = true;

        public void Resume()
        {
            _isStopped = false;
            for (int i = 0; i < _unsent.Count; i++) star._events.Enqueue(DeliverNext);
        }

        public void Send(ReadOnlyMemory<byte> message)
        {
            Messages.Add(message);
            _unsent.Enqueue(message);
            star._events.Enqueue(DeliverNext);
        }

        private void DeliverNext()
        {
            if (_isStopped || !_unsent.TryDequeue(out var message)) return;
            sender.Do(new SyncInput.Drained(receiverId, message.Length, sender.Now));
            receiver.Do(new SyncInput.MessageArrived(senderId, message, receiver.Now));
        }
    }

    public static readonly PeerId ServerId = new("server");
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);
}
