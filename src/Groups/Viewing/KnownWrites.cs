using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>The writes that a view must know even without readers: the pending ones, the review, and this device's latest final ones.</summary>
internal sealed class KnownWrites
{
    private readonly LinkedList<KnownWrite> _pending = [];
    private readonly Dictionary<ContentHash, LinkedListNode<KnownWrite>> _pendingById = [];
    private readonly Dictionary<ContentHash, KnownWrite> _review = [];
    private readonly RecentCache<ContentHash, KnownWrite> _recent = new(RecentCount);
    private readonly RecentCache<ContentHash, KnownWrite> _recalled = new(RecentCount);

    // For each item that the review names, the latest own write that has changed it since. Without it, the item would never be called final.
    private readonly Dictionary<(string Map, string Key), (int Lost, KnownWrite? Later)> _reviewedItems = [];
    private long _lastReset, _lastErasure;

    /// <summary>The pending writes, in the tentative order.</summary>
    public IEnumerable<KnownWrite> Pending => _pending;

    public IEnumerable<KnownWrite> InReview => _review.Values;

    /// <summary>The final writes that a new log lists, in the final order.</summary>
    public IEnumerable<KnownWrite> Final =>
        _review.Values
            .Concat(_recent.Values.Where(known => !MayBeUndone(known)))
            .Concat(_reviewedItems.Values.Select(item => item.Later).OfType<KnownWrite>().Where(known => !_pendingById.ContainsKey(known.Write.Id)))
            .DistinctBy(known => known.Write.Id)
            .OrderBy(known => known.FinalPlace);

    /// <summary>The number of writes that are pending or in the review.</summary>
    public int Count => _pending.Count + _review.Count;

    public bool HasPending => _pending.Count > 0;

    /// <summary>Grows whenever the final verdicts or the review have changed.</summary>
    public long VerdictCount { get; private set; }

    public KnownWrite? FindInReview(ContentHash id) => _review.GetValueOrDefault(id);

    /// <summary>Returns a final write, asking the group only if necessary.</summary>
    public KnownWrite? FindFinal(ContentHash id, Func<ContentHash, (GroupWrite, SettledVerdict)?>? askGroup)
    {
        if (_pendingById.ContainsKey(id)) return null;
        var known = FindInReview(id) ?? _recalled.Find(id) ?? _recent.Find(id);
        if (known is not null && !MayBeUndone(known)) return known;
        // A base drops the chapter that had the verdict. Had a takeover undone the write, it would have a new verdict.
        if (askGroup?.Invoke(id) is not var (write, verdict)) return known is { Write.IsOwn: true } ? WithoutErased(known) : null;
        known = new(write) { Verdict = verdict, FinalPlace = VerdictCount };
        _recalled.Set(id, known);
        return known;
    }

    /// <summary>Returns one of this device's latest final writes, although a takeover may have undone it since.</summary>
    public KnownWrite? FindRecent(ContentHash id) => _recent.Find(id) is { } known ? WithoutErased(known) : null;

    public void Reset() => _lastReset = ++VerdictCount;

    /// <summary>Forgets the items that writes have seen, and the text of the final writes that are not in the review.</summary>
    public void Forget()
    {
        foreach (var known in Pending.Concat(InReview)) known.Seen = null;
        _lastErasure = VerdictCount;
        _recent.Replace(known => known.IsInReview ? known : WithoutErased(known));
        _recalled.Replace(WithoutErased);
        foreach (var later in _reviewedItems.Values.Select(item => item.Later).OfType<KnownWrite>()) later.ForgetValues();
    }

    /// <summary>Returns the new pending write, or null if the write is pending already or in the review.</summary>
    public KnownWrite? AddPending(GroupWrite write)
    {
        if (_pendingById.ContainsKey(write.Id) || _review.ContainsKey(write.Id)) return null;
        if (Take(write.Id) is not null) VerdictCount++;
        var known = new KnownWrite(write);
        _pendingById.Add(write.Id, _pending.AddLast(known));
        return known;
    }

    public KnownWrite? RemovePending(ContentHash id)
    {
        if (!_pendingById.Remove(id, out var node)) return null;
        _pending.Remove(node);
        return node.Value;
    }

    public KnownWrite AddFinal(GroupWrite write, SettledVerdict verdict)
    {
        var known = Take(write.Id) ?? new(write);
        (known.Write, known.Verdict, known.FinalPlace) = (write, verdict, ++VerdictCount);
        if (!write.IsOwn) return known;
        _recent.Set(write.Id, known);
        if (!verdict.IsLive || _reviewedItems.Count == 0) return known;
        foreach (var item in known.Items.Where(_reviewedItems.ContainsKey)) _reviewedItems[item] = (_reviewedItems[item].Lost, known);
        return known;
    }

    /// <summary>Returns the write if it was made final with exactly this verdict since the last reset.</summary>
    public KnownWrite? FindWithVerdict(ContentHash id, SettledVerdict verdict) =>
        _recent.Find(id) is { } known && known.Verdict == verdict && !MayBeUndone(known) ? known : null;

    public void AddToReview(KnownWrite known)
    {
        known.IsInReview = true;
        VerdictCount++;
        _review.Add(known.Write.Id, known);
        foreach (var item in known.Items) _reviewedItems[item] = (_reviewedItems.GetValueOrDefault(item).Lost + 1, null);
    }

    public KnownWrite? RemoveFromReview(ContentHash id)
    {
        if (!_review.Remove(id, out var known)) return null;
        known.IsInReview = false;
        VerdictCount++;
        foreach (var item in known.Items)
        {
            var (lost, later) = _reviewedItems[item];
            if (lost == 1) _reviewedItems.Remove(item);
            else _reviewedItems[item] = (lost - 1, later);
        }
        return known;
    }

    private bool MayBeUndone(KnownWrite known) => known.FinalPlace < _lastReset && !known.IsInReview;

    private KnownWrite WithoutErased(KnownWrite known)
    {
        if (known.FinalPlace > _lastErasure) return known;
        var (write, verdict) = (known.Write, known.Verdict!);
        var transaction = write.Transaction.With("require", new Literal.Array()).With("ops", new Literal.Array());
        return new(write with { Transaction = transaction }) { Verdict = new(verdict.Fate, verdict.Reason?.WithoutQuotes()), FinalPlace = known.FinalPlace };
    }

    // Forgets all about a write that gets a new fate.
    private KnownWrite? Take(ContentHash id)
    {
        var known = RemovePending(id) ?? _recent.Find(id) ?? _recalled.Find(id);
        _recent.Remove(id);
        _recalled.Remove(id);
        known?.Verdict = null;
        return known;
    }

    private const int RecentCount = 256;
}
