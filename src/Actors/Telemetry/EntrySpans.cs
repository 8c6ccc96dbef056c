using System.Diagnostics;
using System.Text.RegularExpressions;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;

namespace Hhs.Actors.Telemetry;

/// <summary>Spans of what becomes of an entry on this node, in the entry's own trace (<see cref="HhsActivitySource.TraceOf"/>).</summary>
/// <remarks>
/// Each is made when it is over, so that no actor has one to look after. Nothing is done, nor allocated, while nobody listens. Spans go
/// to whoever runs a collector, so none has a whole id: with an object's id one can fetch the object. Nor has one what people have written.
/// </remarks>
internal static partial class EntrySpans
{
    /// <summary>When something begins that is to become a span; default while nobody listens, and then none is made of it.</summary>
    public static DateTime Begin() => HhsActivitySource.Instance.HasListeners() ? DateTime.UtcNow : default;

    /// <summary>A peer has supplied entries. Answers whether they have spans from now on.</summary>
    public static bool Received(ContentHash id, KeyId from, IReadOnlyList<Entry> entries)
    {
        var now = Begin();
        if (now == default) return false;
        foreach (var entry in entries) Tell("hhs.entry.receive", ActivityKind.Consumer, id, entry.Hash, now, new("hhs.peer.key_id", from.ToString()));
        return true;
    }

    /// <summary>An object has judged an entry.</summary>
    public static void Judged(ContentHash id, ContentHash entry, DateTime since, Judgement verdict)
    {
        if (since == default || verdict is Judgement.Known) return;
        string outcome = verdict.GetType().Name.ToLowerInvariant();
        Tell("hhs.entry.judge", ActivityKind.Internal, id, entry, since, new("hhs.entry.verdict", outcome), (verdict as Judgement.Refused)?.Why);
    }

    /// <summary>The journal has made entries durable, or has not.</summary>
    /// <param name="id">The object.</param>
    /// <param name="entries">Each with the time from which it has waited for that.</param>
    /// <param name="failure">Why they are not stored; null if they are.</param>
    public static void Stored(ContentHash id, IReadOnlyList<(ContentHash Entry, DateTime Since)> entries, Reject? failure = null)
    {
        foreach (var (entry, since) in entries) Tell("hhs.entry.store", ActivityKind.Internal, id, entry, since, failure: failure);
    }

    /// <summary>Peers are told of entries.</summary>
    public static void Announced(ContentHash id, IReadOnlyList<ContentHash> entries, int peers)
    {
        var now = Begin();
        if (now == default) return;
        foreach (var entry in entries) Tell("hhs.entry.announce", ActivityKind.Producer, id, entry, now, new("hhs.peer.count", peers));
    }

    /// <summary>Who wrote an entry has been told that it is stored. Answers where the span is that has a link to theirs; null if none was made.</summary>
    public static ActivityContext? Written(ContentHash id, ContentHash entry, Activity caller) =>
        Tell("hhs.entry.write", ActivityKind.Internal, id, entry, caller.StartTimeUtc, caller: caller);

    /// <summary>Says of a span what went wrong.</summary>
    public static void Fail(Activity span, string type, string detail)
    {
        string told = WholeId().Replace(Quoted().Replace(detail, "'...'"), id => ContentHash.TryParse(id.Value, out var whole) ? whole.Short : id.Value);
        span.SetTag("error.type", type).SetStatus(ActivityStatusCode.Error, told);
    }

    private static ActivityContext? Tell(
        string name,
        ActivityKind kind,
        ContentHash id,
        ContentHash entry,
        DateTime since,
        KeyValuePair<string, object?>? more = null,
        Reject? failure = null,
        Activity? caller = null)
    {
        // What runs here at present would become the parent, from another trace.
        var around = Activity.Current;
        Activity.Current = null;
        try
        {
            var tags = new List<KeyValuePair<string, object?>>(3) { new("hhs.object.id", id.Short), new("hhs.entry.id", entry.Short) };
            if (more is { } one) tags.Add(one);
            var trace = new ActivityContext(HhsActivitySource.TraceOf(entry), default, ActivityTraceFlags.Recorded, isRemote: true);
            ActivityLink[]? links = caller is null ? null : [new ActivityLink(caller.Context)];
            using var span = HhsActivitySource.Instance.StartActivity(name, kind, trace, tags, links, since);
            if (span is not null && failure is { } why) Fail(span, why.Code.ToString(), why.Detail);
            return span?.Context;
        }
        finally
        {
            if (around is { IsStopped: false }) Activity.Current = around;
        }
    }

    // To the last quote: what is in them can have some, too.
    [GeneratedRegex(@"(?<=^|[\s(])'.*'", RegexOptions.Singleline)]
    private static partial Regex Quoted();

    [GeneratedRegex("[A-Za-z0-9+/]{43}=")]
    private static partial Regex WholeId();
}
