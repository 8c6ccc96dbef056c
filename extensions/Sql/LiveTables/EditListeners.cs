using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>Subscribers that receive the outcome of each edit as soon as it is known.</summary>
internal sealed class EditListeners
{
    private readonly ConcurrentDictionary<Channel<TableEdit>, bool> _channels = new();

    /// <summary>Sends the outcomes to all subscribers without waiting. A subscriber with too many unread outcomes fails.</summary>
    public void Publish(IReadOnlyList<TableEdit> edits)
    {
        foreach (var (listener, _) in _channels)
        {
            if (listener.Reader.Count > UnreadMax) listener.Writer.TryComplete(new HhsException(new(RejectCode.OverLimit, TooSlowError)));
            foreach (var edit in edits) listener.Writer.TryWrite(edit);
        }
    }

    /// <summary>
    /// Returns the outcomes of all edits from this call on, even if the caller starts enumerating later.
    /// The enumeration ends when <paramref name="stopping"/> is cancelled.
    /// </summary>
    public IAsyncEnumerable<TableEdit> Subscribe(CancellationToken stopping, CancellationToken cancel)
    {
        // The channel is unbounded, but Publish fails a subscriber that has too many unread items.
        var channel = Channel.CreateUnbounded<TableEdit>();
        _channels.TryAdd(channel, true);
        return ReadAsync(channel, stopping, cancel);
    }

    private async IAsyncEnumerable<TableEdit> ReadAsync(Channel<TableEdit> channel, CancellationToken stopping,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        using var registration = stopping.Register(() => channel.Writer.TryComplete());
        try
        {
            await foreach (var edit in channel.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return edit;
        }
        finally
        {
            _channels.TryRemove(channel, out _);
            channel.Writer.TryComplete();   // Complete the channel, so that a second enumeration does not wait forever.
        }
    }

    private const int UnreadMax = 100_000;
    private const string TooSlowError = "the subscriber is too slow: more than 100,000 edits are unread. The table hhs_refused lists the latest refused edits";
}
