using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A push service on loopback. It speaks Mozilla's protocol with one Firefox, and takes messages only with the key of their subscription.</summary>
internal sealed class FirefoxPushService : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly SemaphoreSlim _sending = new(1);
    private WebSocket? _firefox;
    private int _delivered, _refused;

    private FirefoxPushService()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.UseWebSockets();
        _app.Map("/", ServeFirefoxAsync);
        _app.MapPost("/push/{channel}", PushAsync);
    }

    public string Origin => _app.Urls.Single();

    /// <summary>The relay's key of each open subscription.</summary>
    public ConcurrentDictionary<string, string> Subscriptions { get; } = [];

    /// <summary>The number of messages that Firefox has decrypted, and handed to a service worker.</summary>
    public int Delivered => Volatile.Read(ref _delivered);

    /// <summary>The number of messages for subscriptions that have ended.</summary>
    public int Refused => Volatile.Read(ref _refused);

    /// <summary>The preferences with which Firefox uses this service, and allows notifications without a question.</summary>
    public string Preferences => $"""
        user_pref("dom.push.serverURL", "{Origin.Replace("http", "ws", StringComparison.Ordinal)}/");
        user_pref("dom.push.testing.allowInsecureServerURL", true);
        user_pref("dom.push.connection.enabled", true);
        user_pref("network.manage-offline-status", false);
        user_pref("permissions.default.desktop-notification", 1);
        user_pref("alerts.useSystemBackend", false);
        // Marionette would only pretend to move the focus, and a click could not bring a tab to the front.
        user_pref("focusmanager.testmode", false);
        """;

    public static async Task<FirefoxPushService> StartAsync()
    {
        var service = new FirefoxPushService();
        await service._app.StartAsync();
        return service;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _sending.Dispose();
    }

    private async Task PushAsync(HttpContext http, string channel)
    {
        if (!Subscriptions.TryGetValue(channel, out string? key))
        {
            http.Response.StatusCode = StatusCodes.Status410Gone;
            Interlocked.Increment(ref _refused);
            return;
        }
        Assert.EndsWith($", k={key}", http.Request.Headers.Authorization, StringComparison.Ordinal);
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var (data, headers) = (Base64Url.EncodeToString(body.ToArray()), new { encoding = $"{http.Request.Headers.ContentEncoding}" });
        await SendAsync(new { messageType = "notification", channelID = channel, version = http.TraceIdentifier, data, headers });
        http.Response.StatusCode = StatusCodes.Status201Created;
    }

    private async Task ServeFirefoxAsync(HttpContext http)
    {
        using var socket = _firefox = await http.WebSockets.AcceptWebSocketAsync("push-notification");
        byte[] buffer = new byte[16 << 10];
        while (await socket.ReceiveAsync(buffer, http.RequestAborted) is { MessageType: WebSocketMessageType.Text, Count: var count })
            await AnswerAsync(JsonElement.Parse(buffer.AsSpan(0, count)));
    }

    private async Task AnswerAsync(JsonElement message)
    {
        var (messageType, channelID) = (TextOf("messageType"), TextOf("channelID"));
        switch (messageType)
        {
            case "hello":
                await SendAsync(new { messageType, status = 200, uaid = "0123456789abcdef0123456789abcdef", use_webpush = true });
                break;
            case "register":
                Subscriptions[channelID] = TextOf("key").TrimEnd('=');
                await SendAsync(new { messageType, status = 200, channelID, pushEndpoint = $"{Origin}/push/{channelID}" });
                break;
            case "unregister":
                Subscriptions.TryRemove(channelID, out _);
                await SendAsync(new { messageType, status = 200, channelID });
                break;
            case "ack" when message.GetProperty("updates")[0].GetProperty("code").GetInt32() == DeliveredCode:
                Interlocked.Increment(ref _delivered);
                break;
        }

        string TextOf(string name) => message.TryGetProperty(name, out var value) ? $"{value}" : "";
    }

    private async Task SendAsync(object message)
    {
        await _sending.WaitAsync();
        try
        {
            await _firefox!.SendAsync(JsonSerializer.SerializeToUtf8Bytes(message), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        }
        finally
        {
            _sending.Release();
        }
    }

    private const int DeliveredCode = 100;
}
