namespace Hhs.Protocols;

/// <summary>Reads entries from the local replica in the form in which they are sent to peers.</summary>
internal static class EntryTexts
{
    /// <summary>Reads entries in order until a limit is reached. Returns false, and reports an issue, if a payload cannot be read.</summary>
    /// <param name="context">The sync state of the object.</param>
    /// <param name="indices">The entries' indices in the replica.</param>
    /// <param name="countMax">The maximum number of entries.</param>
    /// <param name="bytesMax">Reading stops after the entry that reaches this total size.</param>
    /// <param name="entries">The entries that were read, also if the method fails.</param>
    public static bool TryRead(SyncContext context, ReadOnlySpan<int> indices, int countMax, int bytesMax, out List<EntryText> entries)
    {
        entries = [];
        int bytes = 0;
        foreach (int index in indices)
        {
            if (entries.Count == countMax || bytes >= bytesMax) break;
            var replica = context.Replica;
            if (!replica.TryReadPayloadAt(index, out var json))
            {
                // The store has lost or quarantined the payload.
                context.Emit(new SyncEffect.Issue(new(RejectCode.Malformed, $"the payload of {replica.HashAt(index).Short} cannot be read")));
                return false;
            }
            var prev = PositionOf(replica, replica.PrevAt(index));
            entries.Add(new(replica.HashAt(index), prev, json) { IsRespelled = replica.Respelled.BinarySearch(index) >= 0 });
            bytes += json.Length + (prev.Count * ContentHash.SizeBytes);
        }
        return true;
    }

    private static Position PositionOf(ISyncReplica replica, ReadOnlySpan<int> entries)
    {
        if (entries.Length == 1) return Position.Of(replica.HashAt(entries[0]));
        var hashes = new ContentHash[entries.Length];
        for (int i = 0; i < hashes.Length; i++) hashes[i] = replica.HashAt(entries[i]);
        return Position.Of(hashes);
    }
}
