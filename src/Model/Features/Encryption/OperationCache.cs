namespace Hhs.Model;

/// <summary>Keeps the JSON of the latest small operations of a decrypted log, and decrypts the others on demand.</summary>
/// <remarks>
/// Most data types read their values from the operations. Without this cache in the snapshot, each start would decrypt every item of a map.
/// An operation never changes, so no later entry outdates the cache.
/// </remarks>
internal sealed class OperationCache(DagLog log, IScannablePayloadSource decrypted) : IScannablePayloadSource
{
    private JsonBuffer _texts = new();
    private IntList _ends;   // For each entry from _first on, the offset at which its text ends. An empty text is not cached.
    private int _first;

    /// <summary>Adds the operation of the log's last entry.</summary>
    public void Add(int entry, Literal.Map operation)
    {
        var text = CanonicalJson.WriteToScratch(operation, CanonicalJson.Form.Stored);
        if (text.Length > LongTextBytes) return;
        if (_texts.Length + text.Length > CapacityBytes) DropOldest();
        while (_first + _ends.Count < entry) _ends.Add(_texts.Length);
        _texts.Add(text);
        _ends.Add(_texts.Length);
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) =>
        Find(entry) is { IsEmpty: false } text && LiteralReader.TryRead(text.Span, out var operation, out _)
        ? (Literal.Map)operation : decrypted.PayloadOf(entry);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> TextOf(ContentHash entry) => Find(entry) is { IsEmpty: false } text ? text : decrypted.TextOf(entry);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> ScanTextOf(ContentHash entry, int number) =>
        Find(number) is { IsEmpty: false } text ? text : decrypted.ScanTextOf(entry, number);

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_first);
        writer.WriteInts(_ends.Span);
        writer.WriteBytes(_texts.Written);
    }

    public void Restore(SnapshotReader reader)
    {
        _first = reader.ReadInt();
        _ends.AddRange(reader.ReadInts());
        _texts.Add(reader.ReadBytes().Span);
    }

    private ReadOnlyMemory<byte> Find(ContentHash entry) => log.TryIndex(entry, out int number) ? Find(number) : default;

    private ReadOnlyMemory<byte> Find(int entry)
    {
        int index = entry - _first;
        if (index < 0 || index >= _ends.Count) return default;
        int start = index == 0 ? 0 : _ends[index - 1];
        return _texts.WrittenMemory[start.._ends[index]];
    }

    // Drops a quarter of the bytes. The rest moves to a new buffer, because callers may still hold slices of the old one.
    private void DropOldest()
    {
        var (texts, ends) = (_texts, _ends);
        int count = ends.CountBelow(CapacityBytes / 4);
        int bytes = ends[count - 1];
        (_texts, _ends) = (new(), default);
        _first += count;
        _texts.Room(CapacityBytes);
        _texts.Add(texts.Written[bytes..]);
        foreach (int end in ends.Span[count..]) _ends.Add(end - bytes);
    }

    internal const int CapacityBytes = 16 << 20;
    // Decrypting a longer text costs about as much as reading it from the snapshot, which is encrypted too.
    private const int LongTextBytes = 4 << 10;
}
