using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Records the tracing span of a write in the caller's trace, from the call to the acknowledgement.</summary>
/// <remarks>The log entry that the write creates has a separate trace, which follows it across nodes. This span and that trace link to each other.</remarks>
internal static class WriteSpan
{
    /// <summary>Whether a trace listener is attached.</summary>
    public static bool HasListeners => HhsActivitySource.Instance.HasListeners();

    /// <summary>Runs a write inside a span.</summary>
    /// <param name="id">The object's id, or null if the write creates the object.</param>
    /// <param name="write">Sends the write to the object.</param>
    public static async Task<T> AroundAsync<T>(ContentHash? id, Func<Task<T>> write)
    {
        using var span = HhsActivitySource.Instance.StartActivity("hhs.write");
        try
        {
            var answer = await write().ConfigureAwait(false);
            if (span is not null && answer is ObjectProtocol.Applied(var entry)) LinkToEntry(span, id ?? entry, entry);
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

    private static void LinkToEntry(Activity span, ContentHash id, ContentHash entry)
    {
        span.SetTag("hhs.object.id", id.Short).SetTag("hhs.entry.id", entry.Short);
        if (EntrySpans.Written(id, entry, span) is { } entrySpan) span.AddLink(new(entrySpan));
    }
}
