using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Threading.Channels;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Peer.Tests;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The peer of a page, without a browser, logged in at a <see cref="TeamServer"/>.</summary>
internal sealed class UserDevice : IAsyncDisposable
{
    private readonly Uri _address;
    private IFrameTransport? _socket;
    private string? _cookie;   // sent in addition to the token

    private UserDevice(TeamServer server, string token, IJournal journal, PeerEnvironment environment, VerifySignatures? verify)
    {
        (_address, Server, Token) = (new UriBuilder(server.Address) { Scheme = "ws" }.Uri, server, token);
        Peer = new(journal, ConnectAsync, verify, environment: environment, createLogin: PeerLogin.Create);
    }

    /// <summary>The server that answers at its address from now on; null for none. So no test needs a port twice.</summary>
    public TeamServer? Server { get; set; }

    /// <summary>The login messages that have come.</summary>
    public ConcurrentQueue<LoginMessage> Heard { get; } = [];

    /// <summary>The marks that have come for entries. They arrive at any time, so <see cref="Heard"/> lacks them.</summary>
    public ConcurrentQueue<LoginMessage.StoreMark> Marks { get; } = [];

    /// <summary>The messages about decisions, which can come at any time, and so are not in <see cref="Heard"/>.</summary>
    public ConcurrentQueue<LoginMessage> HeardOfDecisions { get; } = [];

    /// <summary>The batches that have come. <see cref="Heard"/> has their messages too.</summary>
    public ConcurrentQueue<LoginMessage.Batch> Batches { get; } = [];

    /// <summary>The number of WebSocket messages that have come.</summary>
    public int MessageCount { get; set; }

    /// <summary>Changes or drops (null) each login message from the server, after <see cref="Heard"/> has it.</summary>
    public Func<LoginMessage, LoginMessage?> Incoming { get; set; } = message => message;

    /// <summary>Changes or drops (null) each login message of the device.</summary>
    public Func<LoginMessage, LoginMessage?> Outgoing { get; set; } = message => message;

    /// <summary>Awaited before each read from the socket, so that a test can make the device stop reading.</summary>
    public Task MayRead { get; set; } = Task.CompletedTask;

    /// <summary>The bytes of sync frames that the device can still send. Below zero, its line is silent.</summary>
    public long FrameBytesLeft { get; set; } = long.MaxValue;

    /// <summary>The <c>Host</c> header of the next WebSocket, or null for the server's real address.</summary>
    public string? Host { get; set; }

    public LoopPeer Peer { get; }

    /// <summary>The token of the next connection, or a cookie of <c>AddCookie</c> with its name.</summary>
    public string Token { get; set; }

    public static async Task<UserDevice> LogInAsync(
        TeamServer server, string user, IJournal? journal = null, string? token = null, SecretKey? identity = null, string? cookie = null,
        Action<UserDevice>? configure = null, TimeProvider? time = null, VerifySignatures? verify = null, SyncSettings? sync = null)
    {
        var environment = PeerEnvironment.Default with { Identity = identity, Time = time ?? TimeProvider.System, Sync = sync ?? SyncSettings.Default };
        var device = new UserDevice(server, token ?? TeamServer.TokenOf(user), journal ?? new MemoryJournal(), environment, verify) { _cookie = cookie };
        configure?.Invoke(device);
        await device.GreetAsync();
        return device;
    }

    /// <summary>Asserts that a new device with this login gets nothing, because the login is revoked.</summary>
    public static async Task AssertRevokedAsync(TeamServer server, string token, string? cookie = null)
    {
        await using var device = await LogInAsync(server, "", token: token, cookie: cookie);
        Assert.Contains("revoked", (await Assert.ThrowsAsync<HhsException>(() => device.OpenAsync())).Message);
    }

    public static void SetCredential(string tokenOrCookie, Action<string, string> setHeader)
    {
        if (tokenOrCookie.StartsWith(".AspNetCore.", StringComparison.Ordinal)) setHeader("Cookie", tokenOrCookie);
        else setHeader("Authorization", $"Bearer {tokenOrCookie}");
    }

