using System.Buffers.Binary;
using System.Collections;
using System.Collections.Immutable;

namespace Hhs.Groups;

/// <summary>The highest write number of each device that has ever written. It is immutable.</summary>
/// <remarks>Former devices stay, because they may return. So most rows remain the bytes of a base or snapshot, and a start reads none of them.</remarks>
internal sealed class DeviceNumbers : IEnumerable<KeyValuePair<KeyId, long>>
{
    private readonly ReadOnlyMemory<byte> _saved;
    private readonly ImmutableDictionary<KeyId, long> _changed = [];

    public DeviceNumbers() { }

    /// <summary>Continues with the <see cref="Rows"/> of another instance.</summary>
    public DeviceNumbers(ReadOnlyMemory<byte> rows) => (_saved, Count) = (rows, rows.Length / RowBytes);

    private DeviceNumbers(ReadOnlyMemory<byte> saved, ImmutableDictionary<KeyId, long> changed, int count) =>
        (_saved, _changed, Count) = (saved, changed, count);

    public int Count { get; }

    public IEnumerable<KeyId> Keys => this.Select(each => each.Key);

    /// <summary>Each device's id and its number in 8 bytes, big-endian, in the order of the ids' bytes. A base has them in this form.</summary>
    public ReadOnlyMemory<byte> Rows => _changed.IsEmpty ? _saved : Merge();

    /// <summary>Returns a device's number, or 0 if it has none.</summary>
    public long this[KeyId device] => Find(device) ?? 0;

    public static implicit operator DeviceNumbers(ImmutableDictionary<KeyId, long> numbers) => new(default, numbers, numbers.Count);

    public bool ContainsKey(KeyId device) => Find(device) is not null;

    public DeviceNumbers SetItem(KeyId device, long number) => new(_saved, _changed.SetItem(device, number), ContainsKey(device) ? Count : Count + 1);

    public IEnumerator<KeyValuePair<KeyId, long>> GetEnumerator()
    {
        var rows = Rows;
        for (int row = 0; row < Count; row++) yield return new(new(ContentHash.FromDigest(IdAt(rows.Span, row))), NumberAt(rows.Span, row));
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns true if the ids of untrusted rows rise.</summary>
    public static bool AreSorted(ReadOnlySpan<byte> rows)
    {
        for (int row = 1; row < rows.Length / RowBytes; row++)
        {
            if (IdAt(rows, row).SequenceCompareTo(IdAt(rows, row - 1)) <= 0) return false;
        }
        return true;
    }

    private long? Find(KeyId device)
    {
        if (_changed.TryGetValue(device, out long number)) return number;
        int row = Search(device.Hash.ToBytes());
        return row < 0 ? null : NumberAt(_saved.Span, row);
    }

    // Returns a saved row, or the complement of the row before which the id belongs.
    private int Search(ReadOnlySpan<byte> id)
    {
        int low = 0;
        for (int end = _saved.Length / RowBytes; low < end;)
        {
            int middle = (low + end) / 2, order = IdAt(_saved.Span, middle).SequenceCompareTo(id);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else end = middle;
        }
        return ~low;
    }

    private byte[] Merge()
    {
        var rows = new FieldWriter();
        int copied = 0;
        foreach (var (id, number) in _changed.Select(each => (Id: each.Key.Hash.ToBytes(), each.Value)).OrderBy(each => each.Id, ByBytes))
        {
            int found = Search(id), row = found < 0 ? ~found : found;
            rows.Fixed(_saved.Span[(copied * RowBytes)..(row * RowBytes)]).Fixed(id).Long(number);
            copied = found < 0 ? row : row + 1;
        }
        return rows.Fixed(_saved.Span[(copied * RowBytes)..]).ToArray();
    }

    private static ReadOnlySpan<byte> IdAt(ReadOnlySpan<byte> rows, int row) => rows.Slice(row * RowBytes, ContentHash.SizeBytes);

    private static long NumberAt(ReadOnlySpan<byte> rows, int row) => BinaryPrimitives.ReadInt64BigEndian(rows[((row * RowBytes) + ContentHash.SizeBytes)..]);

    public const int RowBytes = ContentHash.SizeBytes + sizeof(long);

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));
}
