using Hhs.Actors.Journal;

namespace Hhs.Hosting;

/// <summary>Previews the queued writes behind an entry, so that a failing check can find out whether it fails for them too.</summary>
/// <remarks>The entry's author has signed them. They are not validated, and each preview ignores the queued writes before it.</remarks>
internal static class LaterWrites
{
    /// <summary>Returns the writes in their order, without those that cannot be previewed. Only the enumeration does any work.</summary>
    public static IEnumerable<ProposedWrite> Preview(ReplicatedObject target, IWritePreview preview, Func<BacklogCursor> start)
    {
        var cursor = start();
        HashSet<ContentHash> ancestors = [.. cursor.Current.Header.PrevEntryHashes];
        for (int count = 0, bytes = 0; count < EntriesMax && bytes < BytesMax && cursor.MoveNext(); count++)
        {
            var entry = cursor.Current;
            bytes += entry.CanonicalText?.Length ?? BytesMax;
            ancestors.UnionWith(entry.Header.PrevEntryHashes.Where(target.Scope.Log.Contains));
            if (TryPreview(entry) is { NeedsCheck: true } write) yield return write;
        }

        ProposedWrite? TryPreview(Entry entry)
        {
            try
            {
                return target.Scope.Log.TryVersion(Position.Of([.. ancestors]), out var basedOn) ? preview.OfLater(target, entry, basedOn) : null;
            }
            // A malformed entry gets its verdict at its own turn.
            catch (Exception failure) when (failure is not (JournalException or OutOfMemoryException))
            {
                return null;
            }
        }
    }

    // The previews run on the object's thread.
    private const int EntriesMax = 256, BytesMax = 1024 * 1024;
}
