using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Finds a change in an object's history by the hash of one of its entries, or by a prefix of that hash.</summary>
internal static class ChangeFinder
{
    /// <summary>Implements <see cref="ObjectHandle.FindChangeAsync"/>.</summary>
    public static async Task<HistoryChange> FindAsync(ObjectHandle handle, string entry, CancellationToken cancel)
    {
        if (entry.Length < PrefixLengthMin) throw Refusal($"is too short: give at least {PrefixLengthMin} characters of an entry");
        var found = await handle.QueryHistoryAsync<ContentHash[]>(_ => new HistoryMessages.FindEntries(entry), null, cancel).ConfigureAwait(false);
        if (found is not [var last]) throw Refusal(found is [] ? NotInHistory : "matches several entries: give more characters");
        IObjectQuery QueryUpToEntry(long now) => new HistoryMessages.GetChanges(now) { UpTo = last };
        for (Position? at = null; ;)
        {
            var changes = await handle.QueryHistoryAsync<IReadOnlyList<HistoryChange>>(QueryUpToEntry, at, cancel).ConfigureAwait(false);
            if (changes.Count == 0) throw Refusal(NotInHistory);
            if (changes[0].Last == last) return changes[0];
            at = changes[^1].Before;
        }

        HhsException Refusal(string why) => new(new(RejectCode.InvalidOperation, $"'{Reject.Excerpt(entry)}' {why}"));
    }

    private const int PrefixLengthMin = 6;
    private const string NotInHistory = "is not an entry of a change in the object's history";
}
