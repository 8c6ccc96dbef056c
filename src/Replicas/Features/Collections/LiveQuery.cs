using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Runs a query again after each change that may affect it, and yields the result if it differs from the previous one.</summary>
/// <remarks>Results do not pile up for a slow reader, because the query runs only when the reader asks for the next result.</remarks>
internal static class LiveQuery
{
    /// <summary>
    /// Streams the results of a query on untyped items, as a browser app uses it. A new result is yielded whenever a change of the map alters it.
    /// </summary>
    public static IAsyncEnumerable<IReadOnlyList<StoredItem>> ResultsAsync(ObjectHandle map, QueryMessages.Find find, CancellationToken cancel) => RepeatAsync(
        stop => map.ChangesAsync<object>(new QueryMessages.Concerns(find.Query) { Table = find.Table }, Position.Empty, stop),
        async stop => (await map.AskAsync<FoundItems>(find, null, stop).ConfigureAwait(false)).Items,
        AreSame,
        cancel);

    /// <summary>Runs a query after each notification, and yields each result that differs from the previous one.</summary>
    /// <param name="notifications">Yields once at the start, and then after changes. It must not miss a change after its first signal.</param>
    /// <param name="runQuery">Runs the query. It returns null if there is no result yet.</param>
    /// <param name="areSame">Compares two results.</param>
    /// <param name="cancel">Ends the stream.</param>
    public static async IAsyncEnumerable<TResult> RepeatAsync<TResult>(
        Func<CancellationToken, IAsyncEnumerable<object>> notifications,
        Func<CancellationToken, Task<TResult?>> runQuery,
        Func<TResult, TResult, bool> areSame,
        [EnumeratorCancellation] CancellationToken cancel) where TResult : class
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var pending = Channel.CreateUnbounded<object>();
        _ = ListenAsync(notifications(stop.Token), pending);
        try
        {
            TResult? last = null;
            while (await NextResultAsync(isFirst: last is null).ConfigureAwait(false) is { } result)
                if (last is null || !areSame(last, result)) yield return last = result;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }

        // Returns null when the notifications have ended.
        async Task<TResult?> NextResultAsync(bool isFirst)
        {
            try
            {
                // Run the query on each notification until it gives a result.
                // It gives none while a newly joined map has not arrived, and the map's arrival causes another notification.
                await foreach (object _ in pending.Reader.ReadAllAsync(cancel).ConfigureAwait(false))
                    if (await CollectionObject.OrDefaultAsync(runQuery(cancel)).ConfigureAwait(false) is { } result) return result;
                return null;
            }
            // If the node stops after the first result, end the stream without an error. This catch covers both waiting for a change and running the query.
            catch (ObjectDisposedException stopped) when (!isFirst && stopped.ObjectName == NodeName)
            {
                return null;
            }
        }
    }

    public static bool AreSame(IReadOnlyList<StoredItem> a, IReadOnlyList<StoredItem> b)
    {
        if (a.Count != b.Count) return false;
        for (int i = 0; i < a.Count; i++)
            if (a[i].Key != b[i].Key || a[i].Version != b[i].Version || !a[i].ToText().AsSpan().SequenceEqual(b[i].ToText())) return false;
        return true;
    }

    private static async Task ListenAsync(IAsyncEnumerable<object> notifications, Channel<object> pending)
    {
        try
        {
            // One queued notification is enough. Its query has not run yet, so that query will see this change too.
            await foreach (object notification in notifications.ConfigureAwait(false)) if (pending.Reader.Count == 0) pending.Writer.TryWrite(notification);
            pending.Writer.Complete();
        }
        catch (Exception failure)
        {
            pending.Writer.Complete(failure);   // Pass the exception through the channel, so that the consumer of the results gets it.
        }
    }

    private const string NodeName = "HhsNode";
}
