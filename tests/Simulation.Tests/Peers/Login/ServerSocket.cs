using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Peer.Login;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A model of the server's <c>LoginSocket</c>: it answers one device's login messages. Use it on the server's event loop.</summary>
internal sealed class ServerSocket
{
    private readonly ServerWorld _world;
    private readonly SimulatedDevice _device;
    private readonly LoginFrames _frames;
    private readonly HashSet<ContentHash> _receiptHeads = [];
    private LoginMessage.Open? _request;
    private bool _isClosed;

    public ServerSocket(ServerWorld world, SimulatedDevice device, IFrameTransport wire)
    {
        (_world, _device) = (world, device);
        var loop = Server.Peer.Loop;
        _frames = new(wire, (_, message) => Task.FromResult(loop.Post(() => OnMessage(message))));
    }

    /// <summary>True if the device may sync the collection on this socket.</summary>
    public bool HasOpened { get; private set; }

    private SimulatedServer Server => _world.Server;

    public void Start()
    {
        Server.UpdateAllowLists();
        _frames.Send(Server.WelcomeFor(_device));
        Server.Peer.Accept(_frames, null);
        Server.Post(() => Server.Peer.Sessions[^1].BeforeSend = SendReceipts);
    }

    public void Close(string reason) => _frames.Close(reason);

    /// <summary>Answers the device's last request again, because its rights may have changed.</summary>
    public void Recheck()
    {
        if (_request is { } request && !_isClosed) Open(request);
    }

    public void SendRefusals(RefusalRound round) => Server.Post(() =>
    {
        if (round.IsKeyRetired) Recheck();
        _device.WasJudgedTwice |= _device.HadUnsavedAtRestore && Server.Admissions.WasAdmitted(round.Root);
        foreach (var (index, (entry, key, reason)) in round.Refusals.Index())
        {
            Server.Trace($"tells {_device.Name}: {entry.Short} '{key}' is refused: {reason}");
            _frames.Send(new LoginMessage.Refused(ServerWorld.CollectionName, entry, key, reason, More: index < round.Refusals.Count - 1));
        }
    });

    private void OnMessage(LoginMessage? message)
    {
        if (_isClosed || !Server.IsUp) return;
        switch (message)
        {
            case null: _isClosed = true; break;
            case LoginMessage.Receipt receipt when Server.Receipts.Verify(Server.Id, receipt): _receiptHeads.UnionWith(receipt.Heads); break;
            case LoginMessage.Open open: Open(open); break;
        }
    }

    private void Open(LoginMessage.Open open)
    {
        var retired = Server.Rights.Apply(_device, open.Writer ?? _device.Peer.Identity.PublicKey);
        _request = retired is null ? open : null;
        HasOpened = retired is null && _device.Access != Access.None;
        if (HasOpened && !_receiptHeads.All(head => Server.Peer.Journal.Contains(Server.Id, head)))
            Server.Apply(Server.Id, new ObjectProtocol.ShowReceipt(_device.Key, Position.Of([.. _receiptHeads])));
        _receiptHeads.Clear();
        Server.UpdateAllowLists();
        Server.Trace($"tells {_device.Name}: {(retired is null ? _device.Access : $"retired, may replay: {retired.MayReplay}")}");
        _frames.Send((LoginMessage?)retired ?? new LoginMessage.Opened(open.Name, _device.Access, _world.Kind, HasOpened ? Server.ObjectIds : []));
    }

    private void SendReceipts(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_world.IsChecked || topic != $"{Server.Id}") return;
        foreach (var receipt in Server.Receipts.IssueFor(ServerWorld.CollectionName, Server.Id, message)) _frames.Send(receipt);
    }
}
