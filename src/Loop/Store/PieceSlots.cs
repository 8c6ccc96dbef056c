namespace Hhs.Loop;

/// <summary>The location of an encrypted piece: the index of its slot, and its length in bytes.</summary>
internal readonly record struct Slot(int Number, int Length);

/// <summary>Allocates fixed-size slots in the file that holds the pieces of attachments. The lowest free slot is used first.</summary>
/// <remarks>
/// This class does not know which piece is in which slot. The journal (the main store file) records that. Errors are thrown as <see cref="IOException"/>.
/// </remarks>
/// <param name="file">The file of pieces.</param>
/// <param name="records">The journal's file, which shares the disk quota.</param>
/// <param name="reservedBytes">The free space that must remain for the journal's file when the file of pieces grows.</param>
internal sealed class PieceSlots(IStoreFile file, IStoreFile records, long reservedBytes) : IDisposable
{
    // The number of pieces that use each slot, normally 0 or 1. Damage can raise it above 1.
    // If the journal loses the record of a deletion, the deleted attachment reappears, and its slots may have been reused since.
    private readonly List<int> _referenceCounts = [];
    private int _firstFree;
    private long _quotaCheckedUpTo;

    /// <summary>Writes pieces durably into free slots, and reserves those slots.</summary>
    public Slot[] Write(IReadOnlyList<byte[]> pieces)
    {
        var slots = new Slot[pieces.Count];
        for (int i = 0; i < slots.Length; i++)
        {
            while (_firstFree < _referenceCounts.Count && _referenceCounts[_firstFree] > 0) _firstFree++;
            Reserve(slots[i] = new(_firstFree, pieces[i].Length));
        }
        try
        {
            if (slots.Length > 0) CheckQuota(EndOf(slots[^1]));
            for (int from = 0, to = 1; from < slots.Length; from = to++)
            {
                while (to < slots.Length && slots[to].Number == slots[to - 1].Number + 1) to++;
                WriteAdjacent(slots.AsSpan(from..to), pieces, from);
            }
            return slots;
        }
        catch (IOException)
        {
            _quotaCheckedUpTo = 0;
            Free(slots);
            throw;
        }
    }

    /// <summary>Returns the bytes in a slot; null if the file is too short.</summary>
    public byte[]? Read(Slot slot)
    {
        if (EndOf(slot) > file.Length) return null;
        byte[] piece = new byte[slot.Length];
        file.Read(StartOf(slot), piece);
        return piece;
    }

    /// <summary>Returns a predicate that tests whether a slot is within the current length of the file.</summary>
    public Predicate<Slot> CreateBoundsCheck()
    {
        long length = file.Length;
        return slot => EndOf(slot) <= length;
    }

    public void Reserve(Slot slot)
    {
        while (_referenceCounts.Count <= slot.Number) _referenceCounts.Add(0);
        _referenceCounts[slot.Number]++;
    }

    /// <summary>Frees slots that no record refers to any more, and truncates free slots at the end of the file.</summary>
    public void Free(IEnumerable<Slot> slots)
    {
        foreach (var slot in slots) if (--_referenceCounts[slot.Number] == 0) _firstFree = Math.Min(_firstFree, slot.Number);
        while (_referenceCounts is [.., 0]) _referenceCounts.RemoveAt(_referenceCounts.Count - 1);
        long end = StartOf(new(_referenceCounts.Count, 0));
        try
        {
            if (file.Length > end) file.Truncate(end);
        }
        catch (IOException)
        {
            // A failed truncation is harmless: the file stays longer, and later pieces reuse the free slots at its end.
        }
    }

    /// <summary>Writes zeros over the free slots, and over the end of each slot that holds a short piece.</summary>
    public void EraseAllExcept(IEnumerable<Slot> used)
    {
        var lengths = used.ToLookup(slot => slot.Number, slot => slot.Length);
        var (buffer, fileLength) = (new byte[PieceCodec.EncryptedBytes], file.Length);
        for (int number = 0; StartOf(new(number, 0)) < fileLength; number++)
        {
            long start = EndOf(new(number, lengths[number].DefaultIfEmpty().Max())), end = Math.Min(StartOf(new(number + 1, 0)), fileLength);
            if (start >= end) continue;
            var unused = buffer.AsSpan(0, (int)(end - start));
            file.Read(start, unused);
            if (!unused.ContainsAnyExcept((byte)0)) continue;
            unused.Clear();
            file.Write(start, unused);
        }
    }

    public void Dispose() => file.Dispose();

    // Adjacent slots are written in one call, because each write waits for the disk.
    private void WriteAdjacent(ReadOnlySpan<Slot> adjacent, IReadOnlyList<byte[]> pieces, int first)
    {
        byte[] bytes = new byte[EndOf(adjacent[^1]) - StartOf(adjacent[0])];
        for (int i = 0; i < adjacent.Length; i++) pieces[first + i].CopyTo(bytes, i * PieceCodec.EncryptedBytes);
        file.Write(StartOf(adjacent[0]), bytes);
    }

    // Throws if too little storage quota is left. A browser does not report the remaining quota, so this method briefly grows a file as a
    // test. One test covers many pieces, so it is rarely needed. Chromium reserves the granted space for the file that grew.
    // The journal needs that reserve, so the test grows the journal's file.
    private void CheckQuota(long end)
    {
        if (reservedBytes == 0 || end <= _quotaCheckedUpTo || end <= file.Length) return;
        long length = records.Length;
        records.Write(length + (2 * reservedBytes), [0]);
        records.Truncate(length);
        _quotaCheckedUpTo = end + reservedBytes;
    }

    private static long StartOf(Slot slot) => (long)slot.Number * PieceCodec.EncryptedBytes;

    private static long EndOf(Slot slot) => StartOf(slot) + slot.Length;
}
