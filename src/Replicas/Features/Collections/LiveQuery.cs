using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Model.Dag;

namespace Hhs.Actors.Collections;

/// <summary>Runs a query again after each change that may affect it, and yields the result if it differs from the previous one.</summary>
/// <remarks>Results do not pile up for a slow reader, because the query runs only when the reader asks for the next result.</remarks>
internal static class LiveQuery
{
    /// <summary>Streams the results of a web page's query.</summary>
    public static IAsyncEnumerable<IReadOnlyList<StoredItem>> AnswersAsync(ObjectHandle map, QueryMessages.Find find, CancellationToken cancel) => RepeatAsync(
        stop => map.ChangesAsync<object>(new QueryMessages.Concerns(find.Query), Position.Empty, stop),
        async stop => (await map.AskAsync<FoundItems>(find, null, stop).ConfigureAwait(false)).Items,
        AreSame,
        cancel);

    /// <summary>Runs a query after each notification, and yields each result that differs from the previous one.</summary>
    /// <param name="news">Yields once when it has subscribed, and then after changes.</param>
    /// <param name="ask">Runs the query. It returns null if there is no result yet.</param>
    /// <param name="areSame">Compares two results.</param>
    /// <param name="cancel">Ends the stream.</param>
    public static async IAsyncEnumerable<TAnswer> RepeatAsync<TAnswer>(
        Func<CancellationToken, IAsyncEnumerable<object>> news,
        Func<CancellationToken, Task<TAnswer?>> ask,
        Func<TAnswer, TAnswer, bool> areSame,
        [EnumeratorCancellation] CancellationToken cancel) where TAnswer : class
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var due = Channel.CreateUnbounded<object>();
        _ = ListenAsync(news(stop.Token), due);
        try
        {
            TAnswer? last = null;
            while (await NextAnswerAsync(isFirst: last is null).ConfigureAwait(false) is { } answer)
                if (last is null || !areSame(last, answer)) yield return last = answer;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }

        // Returns null when the notifications have ended.
        async Task<TAnswer?> NextAnswerAsync(bool isFirst)
        {
            try
            {
                // After a join, the name may refer to a map that has not arrived yet. Its arrival causes another notification.
                await foreach (object _ in due.Reader.ReadAllAsync(cancel).ConfigureAwait(false))
                    if (await NamedObject.OrDefaultAsync(ask(cancel)).ConfigureAwait(false) is { } answer) return answer;
                return null;
            }
            // After the first result, a node that stops ends the stream normally, whether the stream was waiting for a change or running the query.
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

    private static async Task ListenAsync(IAsyncEnumerable<object> news, Channel<object> due)
    {
        try
        {
            // One pending notification is enough, because its query has not run yet and will also see this change.
            await foreach (object note in news.ConfigureAwait(false)) if (due.Reader.Count == 0) due.Writer.TryWrite(note);
            due.Writer.Complete();
        }
        catch (Exception failure)
        {
            due.Writer.Complete(failure);   // The reader of the channel receives the exception.
        }
    }

    private const string NodeName = "HhsNode";
}
