using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Moves from a refused entry through its descendants in the queue, and knows what their device has said about each.</summary>
/// <param name="target">The object.</param>
/// <param name="queue">The queue.</param>
/// <param name="held">The devices' answers about their backlogs.</param>
/// <param name="root">The refused entry. It is the first in its device's queue.</param>
/// <param name="author">The key that has signed that entry.</param>
internal sealed class BacklogCursor(ReplicatedObject target, OfferQueue queue, HeldEntries held, OfferedEntry root, KeyId author)
{
    private readonly HashSet<ContentHash> _visited = [root.Entry.Hash];
    private readonly BacklogBounds? _bounds = held.FindBounds(root.Device, root.Entry.Hash);

    public Entry Current { get; private set; } = root.Entry;

    /// <summary>True if the current entry directly follows the previous one. Otherwise it can conflict with earlier entries of the backlog.</summary>
    public bool FollowsPrevious { get; private set; } = true;

    /// <summary>True if the device has announced further entries, and none of them is queued yet.</summary>
    public bool AwaitsUpload => _bounds is not null && !HasReached(_bounds.Last) && queue.At(root.Device, _visited.Count) is null;

    /// <summary>True if the device's writes to other collections that precede the current entry are judged.</summary>
    public bool IsInOrder => held.IsInOrder(root.Device, Current.Hash)
        || (_bounds is not null && (Current.Hash == _bounds.LastInOrder || !HasReached(_bounds.LastInOrder)));

    public bool MayBeUndo => _bounds is null || HasReached(_bounds.FirstUndo);

    private DagLog Log => target.Scope.Log;

    /// <summary>Moves to the next queued entry. Returns false if there is none, or if it is not a descendant by the same author.</summary>
    public bool MoveNext()
    {
        if (queue.At(root.Device, _visited.Count) is not { } next) return false;
        var missing = Log.MissingOf(next.Entry.Header.PrevEntryHashes);
        bool isDescendant = missing.Count > 0 && missing.All(_visited.Contains);
        if (!isDescendant || !IsSignedByAuthor(next) || !_visited.Add(next.Entry.Hash)) return false;
        FollowsPrevious = missing.Contains(Current.Hash);
        Current = next.Entry;
        return true;
    }

    private bool HasReached(ContentHash entry) => _visited.Contains(entry) || Log.Contains(entry);

    private bool IsSignedByAuthor(OfferedEntry next)
    {
        if (EntryReview.AuthorOf(next.Entry) != author) return false;
        if (next.Signature is not null) return true;
        var claim = target.SignatureOf((Literal.Map)next.Entry.Payload, next.Entry.Header.PrevEntryHashes);
        return claim is not null && claim.IsValid();
    }
}
