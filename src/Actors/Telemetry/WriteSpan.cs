using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Telemetry;

/// <summary>The span of a write in the caller's trace, from the call to the acknowledgement.</summary>
/// <remarks>A link leads from there to the entry's own trace, and back.</remarks>
internal static class WriteSpan
{
    /// <summary>Whether anybody listens.</summary>
    public static bool IsWanted => HhsActivitySource.Instance.HasListeners();

    /// <summary>Writes, within such a span.</summary>
    /// <param name="id">The object; null for one that is being made.</param>
    /// <param name="write">Asks the object to write.</param>
    public static async Task<T> AroundAsync<T>(ContentHash? id, Func<Task<T>> write)
    {
        using var span = HhsActivitySource.Instance.StartActivity("hhs.write");
        try
        {
            var answer = await write().ConfigureAwait(false);
            if (span is not null && answer is ObjectProtocol.Applied(var entry)) Tell(span, id ?? entry, entry);
            return answer;
        }
        catch (Exception failure)
        {
            if (span is null) throw;
            string kind = failure is HhsException refused ? refused.Why.Code.ToString() : failure.GetType().FullName!;
            EntrySpans.Fail(span, kind, failure.Message);
            throw;
        }
    }

    private static void Tell(Activity span, ContentHash id, ContentHash entry)
    {
        span.SetTag("hhs.object.id", id.Short).SetTag("hhs.entry.id", entry.Short);
        if (EntrySpans.Written(id, entry, span) is { } told) span.AddLink(new(told));
    }
}
