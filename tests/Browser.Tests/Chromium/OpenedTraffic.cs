using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Text;
using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Protocols;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The front of a test's relay: it ends the pages' encrypted connections, and so keeps each frame as the relay's operator can read it.</summary>
internal sealed class OpenedTraffic(WebApplication app, PeerAddress relay) : IAsyncDisposable
{
    private readonly SecretKey _key = SecretKey.Generate(SystemRandom.Instance);
    private readonly ConcurrentQueue<string> _frames = [];

    /// <summary>The relay's address for pages.</summary>
    public PeerAddress Address => new(_key.KeyId.Hash, new(app.Urls.First().Replace("http:", "ws:", StringComparison.Ordinal)));

    /// <summary>All frames of both directions, a character a byte.</summary>
    public string Text => string.Concat(_frames);

    public static async Task<OpenedTraffic> StartAsync(PeerAddress relay)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var traffic = new OpenedTraffic(app, relay);
        app.UseWebSockets();
        app.Run(async context => await traffic.PassOnAsync(await context.WebSockets.AcceptWebSocketAsync(), app.Lifetime.ApplicationStopping));
        await app.StartAsync();
        return traffic;
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private async Task PassOnAsync(WebSocket accepted, CancellationToken stopping)
    {
        using var ending = stopping.Register(accepted.Abort);
        IFrameTransport page = new WebSocketFrames(accepted), server = await WebSocketFrames.ConnectAsync(relay.Endpoint);
        try
        {
            var responder = new ResponderHandshake(HandshakeSettings.For(_key), SystemRandom.Instance);
            var initiator = new InitiatorHandshake(HandshakeSettings.For(SecretKey.Generate(SystemRandom.Instance)), SystemRandom.Instance, null);
            var toPage = await ShakeHandsAsync(page, responder);
            var toServer = await ShakeHandsAsync(server, initiator);
            await Task.WhenAny(CopyAsync(page, toPage, server, toServer), CopyAsync(server, toServer, page, toPage));
        }
        finally
        {
            server.Close("the page has gone");
        }
    }

    private async Task CopyAsync(IFrameTransport from, SecureChannel opens, IFrameTransport to, SecureChannel seals)
    {
        while (await from.ReceiveAsync() is { } frame && opens.TryOpenInPlace(frame, out var message, out _))
        {
            _frames.Enqueue(Encoding.Latin1.GetString(message.Span));
            await to.SendAsync(seals.Seal(message.Span));
        }
    }

    private static async Task<SecureChannel> ShakeHandsAsync(IFrameTransport frames, IHandshake handshake)
    {
        for (var step = handshake.Start(); ;)
        {
            foreach (var send in step.Effects.OfType<HandshakeEffect.SendFrame>()) await frames.SendAsync(send.Bytes);
            if (step.Effects.OfType<HandshakeEffect.Establish>().SingleOrDefault() is { } established) return new(established.Keys);
            step = handshake.Advance(step.Next, new HandshakeInput.FrameArrived(await frames.ReceiveAsync() ?? throw new WebSocketException()));
        }
    }
}
