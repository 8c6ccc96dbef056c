namespace Hhs.Protocols;

/// <summary>The download of one range of a snapshot. It collects verified items from peers until the range is complete.</summary>
internal sealed class RangeDownload
{
    private readonly WantedRange _wanted;
    private readonly List<StateItem> _items = [];
    private readonly ReadOnlyMemory<byte> _upToKey;
    private ReadOnlyMemory<byte> _fromKey;   // For a range of keys, the next key to request.
    private long _from, _end;   // For a range given by positions, the next position to request and the end position.
    private int _startPosition = -1, _size;

    public RangeDownload(WantedRange wanted)
    {
        _wanted = wanted;
        if (wanted.Range is StateRange.Keys keys) (_fromKey, _upToKey) = (keys.From, keys.UpTo);
        if (wanted.Range is StateRange.Places places) (_from, _end) = (places.Skip, (long)places.Skip + places.Take);
    }

    /// <summary>Whether the range is complete.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The total size of the keys and values received so far, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The remaining range to request.</summary>
    public StateRange Next => _wanted.Range switch
    {
        StateRange.Keys => new StateRange.Keys(_fromKey, _upToKey),
        // The positions of the items are unknown until a response gives the collection's size. Until then, just ask for "the last N items".
        StateRange.Last last when _startPosition < 0 => last,
        _ => new StateRange.Places((int)_from, (int)Math.Min(_end - _from, int.MaxValue)),
    };

    /// <summary>The downloaded range. Throws if the range is incomplete.</summary>
    public SnapshotRange Result => IsComplete
        ? new(_wanted.Collection, _wanted.Range, _items, _startPosition, _size) : throw new InvalidOperationException("the range is not complete");

    /// <summary>
    /// Adds the response to a request for <see cref="Next"/>.
    /// Returns false if the response skips the first requested items, or adds nothing to an incomplete range.
    /// </summary>
    public bool TryTake(ProvenRange proven, out Reject why)
    {
        int countBefore = _items.Count;
        if (_startPosition < 0) _size = proven.Size;
        if (_wanted.Range is StateRange.Last(var count) && _startPosition < 0) (_from, _end) = (Math.Max(0, proven.Size - count), proven.Size);
        bool fits = _wanted.Range is StateRange.Keys ? TryTakeKeys(proven) : TryTakePlaces(proven);
        why = new(RejectCode.UnexpectedMessage, "a response does not contain the requested range");
        if (!fits || (!IsComplete && _items.Count == countBefore))
        {
            // No item has been accepted yet, so discard the start position that this bad response gave. The next response sets it.
            if (countBefore == 0) _startPosition = -1;
            return false;
        }
        why = default;
        return true;
    }

    private bool TryTakeKeys(ProvenRange proven)
    {
        if (proven.KeyBefore is { } before && StateTree.Compare(before, _fromKey) >= 0) return false;
        int position = proven.Before;
        foreach (var item in proven.Items)
        {
            if (StateTree.Compare(item.Key, _fromKey) < 0)
            {
                position += item.Size;
                continue;
            }
            if (_startPosition < 0) _startPosition = position;
            IsComplete = StateTree.Compare(item.Key, _upToKey) > 0;
            if (IsComplete || item.Value is not { } value) return true;
            Add(item, value);
            IsComplete = !TryGetNextKey(item.Key.Span, out _fromKey);
        }
        if (_startPosition < 0) _startPosition = position;
        IsComplete |= proven.IsAtEnd || StateTree.Compare(_fromKey, _upToKey) > 0;
        return true;
    }

    private bool TryTakePlaces(ProvenRange proven)
    {
        long end = Math.Min(_end, proven.Size), position = proven.Before;
        if (_from < end && position > _from) return false;
        if (_startPosition < 0) _startPosition = (int)Math.Min(_from, proven.Size);
        foreach (var item in proven.Items)
        {
            long after = position + item.Size;
            if (after > _from && position < end)
            {
                if (item.Value is not { } value) break;
                // Start at the first item's position. An item can hold many characters of text, so it may begin before the requested range.
                if (_items.Count == 0) _startPosition = (int)position;
                Add(item, value);
                _from = after;
            }
            position = after;
        }
        IsComplete = _from >= end;
        return true;
    }

    private void Add(in ProvenItem item, ReadOnlyMemory<byte> value)
    {
        _items.Add(new(item.Key, value, item.Size));
        Bytes += item.Key.Length + value.Length;
    }

    // Computes the smallest key that is greater than the given key. Returns false if there is none.
    private static bool TryGetNextKey(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> next)
    {
        next = default;
        if (key.Length < StateLimits.KeyBytesMax)
        {
            next = (byte[])[.. key, 0];
            return true;
        }
        key = key.TrimEnd((byte)0xff);
        if (key.Length == 0) return false;
        next = (byte[])[.. key[..^1], (byte)(key[^1] + 1)];
        return true;
    }
}
