using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols.Doors;

namespace Hhs.Actors.BlindRelay;

/// <summary>Result of a peer's attempt to reach a node through a blind relay.</summary>
internal abstract record CallOutcome
{
    private CallOutcome() { }   // The private constructor limits the subtypes to the records below.

    /// <summary>The node has answered on this WebSocket. Completing <paramref name="Done"/> ends the node's connection.</summary>
    public sealed record Answered(WebSocket Socket, WatchedStream Bytes, TaskCompletionSource Done) : CallOutcome;

    public sealed record Refused(CallRefusal Why) : CallOutcome;
}

/// <summary>Handler for the three WebSocket requests of a blind relay: stand by, call a node, and answer a call.</summary>
/// <param name="doors">The <see cref="BlindRelayActor"/>.</param>
/// <param name="settings">The limits of the blind relay.</param>
/// <param name="limits">The limits of each connection.</param>
internal sealed class BlindRelayRequests(IActorRef doors, DoorSettings settings, ConnectionLimits limits)
{
    private readonly RelayedConnections _passage = new(settings.BytesPerSecondMax, limits.KeepAlive);

    /// <summary>Handles a request. Returns null if its path does not belong to the blind relay.</summary>
    public Task? Take(WebSocketRequest request) => request.Path switch
    {
        [.., RelayedAddress.StandPath] => StandAsync(request),
        [.., RelayedAddress.CallPath, var door] => CallAsync(request, door),
        [.., RelayedAddress.AnswerPath, var ticket] => AnswerAsync(request, ticket),
        _ => null,
    };

    private async Task StandAsync(WebSocketRequest request)
    {
        var (socket, bytes) = await request.AcceptAsync().ConfigureAwait(false);
        using var owned = socket;
        var connection = new WebSocketConnection(socket, bytes, request.Remote, limits);
        doors.Tell(new BlindRelayActor.Came(connection));
        await connection.Ended.ConfigureAwait(false);
    }

    private async Task CallAsync(WebSocketRequest request, string door)
    {
        var call = new BlindRelayActor.Call(door, request.Remote);
        doors.Tell(call);
        var outcome = call.Outcome.Task;
        try
        {
            (WebSocket Socket, WatchedStream Bytes)? granted = null;
            if (request.IsOfPage && await Task.WhenAny(outcome, Task.Delay(PageWaitMax, request.Gone)).ConfigureAwait(false) != outcome)
                granted = await request.AcceptAsync().ConfigureAwait(false);
            using var early = granted?.Socket;
            switch (await outcome.WaitAsync(request.Gone).ConfigureAwait(false))
            {
                case CallOutcome.Refused when early is not null:
                    await early.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, "nobody answers there", request.Gone).ConfigureAwait(false);
                    break;
                case CallOutcome.Refused(var why): request.Refuse((int)why); break;
                case CallOutcome.Answered node:
                    var (socket, bytes) = granted ?? await request.AcceptAsync().ConfigureAwait(false);
                    using (socket) await _passage.RunAsync((socket, bytes), (node.Socket, node.Bytes)).ConfigureAwait(false);
                    break;
            }
        }
        finally
        {
            // Cancel the call or release the node, so that the node does not wait for a caller that has disconnected.
            bool isOver = call.Outcome.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
            if (isOver) doors.Tell(new BlindRelayActor.Left(call));
            else if (await outcome.ConfigureAwait(false) is CallOutcome.Answered node) node.Done.SetResult();
        }
    }

    private async Task AnswerAsync(WebSocketRequest request, string ticket)
    {
        var answer = new BlindRelayActor.Answer(ticket);
        doors.Tell(answer);
        // If the node disconnects, either the actor sees the null result and frees the slot, or the finally block below frees it.
        using var gone = request.Gone.Register(() => answer.Caller.TrySetResult(null));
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
            caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));   // This has no effect if the caller was already connected.
            doors.Tell(new BlindRelayActor.Hung(answered));
        }
    }

    // A browser opens only one WebSocket to a server at a time.
    // While one page's request is pending, no other page of that browser can answer a call.
    // So a page's request is accepted after this delay, even if the node has not answered yet.
    private static readonly TimeSpan PageWaitMax = TimeSpan.FromMilliseconds(500);
}
