using System.Diagnostics;
using System.Text.RegularExpressions;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Records tracing spans for the steps of an entry on this node, in the entry's own trace (<see cref="HhsActivitySource.TraceOf"/>).</summary>
/// <remarks>
/// Each span is created after its step has ended, so that no actor holds an open span. Without a listener, nothing is done or allocated.
/// Spans are exported to a collector, so they contain no user content and no full id. A full id would be enough to fetch the object.
/// </remarks>
internal static partial class EntrySpans
{
    /// <summary>Returns the start time for a span. Without a listener it returns the default value, which means that no span is recorded.</summary>
    public static DateTime Begin() => HhsActivitySource.Instance.HasListeners() ? DateTime.UtcNow : default;

    /// <summary>Records that a peer has sent entries. Returns true if a listener is attached, so that the entries are traced from now on.</summary>
    public static bool Received(ContentHash id, KeyId from, IReadOnlyList<Entry> entries)
    {
        var now = Begin();
        if (now == default) return false;
        foreach (var entry in entries) Record("hhs.entry.receive", ActivityKind.Consumer, id, entry.Hash, now, new("hhs.peer.key_id", from.ToString()));
        return true;
    }

    /// <summary>Records that an object has validated an entry.</summary>
    public static void Judged(ContentHash id, ContentHash entry, DateTime since, Judgement verdict)
    {
        if (since == default || verdict is Judgement.Known) return;
        string outcome = verdict.GetType().Name.ToLowerInvariant();
        Record("hhs.entry.judge", ActivityKind.Internal, id, entry, since, new("hhs.entry.verdict", outcome), (verdict as Judgement.Refused)?.Why);
    }

    /// <summary>Records that the journal has stored entries, or has failed to.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="entries">The entries, each with the time at which it began to wait for the store.</param>
    /// <param name="failure">The reason why the entries were not stored, or null if they were.</param>
    public static void Stored(ContentHash id, IReadOnlyList<(ContentHash Entry, DateTime Since)> entries, Reject? failure = null)
    {
        foreach (var (entry, since) in entries) Record("hhs.entry.store", ActivityKind.Internal, id, entry, since, failure: failure);
    }

    /// <summary>Records that entries were announced to peers.</summary>
    public static void Announced(ContentHash id, IReadOnlyList<ContentHash> entries, int peers)
    {
        var now = Begin();
        if (now == default) return;
        foreach (var entry in entries) Record("hhs.entry.announce", ActivityKind.Producer, id, entry, now, new("hhs.peer.count", peers));
    }

    /// <summary>
    /// Adds a span for an acknowledged write to the entry's own trace, with a link to the span of the calling code.
    /// Returns the new span's context, or null if no span was created.
    /// </summary>
    public static ActivityContext? Written(ContentHash id, ContentHash entry, Activity caller) =>
        Record("hhs.entry.write", ActivityKind.Internal, id, entry, caller.StartTimeUtc, caller: caller);

    /// <summary>
    /// Marks a span as failed. Spans are exported, so quoted text (possible user content) is removed from <paramref name="detail"/>, and ids are shortened.
    /// </summary>
    public static void Fail(Activity span, string type, string detail)
    {
        string redacted = WholeId().Replace(Quoted().Replace(detail, "'...'"), id => ContentHash.TryParse(id.Value, out var whole) ? whole.Short : id.Value);
        span.SetTag("error.type", type).SetStatus(ActivityStatusCode.Error, redacted);
    }

    private static ActivityContext? Record(
        string name,
        ActivityKind kind,
        ContentHash id,
        ContentHash entry,
        DateTime since,
        KeyValuePair<string, object?>? extraTag = null,
        Reject? failure = null,
        Activity? caller = null)
    {
        // Clear the current activity, because it belongs to another trace and would become the span's parent.
        var previous = Activity.Current;
        Activity.Current = null;
        try
        {
            var tags = new List<KeyValuePair<string, object?>>(3) { new("hhs.object.id", id.Short), new("hhs.entry.id", entry.Short) };
            if (extraTag is { } tag) tags.Add(tag);
            var trace = new ActivityContext(HhsActivitySource.TraceOf(entry), default, ActivityTraceFlags.Recorded, isRemote: true);
            ActivityLink[]? links = caller is null ? null : [new ActivityLink(caller.Context)];
            using var span = HhsActivitySource.Instance.StartActivity(name, kind, trace, tags, links, since);
            if (span is not null && failure is { } why) Fail(span, why.Code.ToString(), why.Detail);
            return span?.Context;
        }
        finally
        {
            if (previous is { IsStopped: false }) Activity.Current = previous;
        }
    }

    // Matches text in single quotes. The match extends to the last quote in the string, because the quoted text can contain quotes too.
    [GeneratedRegex(@"(?<=^|[\s(])'.*'", RegexOptions.Singleline)]
    private static partial Regex Quoted();

    [GeneratedRegex("[A-Za-z0-9+/]{43}=")]
    private static partial Regex WholeId();
}