    /// <summary>Asks who is logged in, as a page does, and dials.</summary>
    public async Task GreetAsync()
    {
        using var http = new HttpClient();
        SetLogin(http.DefaultRequestHeaders.Add);
        var told = (await http.GetFromJsonAsync<Dictionary<string, string>>(Server!.Address))!;
        await Peer.Loop.InvokeAsync(() => Peer.Login.Start(_address, new(told["user"], KeyId.Parse(told["key"]))));
    }

    public Task<IReplicatedMap<Card>> OpenAsync(string name = "boards/a") => MapAsync<Card>(name);

    public async Task<IReplicatedMap<T>> MapAsync<T>(string name) where T : notnull
    {
        await Peer.Login.OpenAsync(name, default);
        return new ReplicatedMap<T>(name, Peer.Device, new(ItemOptions.ForWeb<T>(null)));
    }

    public async Task<IReplicatedList<T>> ListAsync<T>(string name) where T : notnull
    {
        await Peer.Login.OpenAsync(name, default);
        return new ReplicatedList<T>(name, Peer.Device, new(ItemOptions.ForWeb<T>(null)));
    }

    public async Task<IReplicatedLog<T>> LogAsync<T>(string name) where T : notnull
    {
        await Peer.Login.OpenAsync(name, default);
        return new ReplicatedLog<T>(name, Peer.Device, new(ItemOptions.ForWeb<T>(null)));
    }

    public async Task<string[]> TitlesAsync(string name = "boards/a") =>
        [.. (await (await OpenAsync(name)).ToDictionaryAsync()).Values.Select(card => card.Title).Order()];

    public Task SeesAsync(string title, string name = "boards/a") => Eventually.Holds(async () => (await TitlesAsync(name)).Contains(title), title);

    /// <summary>Adds a card, and waits until the server has it.</summary>
    public async Task SaveAsync(string title, Attachment? file = null, string name = "boards/a")
    {
        await (await OpenAsync(name)).PutAsync(title, new(title, File: file));
        await SavedAsync(name);
    }

    public Task<Attachment> AttachAsync(int bytes = 100) =>
        Peer.AttachmentWriter.AddAsync(new MemoryStream(new byte[bytes]), "plan.pdf", type: null, preview: null, progress: null, cancel: default);

    /// <summary>Asks the server for a file, whether or not anything here names it.</summary>
    public async Task<TransferOutcome> FetchAsync(Attachment file) => (await Peer.AttachmentPeers.FetchAsync(file.Id, 1, Server!.Node.KeyId, default)).Outcome;

    /// <summary>Sends a request past the checks of the page's own client, and waits for the next answer.</summary>
    public async Task<LoginMessage> AskAsync(LoginMessage.Open open)
    {
        await Eventually.Holds(() => Peer.Peers is [{ IsConnected: true }], "connected");
        int before = Heard.Count;
        await SendAsync(open);
        await Eventually.Holds(() => Heard.Count > before, "an answer");
        return Heard.ElementAt(before);
    }

    public Task SendAsync(LoginMessage message) => Peer.Loop.InvokeAsync(() => _ = _socket!.SendAsync(message.ToBytes()));

    /// <summary>Connects two devices directly, which the server never helps them to do.</summary>
    public void Meet(UserDevice other)
    {
        var (there, back) = (Channel.CreateUnbounded<byte[]>(), Channel.CreateUnbounded<byte[]>());
        other.Peer.Accept(new Pipe(there, back), null);
        Peer.Accept(new Pipe(back, there), other.Peer.Identity.KeyId);
    }

    /// <summary>Loses the way to the server, until <see cref="ComeBackAsync"/>.</summary>
    public async Task LeaveAsync()
    {
        Server = null;
        await Peer.Loop.InvokeAsync(Peer.Login.Reconnect);
        await Eventually.Holds(() => Peer.Peers is [{ IsConnected: false }], "disconnected");
    }

    public Task ComeBackAsync(TeamServer server)
    {
        Server = server;
        return GreetAsync();
    }

