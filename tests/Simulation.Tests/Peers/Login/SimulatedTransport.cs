using Hhs.Actors.Mesh;
using Hhs.Hosting;
using Hhs.Model.Identity;
using Hhs.Peer.Login;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;
using Hhs.Protocols.Sync;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries a real <see cref="LoginSocket"/> over a wire, and shows <see cref="RightsCheck"/> all that the server sends. It decides nothing.</summary>
internal sealed class SimulatedTransport : ILoginTransport
{
    private readonly ServerWorld _world;
    private readonly SimulatedHost _host;
    private readonly LoginFrames _frames;
    private ServerSession? _session;
    private bool _hasEnded;

    public SimulatedTransport(ServerWorld world, SimulatedDevice device, IFrameTransport wire)
    {
        (_world, _host) = (world, world.Server.Host);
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

    private SimulatedServer Server => _world.Server;

    public void Start()
    {
        Server.Observe(Socket.WelcomeAsync());
        Server.Peer.Accept(_frames, null, ServerSession.Create);
        Server.Post(() =>
        {
            _session = (ServerSession)Server.Peer.Sessions[^1];
            _session.BeforeSend = OnSending;
            _session.Received = Socket.OnReceived;
        });
        Server.Observe(CheckRegularlyAsync());
    }

    /// <summary>Starts the device's requests once the handshake has proved its key.</summary>
    public void PollHandshake()
    {
        if (Socket.Session.Key is null && _session?.Remote is { } remote) Socket.Session.Start(remote.Key);
    }

    public Task<bool> TrySendAsync(LoginMessage message)
    {
        if (!_host.IsAlive) return Task.FromResult(false);
        foreach (var each in (message as LoginMessage.Batch)?.Messages ?? [message])
        {
            Server.Trace($"tells {Device.Name}: {Describe(each)}");
            _world.Rights.OnSent(this, each);
        }
        _frames.Send(message);
        return Task.FromResult(true);
    }

    public void Allow(AllowList list)
    {
        if (_host.IsAlive) Server.UpdateAllowLists(list.Changed);
    }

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

    private Task OnMessageAsync(LoginFrames frames, LoginMessage? message)
    {
        if (_hasEnded || !_host.IsAlive) return Task.CompletedTask;
        if (message is null) Socket.End("the connection has ended");
        else Socket.OnMessage(message);
        return Task.CompletedTask;
    }

    private void OnSending(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_hasEnded) _world.Rights.OnSyncing(this, topic);
        Socket.OnSending(topic, message);
        Server.Observe(Socket.Marks.SendIfDueAsync());
        Socket.Receipts.OnFrameQueued();
        foreach (var receipt in Socket.Receipts.TakeForNextFrame()) _frames.Send(receipt);
    }

    private async Task CheckRegularlyAsync()
    {
        while (!_hasEnded)
        {
            await _host.DelayAsync(_host.Options.CheckEvery).ConfigureAwait(false);
            await Socket.Session.RecheckAsync(haveRightsChanged: false).ConfigureAwait(false);
        }
    }

    private static string Describe(LoginMessage message) => message switch
    {
        LoginMessage.Opened opened => $"{opened.Name} {opened.Access}",
        LoginMessage.Retired retired => $"{retired.Name} has retired {retired.Writer.Hash.Short}, may replay: {retired.MayReplay}",
        LoginMessage.Refused refused => $"{refused.Entry.Short} '{refused.Key}' is refused: {refused.Reason}",
        LoginMessage.Gone or LoginMessage.Trouble => $"{message}",
        _ => message.GetType().Name,
    };
}
