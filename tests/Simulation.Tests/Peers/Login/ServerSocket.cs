using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer.Login;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A model of the server's <c>LoginSocket</c> and <c>CollectionOpener</c>, for one device. Use it on the server's event loop.</summary>
internal sealed class ServerSocket
{
    private readonly ServerWorld _world;
    private readonly SimulatedDevice _device;
    private readonly LoginFrames _frames;
    private readonly ServerReports _reports;
    private readonly List<LoginMessage.Receipt> _receipts = [];
    private LoginMessage.Open? _request;
    private ServerSession? _session;
    private bool _isClosed;

    public ServerSocket(ServerWorld world, SimulatedDevice device, IFrameTransport wire)
    {
        (_world, _device, _reports) = (world, device, new(world, device, Recheck));
        var loop = Server.Peer.Loop;
        _frames = new(wire, (_, message) => Task.FromResult(loop.Post(() => Server.Enqueue(() => OnMessage(message)))));
    }

    /// <summary>The objects that the device may sync on this socket. The collection comes first.</summary>
    public ContentHash[] OpenedIds { get; private set; } = [];

    private SimulatedServer Server => _world.Server;

    public void Start()
    {
        Server.UpdateAllowLists();
        _frames.Send(Server.WelcomeFor(_device));
        Server.Peer.Accept(_frames, null, ServerSession.Create);
        Server.Post(() =>
        {
            _session = (ServerSession)Server.Peer.Sessions[^1];
            _session.BeforeSend = SendReceipts;
        });
    }

    public void Close(string reason)
    {
        _isClosed = true;
        _frames.Close(reason);
    }

    /// <summary>Answers the device's last request again, because its rights may have changed.</summary>
    public void Recheck()
    {
        if (_request is { } request && !_isClosed) Open(request);
    }

    public void SendHeld(ContentHash entry) => Server.Enqueue(() => Send(new LoginMessage.Held(ServerWorld.CollectionName, entry), $"{entry.Short} is held"));

    public void SendRefusals(RefusalRound round) => Server.Enqueue(() =>
    {
        if (round.IsKeyRetired) Recheck();
        _session?.ExpectedLeaves += 1;
        _world.Limits.OnRefused(_device, round.Root);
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
            case LoginMessage.Receipt receipt: _receipts.Add(receipt); break;
            case LoginMessage.Open open: Open(open); break;
            case LoginMessage.Recheck recheck when OpenedIds is [var id, ..] && id == Server.Id:
                Server.Apply(id, new ObjectProtocol.Recheck(_device.Key, recheck.InOrder));
                break;
            case LoginMessage.Close:
                _session?.ExpectedLeaves += OpenedIds.Length;
                SetOpen(null, []);
                break;
        }
    }

    private void Open(LoginMessage.Open open)
    {
        long generation = Server.Generation.Number;
        var writer = open.Writer ?? _device.Peer.Identity.PublicKey;
        _device.WriterKeys.Add(writer.KeyId);
        bool hasGrant = open.Copy is { HasGrant: true } && open.Copy.Generation == generation;
        if (Server.IsServing && Server.Rights.Apply(_device, writer, hasGrant) is { } retired)
        {
            SetOpen(null, []);
            Send(retired, $"retired, may replay: {retired.MayReplay}");
            return;
        }

        var access = Server.IsServing ? _device.Access : Access.None;
        if (access == Access.None && _reports.Report(open.Copy) is { } saved) Send(saved, $"saved, lacks {saved.MissingFiles.Count} files");
        var copy = MustErase(open.Copy) ? null : open.Copy;
        if (copy != open.Copy) Send(new LoginMessage.Gone(open.Name, ErasedReason), "gone");
        if (access != Access.None)
        {
            ShowReceipts();
            if (generation != (copy?.Generation ?? 0)) SendMove(open.Name, generation, copy, writer.KeyId);
            copy ??= new(generation, HasGrant: false, []);
        }
        SetOpen(open with { Copy = copy }, access == Access.None ? [] : Server.ObjectIds);
        Send(new LoginMessage.Opened(open.Name, access, _world.Kind, OpenedIds), $"{access}");
    }

    private bool MustErase(LoginMessage.HeldCopy? copy) =>
        (_device.Access == Access.None && Server.WipesOnLostAccess) || Server.Generation.FateOf(copy?.Generation) == CopyFate.Gone;

    private void SendMove(string name, long generation, LoginMessage.HeldCopy? copy, KeyId writer)
    {
        var store = new GenerationStore(Server.Peer.Journal);
        KeyId[] writers = [.. copy?.FormerWriters ?? [], writer];
        var heads = copy is null ? Position.Empty : store.LastEntriesOf(name, copy.Generation, writers);
        Send(new LoginMessage.Moved(name, generation, Server.Id, heads) { From = copy?.Generation }, "moved");
        if (copy is not null && store.LastTimeOf(name, copy.Generation, writers) is { } time) Send(new LoginMessage.LastWrite(name, time), "last write");
    }

    private void ShowReceipts()
    {
        ContentHash[] heads = [.. _receipts.Where(receipt => Server.Receipts.Verify(Server.Id, receipt)).SelectMany(receipt => receipt.Heads).Distinct()];
        _receipts.Clear();
        if (!heads.All(head => Server.Peer.Journal.Contains(Server.Id, head)))
            Server.Apply(Server.Id, new ObjectProtocol.ShowReceipt(_device.Key, Position.Of(heads)));
    }

    private void SetOpen(LoginMessage.Open? request, ContentHash[] ids)
    {
        (_request, OpenedIds) = (request, ids);
        Server.UpdateAllowLists();
    }

    private void Send(LoginMessage message, string summary)
    {
        Server.Trace($"tells {_device.Name}: {summary}");
        _frames.Send(message);
    }

    private void SendReceipts(string topic, ReadOnlyMemory<byte> message)
    {
        if (!_world.IsChecked || OpenedIds is not [var id, ..] || topic != $"{id}") return;
        foreach (var receipt in Server.Receipts.IssueFor(ServerWorld.CollectionName, id, message)) _frames.Send(receipt);
    }

    public const string ErasedReason = "the copy must go";
}