    public bool Has(ContentHash id) => Peer.Journal.Contains(id, id);

    public ContentHash IdOf(string name) => new LocalNames(Peer.Journal).TryFind(name, out var id) ? id : throw new KeyNotFoundException(name);

    /// <summary>Waits for a state of the sync.</summary>
    public async Task<SyncState> WhenAsync(Func<SyncState, bool> isMet, string name = "boards/a")
    {
        using var patience = new CancellationTokenSource(Eventually.Patience);
        SyncState? last = null;
        var failure = await Record.ExceptionAsync(async () => await Peer.Login.StatesAsync(IdOf(name), patience.Token).FirstAsync(now => isMet(last = now)));
        return failure is null ? last! : throw new InvalidOperationException($"the last state was {last}, with {last?.Rejected.Count} rejected", failure);
    }

    public Task<SyncState> SavedAsync(string name = "boards/a") => WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, name);

    public ValueTask DisposeAsync() => Peer.DisposeAsync();

    private void SetLogin(Action<string, string> setHeader)
    {
        SetCredential(Token, setHeader);
        if (_cookie is not null) setHeader("Cookie", _cookie);
    }

    private async Task<IFrameTransport> ConnectAsync(Uri address)
    {
        if (address != _address) return await WebSocketFrames.ConnectAsync(address);
        var server = Server ?? throw new IOException("no network");
        var socket = new ClientWebSocket();
        SetLogin(socket.Options.SetRequestHeader);
        if (Host is not null) socket.Options.SetRequestHeader("Host", Host);
        await socket.ConnectAsync(new UriBuilder(server.Address) { Scheme = "ws" }.Uri, CancellationToken.None);
        return _socket = new Tapped(new WebSocketFrames(socket), this, server);
    }

    private sealed class Tapped(IFrameTransport socket, UserDevice device, TeamServer server) : IFrameTransport
    {
        private readonly Queue<byte[]> _parts = [];

        public Task SendAsync(ReadOnlyMemory<byte> frame)
        {
            if (!LoginMessage.TryRead(frame.Span, out var message))
                return (device.FrameBytesLeft -= frame.Length) < 0 ? Task.CompletedTask : socket.SendAsync(frame);
            return Change(message, device.Outgoing) is { } changed ? socket.SendAsync(changed.ToBytes()) : Task.CompletedTask;
        }

        public async Task<byte[]?> ReceiveAsync()
        {
            while (true)
            {
                byte[]? bytes = await ReceivePartAsync();
                if (device.Server != server) return null;   // it was dialling when it left
                if (!LoginMessage.TryRead(bytes, out var message)) return bytes;
                if (message is LoginMessage.Batch batch) device.Batches.Enqueue(batch);
                if (Change(message, Hear) is { } changed) return changed.ToBytes();
            }
        }

        public void Close(string why) => socket.Close(why);

        private async Task<byte[]?> ReceivePartAsync()
        {
            await device.MayRead;
            while (_parts.Count == 0 && await socket.ReceiveAsync() is { } bytes)
            {
                device.MessageCount++;
                foreach (var part in LoginPacket.Split(bytes)) _parts.Enqueue(part.ToArray());
            }
            return _parts.TryDequeue(out byte[]? next) ? next : null;
        }

        private LoginMessage? Hear(LoginMessage message)
        {
            if (message is LoginMessage.StoreMark { HasNewAddress: true }) return device.Incoming(message);
            if (message is LoginMessage.StoreMark mark) device.Marks.Enqueue(mark);
            else if (message is LoginMessage.Decisions or LoginMessage.DecisionRequest) device.HeardOfDecisions.Enqueue(message);
            else device.Heard.Enqueue(message);
            return device.Incoming(message);
        }

        private static LoginMessage? Change(LoginMessage message, Func<LoginMessage, LoginMessage?> change)
        {
            if (message is not LoginMessage.Batch batch) return change(message);
            var kept = batch.Messages.Select(change).OfType<LoginMessage>().ToList();
            return LoginMessage.Batch.Join(kept).SingleOrDefault();
        }
    }
}
