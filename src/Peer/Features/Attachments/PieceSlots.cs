using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

/// <summary>Place of a sealed piece: the number of its slot, and how many bytes of that it fills.</summary>
internal readonly record struct Slot(int Number, int Length);

/// <summary>File of pieces: slots of one size, of which the lowest free one is used next. Only the journal's file says what is in them.</summary>
/// <remarks>Errors: <see cref="IOException"/>.</remarks>
/// <param name="file">The file.</param>
/// <param name="records">The journal's file, which has the same quota.</param>
/// <param name="spareBytes">Room that is left to the journal's file when this one grows.</param>
internal sealed class PieceSlots(IStoreFile file, IStoreFile records, long spareBytes) : IDisposable
{
    private readonly List<int> _holders = [];   // more than one only where the record of a deletion was damaged
    private int _firstFree;
    private long _roomUpTo;

    /// <summary>Writes pieces durably into free slots, which are held from then on.</summary>
    public Slot[] Write(IReadOnlyList<byte[]> boxes)
    {
        var slots = new Slot[boxes.Count];
        for (int i = 0; i < slots.Length; i++)
        {
            while (_firstFree < _holders.Count && _holders[_firstFree] > 0) _firstFree++;
            Hold(slots[i] = new(_firstFree, boxes[i].Length));
        }
        try
        {
            if (slots.Length > 0) CheckRoom(EndOf(slots[^1]));
            for (int from = 0, to = 1; from < slots.Length; from = to++)
            {
                while (to < slots.Length && slots[to].Number == slots[to - 1].Number + 1) to++;
                WriteTogether(slots.AsSpan(from..to), boxes, from);
            }
            return slots;
        }
        catch (IOException)
        {
            _roomUpTo = 0;
            Free(slots);
            throw;
        }
    }

    /// <summary>The bytes in a slot; null if the file ends before them.</summary>
    public byte[]? Read(Slot slot)
    {
        if (EndOf(slot) > file.Length) return null;
        byte[] box = new byte[slot.Length];
        file.Read(StartOf(slot), box);
        return box;
    }

    /// <summary>Tells whether a slot lies within the file as it is now.</summary>
    public Predicate<Slot> Within()
    {
        long length = file.Length;
        return slot => EndOf(slot) <= length;
    }

    public void Hold(Slot slot)
    {
        while (_holders.Count <= slot.Number) _holders.Add(0);
        _holders[slot.Number]++;
    }

    /// <summary>Frees slots that no record names any more, and gives the free end of the file back.</summary>
    public void Free(IEnumerable<Slot> slots)
    {
        foreach (var slot in slots) if (--_holders[slot.Number] == 0) _firstFree = Math.Min(_firstFree, slot.Number);
        while (_holders is [.., 0]) _holders.RemoveAt(_holders.Count - 1);
        long end = StartOf(new(_holders.Count, 0));
        try
        {
            if (file.Length > end) file.Truncate(end);
        }
        catch (IOException)
        {
            // The file stays as long as it is, and its end is used again.
        }
    }

    public void Dispose() => file.Dispose();

    // One write, since each waits for the disk.
    private void WriteTogether(ReadOnlySpan<Slot> neighbours, IReadOnlyList<byte[]> boxes, int first)
    {
        byte[] bytes = new byte[EndOf(neighbours[^1]) - StartOf(neighbours[0])];
        for (int i = 0; i < neighbours.Length; i++) boxes[first + i].CopyTo(bytes, i * Pieces.SealedBytes);
        file.Write(StartOf(neighbours[0]), bytes);
    }

    // A browser does not tell how much of its quota is left. So it is asked for more than is needed, once for many pieces.
    // The journal's file asks, since Chromium keeps such room for the file that has asked.
    private void CheckRoom(long end)
    {
        if (spareBytes == 0 || end <= _roomUpTo || end <= file.Length) return;
        long length = records.Length;
        records.Write(length + (2 * spareBytes), [0]);
        records.Truncate(length);
        _roomUpTo = end + spareBytes;
    }

    private static long StartOf(Slot slot) => (long)slot.Number * Pieces.SealedBytes;

    private static long EndOf(Slot slot) => StartOf(slot) + slot.Length;
}
