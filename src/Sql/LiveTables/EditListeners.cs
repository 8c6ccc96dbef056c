using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Sql.Kept;

/// <summary>Subscribers that receive the outcome of each edit as soon as it is known.</summary>
internal sealed class EditListeners
{
    private readonly ConcurrentDictionary<Channel<TableEdit>, bool> _all = new();

    /// <summary>Sends the outcomes to all subscribers without waiting. A subscriber with too many unread outcomes fails.</summary>
    public void Tell(IReadOnlyList<TableEdit> edits)
    {
        foreach (var (listener, _) in _all)
        {
            if (listener.Reader.Count > WaitingMax) listener.Writer.TryComplete(new HhsException(new(RejectCode.OverLimit, TooSlow)));
            foreach (var edit in edits) listener.Writer.TryWrite(edit);
        }
    }

    /// <summary>Subscribes at once, and not only when the enumeration starts. The enumeration ends when the tables stop.</summary>
    public IAsyncEnumerable<TableEdit> Listen(CancellationToken end, CancellationToken cancel)
    {
        var told = Channel.CreateUnbounded<TableEdit>();   // The channel is unbounded, but the sender enforces a limit.
        _all.TryAdd(told, true);
        return ReadAsync(told, end, cancel);
    }

    private async IAsyncEnumerable<TableEdit> ReadAsync(Channel<TableEdit> told, CancellationToken end, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var ending = end.Register(() => told.Writer.TryComplete());
        try
        {
            await foreach (var edit in told.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return edit;
        }
        finally
        {
            _all.TryRemove(told, out _);
            told.Writer.TryComplete();   // Complete the channel, so that a second enumeration does not wait forever.
        }
    }

    private const int WaitingMax = 100_000;
    private const string TooSlow = "the subscriber is too slow: more than 100,000 edits are unread. The table hhs_refused lists the latest refused edits";
}
