using System.Runtime.CompilerServices;

namespace Hhs.Peer;

/// <summary>Begins a stream of states again in each turn. Only the first state takes the store from another tab.</summary>
/// <param name="turns">The turns.</param>
/// <param name="states">Returns a stream that begins with the current state.</param>
internal sealed class TabStates<T>(TabTurns turns, Func<CancellationToken, IAsyncEnumerable<T>> states)
{
    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var (turn, reader, hasState) = await turns.RunAsync(CallKind.Operation, attempt => BeginAsync(attempt.Turn, cancel), cancel).ConfigureAwait(false);
        while (true)
        {
            await using (reader.ConfigureAwait(false))
            {
                for (; hasState; hasState = await reader.MoveNextAsync().ConfigureAwait(false)) yield return reader.Current;
            }
            if (!turn.IsOver) yield break;
            turn = await turns.NextAsync(CallKind.Passive, cancel).ConfigureAwait(false);
            reader = InTurnAsync(turn, cancel).GetAsyncEnumerator(CancellationToken.None);
            hasState = await reader.MoveNextAsync().ConfigureAwait(false);
        }
    }

    private async Task<(TabTurn, IAsyncEnumerator<T>, bool HasState)> BeginAsync(TabTurn turn, CancellationToken cancel)
    {
        var reader = InTurnAsync(turn, cancel).GetAsyncEnumerator(CancellationToken.None);
        bool hasState = await reader.MoveNextAsync().ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(!hasState && turn.IsOver, typeof(HhsPeer));
        return (turn, reader, hasState);
    }

    // Yields the committed states of one turn.
    private async IAsyncEnumerable<T> InTurnAsync(TabTurn turn, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, turn.Ended);
        await using var reader = states(stop.Token).GetAsyncEnumerator(stop.Token);
        while (await TryMoveAsync().ConfigureAwait(false)) yield return reader.Current;

        async Task<bool> TryMoveAsync()
        {
            try
            {
                // A peer that stops reports that it is offline, which says nothing about the device.
                return await reader.MoveNextAsync().ConfigureAwait(false) && !turn.IsOver && await turn.WhenCommittedAsync().ConfigureAwait(false) is null;
            }
            catch (Exception) when (turn.IsOver && !cancel.IsCancellationRequested)
            {
                return false;
            }
        }
    }
}
