using Hhs.Actors;
using Hhs.Hosting;
using Hhs.Login;
using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries a real <see cref="LoginSocket"/> over a wire, and shows the checks all that the server sends. It decides nothing.</summary>
internal sealed class SimulatedTransport : ILoginTransport
{
    private readonly ServerWorld _world;
    private readonly SimulatedHost _host;
    private readonly LoginFrames _frames;
    private readonly Wire.End _wire;
    private AllowList _allowed = new([], []);
    private ServerSession? _session;
    private bool _hasEnded;

    public SimulatedTransport(ServerWorld world, SimulatedDevice device, Wire.End wire)
    {
        (_world, _host, _wire) = (world, world.Server.Host, wire);
        (Device, Login, Key) = (device, device.Login, device.Key);
        _frames = new(wire, OnMessageAsync) { RemoteRole = PeerRole.Device };
        var user = Login.User;
        Socket = new(this, new(user.Id, default, Login.Claims, Login.Issued, _host.Time.GetUtcNow()) { UserId = user.Name }, Server.Logins);
    }

    public SimulatedDevice Device { get; }

    /// <summary>The login with which the device has connected.</summary>
    public AppLogin Login { get; }

    public KeyId Key { get; }

    public LoginSocket Socket { get; }

    public RequestTarget Target => new($"{_world.HostName}/", LocalPort: 80);

    /// <summary>True while the server's messages reach the device.</summary>
    public bool IsWorking => !_hasEnded && _host.IsAlive && !_wire.IsSilent;

    private SimulatedServer Server => _world.Server;

    public void Start()
    {
        Server.Observe(Socket.WelcomeAsync());
        Server.Peer.Accept(_frames, null, ServerSession.Create);
        Server.Post(() =>
        {
            _session = (ServerSession)Server.Peer.Sessions[^1];
            _session.BeforeSend = OnSending;
            _session.IsUploadOnly = topic => _allowed.UploadOnly.Contains(topic);
            _session.Received = Socket.OnReceived;
            _session.Loss = () => Device.Loss;
        });
        Server.Observe(CheckRegularlyAsync());
    }

    /// <summary>Starts the device's requests once the handshake has proved its key.</summary>
    public void PollHandshake()
    {
        if (Socket.Link.Key is null && _session?.Remote is { } remote) Socket.OnIdentified(remote.Key);
    }

    public Task<bool> TrySendAsync(LoginMessage message)
    {
        if (!_host.IsAlive) return Task.FromResult(false);
        foreach (var each in (message as LoginMessage.Batch)?.Messages ?? [message])
        {
            Server.Trace($"tells {Device.Name}: {Describe(each)}");
            Check(each);
        }
        if (Device.Loss?.Login(message) != true) _frames.Send(message);
        return Task.FromResult(true);
    }

    public void Allow(AllowList list)
    {
        if (!_host.IsAlive) return;
        Server.Post(() =>
        {
            _allowed = list;
            Server.UpdateAllowLists(list.Changed);
        });
    }

    public bool Allows(string topic) => _allowed.Topics.Contains(topic);

    public void ExpectLeaves(int count) => _session?.ExpectedLeaves += count;

    public void Close(string why)
    {
        if (_hasEnded || !_host.IsAlive) return;
        _hasEnded = true;
        Server.Trace($"closes the socket of {Device.Name}: {why}");
        if (why == LoginSession.SignedOut) _world.Rights.OnSignedOut(this);
        _frames.Close(why);
        Server.Post(() => Server.OnEnded(this));
    }

    private void Check(LoginMessage message)
    {
        _world.Rights.OnSent(this, message);
        if (message is LoginMessage.Refused refused) Device.OnRefused(refused);
        if (message is LoginMessage.Opened) _world.Decisions.OnOpened(this);
        // A device whose whole connection is refused, such as one device too many, keeps its writes but cannot bring them back yet.
        if (message is LoginMessage.Opened or LoginMessage.Trouble { Name.Length: > 0 } or LoginMessage.Gone) _world.Saved.OnAnswering(Device);
        if (message is LoginMessage.Gone { Why: not OpenResponder.Deleted }) _world.Recovery.RequireNone($"wipes {Device.Name}");
    }

    private Task OnMessageAsync(LoginFrames frames, LoginMessage? message)
    {
        if (_hasEnded || !_host.IsAlive) return Task.CompletedTask;
        return message is null ? Socket.EndAsync("the connection has ended") : Socket.ReceiveAsync(message);
    }

    private void OnSending(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_hasEnded && !_allowed.UploadOnly.Contains(topic)) _world.Rights.OnSyncing(this, topic);
        var prepared = Socket.PrepareFrameAsync([new(topic, message)]);
        if (!prepared.IsCompleted) throw new InvalidOperationException("with one thread, a socket's loop is always free");
        var (mark, receipts) = prepared.GetAwaiter().GetResult();
        Server.Observe(SendMarkAsync(mark));
        foreach (var receipt in receipts) _frames.Send(receipt);
    }

    private async Task SendMarkAsync(Task<LoginMessage.StoreMark?> taken)
    {
        if (await taken.ConfigureAwait(false) is { } mark) await TrySendAsync(mark).ConfigureAwait(false);
    }

    private async Task CheckRegularlyAsync()
    {
        while (!_hasEnded)
        {
            await _host.DelayAsync(_host.Options.CheckEvery).ConfigureAwait(false);
            await Socket.RecheckAsync(haveRightsChanged: false).ConfigureAwait(false);
        }
    }

    private static string Describe(LoginMessage message) => message switch
    {
        LoginMessage.Opened opened => $"{opened.Name} {opened.Access}",
        LoginMessage.Retired retired => $"{retired.Name} has retired {retired.Writer.Hash.Short}, may replay: {retired.MayReplay}",
        LoginMessage.Refused refused => $"{refused.Entry.Short} '{refused.Key}' is refused: {refused.Reason}",
        LoginMessage.Gone or LoginMessage.Trouble or LoginMessage.Moved or LoginMessage.ListWrites => $"{message}",
        _ => message.GetType().Name,
    };
}
