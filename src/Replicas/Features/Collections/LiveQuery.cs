using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Model.Dag;

namespace Hhs.Actors.Collections;

/// <summary>Live queries: asked again after each change that may concern them, and told if the answer differs.</summary>
/// <remarks>No answers pile up for a slow reader: the query is asked when the reader wants the next one.</remarks>
internal static class LiveQuery
{
    /// <summary>The answers to a query of a web page.</summary>
    public static IAsyncEnumerable<IReadOnlyList<StoredItem>> AnswersAsync(ObjectHandle map, QueryMessages.Find find, CancellationToken cancel) => RepeatAsync(
        stop => map.ChangesAsync<object>(new QueryMessages.Concerns(find.Query), Position.Empty, stop),
        async stop => (await map.AskAsync<FoundItems>(find, null, stop).ConfigureAwait(false)).Items,
        AreSame,
        cancel);

    /// <param name="news">Tells once when it has begun to listen, and then after changes.</param>
    /// <param name="ask">Asks the query; null if there is no answer yet.</param>
    /// <param name="areSame">Compares two answers.</param>
    /// <param name="cancel">Ends it.</param>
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

        // Null at the end.
        async Task<TAnswer?> NextAnswerAsync(bool isFirst)
        {
            try
            {
                // The name may have gone to a map that has yet to come. Its arrival will be told.
                await foreach (object _ in due.Reader.ReadAllAsync(cancel).ConfigureAwait(false))
                    if (await NamedObject.OrDefaultAsync(ask(cancel)).ConfigureAwait(false) is { } answer) return answer;
                return null;
            }
            // A watch that has begun ends with its node, whether it waited for a change or a query was due.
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
            // One note is enough: its query has yet to be asked, and will see this change too.
            await foreach (object note in news.ConfigureAwait(false)) if (due.Reader.Count == 0) due.Writer.TryWrite(note);
            due.Writer.Complete();
        }
        catch (Exception failure)
        {
            due.Writer.Complete(failure);   // for the reader
        }
    }

    private const string NodeName = "HhsNode";
}
