using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>A push service on loopback, whose requests wait until the test answers them.</summary>
internal sealed class LoopbackPushService : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();

    public LoopbackPushService()
    {
        _listener.Start();
        Origin = $"http://{_listener.LocalEndpoint}";
        _ = AcceptAsync();
    }

    public string Origin { get; }

    /// <summary>The settings of a relay that posts only here, and hardly waits.</summary>
    public PushSettings Settings =>
        new() { Enabled = true, Services = [Origin], Delay = TimeSpan.FromMilliseconds(1), QuietTime = TimeSpan.FromMilliseconds(100) };

    /// <summary>Subscribes a device as a page does, and returns the relay's verdict.</summary>
    public async Task<string> SubscribeAsync(ObjectHandle group, string path)
    {
        using var browser = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] relayKey = (await SetAsync(group, null)).Key;
        return (await SetAsync(group, new(Origin + path, PushCipher.PublicKeyOf(browser), new byte[PushSubscription.SecretBytes], relayKey))).State;
    }

    /// <summary>Passes on a subscription, and waits for the relay's verdict.</summary>
    public static async Task<GroupMessages.PushStatus> SetAsync(ObjectHandle group, PushSubscription? subscription)
    {
        GroupMessages.PushStatus status = null!;
        var query = new GroupMessages.SetPush(subscription, IsVisible: false);
        await Eventually.Holds(async () => (status = await group.AskAsync<GroupMessages.PushStatus>(query)).State is not ("waiting" or "offline"), "the relay replies");
        return status;
    }

    public async Task<Request> NextAsync() => await _requests.Reader.ReadAsync(TestContext.Current.CancellationToken);

    public void ForgetRequests()
    {
        while (_requests.Reader.TryRead(out var request)) request.Client.Dispose();
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = ReadAsync(await _listener.AcceptTcpClientAsync());
    }

    private async Task ReadAsync(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1, leaveOpen: true);
        string path = (await reader.ReadLineAsync())!.Split(' ')[1];
        Dictionary<string, string> headers = [];
        while ((await reader.ReadLineAsync())?.Split(": ", 2) is [var name, var value]) headers[name] = value;
        await reader.ReadBlockAsync(new char[int.Parse(headers["Content-Length"], CultureInfo.InvariantCulture)]);
        await _requests.Writer.WriteAsync(new(path, headers["Authorization"].Split("k=")[^1], client));
    }

    internal sealed record Request(string Path, string RelayKey, TcpClient Client)
    {
        public async Task AnswerAsync(int status, string header = "Server: test")
        {
            await Client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} Answer\r\n{header}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"));
            Client.Dispose();
        }
    }
}
