using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>This device's rolled-back writes in a group or space, which wait in its review, and its refused changes of a group's members.</summary>
/// <param name="Writes">The writes.</param>
/// <param name="Text">Formats them.</param>
internal sealed record OwnRollbacks(IReadOnlyList<Explanation> Writes, ExplanationText Text)
{
    public static readonly OwnRollbacks None = new([], new([]));

    public RefusedRequest[] Requests { get; init; } = [];

    public bool HasAny => Writes.Count + Requests.Length > 0;

    /// <summary>Reads the review.</summary>
    /// <param name="handle">A space, or a group that is ready.</param>
    /// <param name="author">This device's key. Null for a group, whose review has only this device's writes.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<OwnRollbacks> ReadAsync(ObjectHandle handle, KeyId? author, CancellationToken cancel)
    {
        var space = new SpaceHandle(handle, null);
        await space.WhenHereAsync(cancel);
        List<Explanation> all = [];
        while (await space.ReviewAsync(all.Count, PageSize, cancel) is { Count: > 0 } page) all.AddRange(page);
        all.RemoveAll(write => author is not null && write.Author != author.ToString());
        return all.Count == 0 ? None : new(all, new(await space.MembersAsync(cancel)));
    }

    /// <summary>Returns the writes and requests that no sync or review has reported yet, and records them as reported.</summary>
    /// <remarks>The record is stored, because another command or a running node may have received the rollback.</remarks>
    public OwnRollbacks TakeUnreported(IJournal journal, ContentHash id)
    {
        var reported = ReadReported(journal, id);
        var unreported = this with
        {
            Writes = [.. Writes.Where(write => !reported.Contains($"{write.Entry}"))],
            Requests = Array.FindAll(Requests, request => !reported.Contains($"{request.Id}")),
        };
        string[] all = [.. Writes.Select(write => $"{write.Entry}"), .. Requests.Select(request => $"{request.Id}")];
        if (unreported.HasAny) WriteReported(journal, id, all);
        return unreported;
    }

    /// <summary>Records that <c>hhs review</c> has shown these writes, so that no sync fails for them.</summary>
    public static void RecordShown(IJournal journal, ContentHash id, IEnumerable<Explanation> writes)
    {
        try
        {
            var reported = ReadReported(journal, id);
            string[] shown = [.. writes.Select(write => $"{write.Entry}").Except(reported)];
            if (shown.Length > 0) WriteReported(journal, id, [.. reported, .. shown]);
        }
        catch (JournalException)   // The review must work on a full disk. A sync then reports the writes once more.
        {
        }
    }

    /// <summary>Returns a sentence for each request and each of the first writes, and one with the advice.</summary>
    public IEnumerable<string> Describe(string target)
    {
        foreach (var request in Requests) yield return request.Text;
        foreach (var write in Writes.Where(write => !IsUndone(write)).Take(DescribedMax))
            yield return $"your write {write.Entry} ({string.Join("; ", ExplanationText.Operations(write))}) was rolled back: {Text.Reason(write)}";
        if (Writes.Count > 0) yield return Summarize(target);
    }

    public string Summarize(string target) => Writes.Any(IsUndone)
        ? $"the group has gone back to an earlier state: 'hhs review {target}' lists the undone items, and 'hhs resolve' puts one back"
        : $"{GroupText.WritesAre(Writes.Count)} rolled back: see 'hhs review {target}'";

    private static bool IsUndone(Explanation write) => EntryJudge.IsUndone(write.Verdict.Reason);

    private static HashSet<string> ReadReported(IJournal journal, ContentHash id) =>
        journal.TryGetSetting(StoreKeys.ReportedRollbacks + id, out var stored) ? [.. Encoding.ASCII.GetString(stored.Span).Split(' ')] : [];

    private static void WriteReported(IJournal journal, ContentHash id, string[] reported) =>
        journal.PutSetting(StoreKeys.ReportedRollbacks + id, Encoding.ASCII.GetBytes(string.Join(' ', reported)));

    private const int PageSize = 1000;
    private const int DescribedMax = 10;
}
