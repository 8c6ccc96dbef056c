using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Turns the explanations of a transaction into the changes of its outcome.</summary>
/// <remarks>Each seal of the space brings an explanation. They are read at once, so that only real changes wait for a slow reader.</remarks>
internal static class FateStream
{
    /// <param name="since">The last explanation that the reader has seen.</param>
    /// <param name="explanations">The later explanations, or a rejection.</param>
    /// <param name="cancel">Ends the stream.</param>
    public static async IAsyncEnumerable<TransactionFate> ReadAsync(
        Explanation since, IAsyncEnumerable<object> explanations, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var fates = Channel.CreateUnbounded<TransactionFate>();
        var writing = WriteAsync(since, explanations, fates.Writer, stop.Token);
        try
        {
            await foreach (var fate in fates.Reader.ReadAllAsync(CancellationToken.None).ConfigureAwait(false)) yield return fate;
            // The reader expects its own token in the exception.
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (writing.IsCanceled) cancel.ThrowIfCancellationRequested();
            await writing.ConfigureAwait(false);
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the first final explanation, or null if the space is closed before.</summary>
    /// <remarks>It reads without a pause, so it needs no second task. Cancelling that one would delay the result by several exceptions.</remarks>
    public static async Task<Explanation?> FindFinalAsync(IAsyncEnumerable<object> explanations, CancellationToken cancel)
    {
        try
        {
            await foreach (object item in explanations.WithCancellation(cancel).ConfigureAwait(false))
            {
                if (item is not Explanation now) throw new HhsException((Model.Reject)item);
                if (now.IsFinal) return now;
            }
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The caller expects its own token in the exception.
        }
        cancel.ThrowIfCancellationRequested();
        return null;
    }

    private static async Task WriteAsync(Explanation last, IAsyncEnumerable<object> explanations, ChannelWriter<TransactionFate> fates, CancellationToken stop)
    {
        try
        {
            await foreach (object item in explanations.WithCancellation(stop).ConfigureAwait(false))
            {
                if (item is not Explanation now) throw new HhsException((Model.Reject)item);
                foreach (var fate in TransactionFate.Between(last, now)) fates.TryWrite(fate);
                last = now;
            }
        }
        finally
        {
            fates.Complete();
        }
    }
}
