using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;

namespace Hhs.Peer;

/// <summary>Streams an object's changes over all turns. The entries that other tabs have stored in between come as one change.</summary>
/// <remarks>A change is shown after its commit. Each turn resumes from the last change that was shown, so none is lost or repeated.</remarks>
internal sealed class TabChanges(TabTurns turns, ContentHash id, IObjectDelta delta, IObjectQuery? first)
{
    public async IAsyncEnumerable<object> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        for (ShownVersion? shown = null; ;)
        {
            var kind = shown is null ? CallKind.Request : CallKind.Passive;
            using var subscription = await turns.RunAsync(kind, attempt => SubscribeAsync(attempt.Turn, shown), cancel).ConfigureAwait(false);
            while (await subscription.NextAsync(cancel).ConfigureAwait(false) is { } change) yield return change;
            shown = subscription.Shown;
        }
    }

    private async Task<TurnSubscription> SubscribeAsync(TabTurn turn, ShownVersion? shown)
    {
        turn.Peer.CheckCaller?.Invoke();
        var subscription = new TurnSubscription(turn, id, delta, shown is null ? first : null, shown);
        await turn.Peer.Loop.InvokeAsync(subscription.Start).ConfigureAwait(false);
        return subscription;
    }
}
