using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Protocols.Doors;

namespace Hhs.Actors;

/// <summary>Result of a peer's attempt to reach a node through a blind relay.</summary>
internal closed record CallOutcome
{
    /// <summary>
    /// The called node has accepted the call by opening this WebSocket to the relay. Completing <paramref name="Done"/> closes that WebSocket.
    /// </summary>
    public sealed record Answered(WebSocket Socket, ReadCountingStream Bytes, TaskCompletionSource Done) : CallOutcome;

    public sealed record Refused(CallRefusal Why) : CallOutcome;
}

/// <summary>
/// Handles the three WebSocket requests of a blind relay, which forwards connections to nodes that cannot be dialled.
/// A node registers to wait for calls, a peer calls a registered node, and the node answers that call.
/// </summary>
/// <param name="relay">The <see cref="BlindRelayActor"/>.</param>
/// <param name="settings">The limits of the blind relay.</param>
/// <param name="limits">The limits of each connection.</param>
internal sealed class BlindRelayRequests(IActorRef relay, DoorSettings settings, ConnectionLimits limits)
{
    private readonly RelayedConnections _forwarder = new(settings.BytesPerSecondMax, limits.KeepAlive);

    /// <summary>Handles a request. Returns null if its path does not belong to the blind relay.</summary>
    public Task? TryHandle(WebSocketRequest request) => request.Path switch
    {
        [.., RelayedAddress.RegisterPath] => StandAsync(request),
        [.., RelayedAddress.CallPath, var relayedName] => CallAsync(request, relayedName),
        [.., RelayedAddress.AnswerPath, var ticket] => AnswerAsync(request, ticket),
        _ => null,
    };

    private async Task StandAsync(WebSocketRequest request)
    {
        var (socket, bytes) = await request.AcceptAsync().ConfigureAwait(false);
        using var owned = socket;
        var connection = new WebSocketConnection(socket, bytes, request.Remote, limits);
        relay.Tell(new BlindRelayActor.StandbyConnected(connection));
        await connection.Ended.ConfigureAwait(false);
    }

    private async Task CallAsync(WebSocketRequest request, string relayedName)
    {
        var call = new BlindRelayActor.Call(relayedName, request.Remote);
        relay.Tell(call);
        var outcome = call.Outcome.Task;
        try
        {
            (WebSocket Socket, ReadCountingStream Bytes)? accepted = null;
            if (request.IsFromBrowser && await Task.WhenAny(outcome, Task.Delay(BrowserWaitMax, request.Aborted)).ConfigureAwait(false) != outcome)
                accepted = await request.AcceptAsync().ConfigureAwait(false);
            using var earlySocket = accepted?.Socket;
            switch (await outcome.WaitAsync(request.Aborted).ConfigureAwait(false))
            {
                case CallOutcome.Refused when earlySocket is not null:
                    await earlySocket.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, "nobody answers there", request.Aborted).ConfigureAwait(false);
                    break;
                case CallOutcome.Refused(var why): request.Refuse((int)why); break;
                case CallOutcome.Answered node:
                    var (socket, bytes) = accepted ?? await request.AcceptAsync().ConfigureAwait(false);
                    using (socket) await _forwarder.RunAsync((socket, bytes), (node.Socket, node.Bytes)).ConfigureAwait(false);
                    break;
            }
        }
        finally
        {
            // The caller is gone, so the called node must not wait for it. If the node has not answered yet, cancel the call.
            // If it has answered, let its connection close.
            bool wasCancelled = call.Outcome.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
            if (wasCancelled) relay.Tell(new BlindRelayActor.CallerLeft(call));
            else if (await outcome.ConfigureAwait(false) is CallOutcome.Answered node) node.Done.SetResult();
        }
    }

    private async Task AnswerAsync(WebSocketRequest request, string ticket)
    {
        var answer = new BlindRelayActor.Answer(ticket);
        relay.Tell(answer);
        // The answering node can disconnect at any time, and its connection slot must then be freed.
        // If it disconnects before the caller is found, the relay actor sees the null result and frees the slot.
        // After that point, the finally block below frees the slot.
        using var abortRegistration = request.Aborted.Register(() => answer.Caller.TrySetResult(null));
        if (await answer.Caller.Task.ConfigureAwait(false) is not var (caller, answered))
        {
            request.Refuse((int)CallRefusal.Nobody);
            return;
        }
        try
        {
            var (socket, bytes) = await request.AcceptAsync().ConfigureAwait(false);
            using var owned = socket;
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (caller.TrySetResult(new CallOutcome.Answered(socket, bytes, done))) await done.Task.ConfigureAwait(false);
        }
        finally
        {
            // Refuse the calling peer if it is still waiting. This does nothing if it was already connected.
            caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
            relay.Tell(new BlindRelayActor.RelayedConnectionEnded(answered));
        }
    }

    // How long a call from a browser waits for the called node, before the relay accepts the caller's WebSocket anyway.
    // A browser runs only one WebSocket handshake per server at a time.
    // If the called node is another page of the same browser, it cannot answer while the caller's handshake is pending.
    private static readonly TimeSpan BrowserWaitMax = TimeSpan.FromMilliseconds(500);
}
