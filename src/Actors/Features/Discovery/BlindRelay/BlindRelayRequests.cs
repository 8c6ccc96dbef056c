using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols.Doors;

namespace Hhs.Actors.BlindRelay;

/// <summary>Outcome of a call at a door.</summary>
internal abstract record CallOutcome
{
    private CallOutcome() { }   // closed: it is one of those below

    /// <summary>The node has answered over this connection, which ends with <paramref name="Done"/>.</summary>
    public sealed record Answered(WebSocket Socket, WatchedStream Bytes, TaskCompletionSource Done) : CallOutcome;

    public sealed record Refused(CallRefusal Why) : CallOutcome;
}

/// <summary>Requests for a relay's doors, as its listener gets them: to stand by, to call, and to answer a call.</summary>
/// <param name="doors">The <see cref="BlindRelayActor"/>.</param>
/// <param name="settings">Bounds.</param>
/// <param name="limits">Bounds of each connection.</param>
internal sealed class BlindRelayRequests(IActorRef doors, DoorSettings settings, ConnectionLimits limits)
{
    private readonly RelayedConnections _passage = new(settings.BytesPerSecondMax, limits.KeepAlive);

    /// <summary>Answers a request; null if it is for no door.</summary>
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
            // A node that answers a caller who has gone is not to wait for him.
            bool isOver = call.Outcome.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));
            if (isOver) doors.Tell(new BlindRelayActor.Left(call));
            else if (await outcome.ConfigureAwait(false) is CallOutcome.Answered node) node.Done.SetResult();
        }
    }

    private async Task AnswerAsync(WebSocketRequest request, string ticket)
    {
        var answer = new BlindRelayActor.Answer(ticket);
        doors.Tell(answer);
        // Either the doors see that the node has gone, or the node gets the place, and gives it back below.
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
            caller.TrySetResult(new CallOutcome.Refused(CallRefusal.Nobody));   // unless it has got through
            doors.Tell(new BlindRelayActor.Hung(answered));
        }
    }

    // A browser opens one connection to a place at a time. While a page's request waits, no page of that browser could answer a call.
    private static readonly TimeSpan PageWaitMax = TimeSpan.FromMilliseconds(500);
}
