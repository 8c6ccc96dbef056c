using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Hosting;

/// <summary>Finds the queued entries that get one verdict, because they are the parts of a map's transaction.</summary>
internal static class OfferedParts
{
    /// <summary>Returns a valid entry that is the first in its device's queue, and the valid parts that follow it.</summary>
    public static IReadOnlyList<OfferedEntry> From(OfferedEntry first, OfferQueue queue, ReplicatedObject target)
    {
        List<OfferedEntry> parts = [first];
        if (target is not ReplicatedRecord { HasTransactions: true } || TransactionPart.In(first.Entry.Payload) is null) return parts;
        while (queue.At(first.Device, parts.Count) is { } next && TransactionPart.Follows(next.Entry, parts[^1].Entry) && IsValid(next, target))
        {
            parts.Add(next);
        }
        return parts;
    }

    // The replica cannot validate an entry whose predecessor is not in the log. The author's rights are the same as for the first part.
    private static bool IsValid(OfferedEntry part, ReplicatedObject target)
    {
        var payload = (Literal.Map)part.Entry.Payload;
        if (PayloadBounds.Check(payload) is not null || !GuardedObject.HasValidNonce(payload)) return false;
        if (RecordPayloads.CheckSet(GuardedObject.WithoutEnvelope(payload), schema: null) is not null) return false;
        if (part.Signature is not null) return true;
        return target.SignatureOf(payload, part.Entry.Header.PrevEntryHashes) is { } claim && claim.IsValid();
    }
}
