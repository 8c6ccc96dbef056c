using System.Net.WebSockets;
using Hhs.Actors.Settings;
using Hhs.Bench.Load;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;

namespace Hhs.Bench.BlindRelay;

/// <summary>A node that stands by, and whoever calls it.</summary>
internal sealed class StandingNode(SecureSocket link, Uri relay, string door) : IDisposable
{
    /// <summary>Somebody new, who stands by from now on.</summary>
    public static async Task<StandingNode> StandAsync(KeyId relay, Uri at, CancellationToken cancel)
    {
        var (key, secret) = (SecretKey.Generate(SystemRandom.Instance), new byte[RelayedAddress.SecretBytes]);
        var link = await SecureSocket.ConnectAsync(RelayedAddress.At(at, RelayedAddress.RegisterPath), relay, cancel, key);
        var node = new StandingNode(link, at, RelayedAddress.NameOf(key.KeyId, secret));
        await node.SayAsync(new BlindRelayMessage.Stand(secret), cancel);
        return node;
    }

    private async Task SayAsync(BlindRelayMessage message, CancellationToken cancel)
    {
        await link.SendAsync(link.Channel.Seal(message.Write()), cancel);
        if (await HearAsync(cancel) is not BlindRelayMessage.Standing) throw new InvalidOperationException("nobody may stand there");
    }

    /// <summary>Calls the node, and answers.</summary>
    public async Task<PassedPair> CallAsync(CancellationToken cancel)
    {
        ClientWebSocket caller = new(), node = new();
        var calling = caller.ConnectAsync(RelayedAddress.At(relay, RelayedAddress.CallPath, door), cancel);
        if (await HearAsync(cancel) is not BlindRelayMessage.Call(var ticket)) throw new InvalidOperationException("another message than a call");
        await node.ConnectAsync(RelayedAddress.At(relay, RelayedAddress.AnswerPath, ticket), cancel);
        await calling;
        return new(caller, node);
    }

    public void Dispose() => link.Dispose();

    private async Task<BlindRelayMessage?> HearAsync(CancellationToken cancel)
    {
        byte[] frame = await link.ReceiveAsync(cancel), message = new byte[frame.Length - Protocols.Channel.SecureChannel.Overhead];
        if (!link.Channel.TryOpen(frame, message, out _)) throw new InvalidOperationException("a frame does not open");
        return BlindRelayMessage.TryRead(message, out var read, out _) ? read : null;
    }
}
