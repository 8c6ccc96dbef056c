namespace Hhs.Cluster;

/// <summary>Extensions of <c>BinaryWriter</c> and <c>BinaryReader</c> for the hashes, lists and enums in messages between nodes.</summary>
internal static class MessageFields
{
    public static void Put(this BinaryWriter to, ContentHash hash)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        hash.CopyTo(digest);
        to.Write(digest);
    }

    public static ContentHash ReadHash(this BinaryReader from)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        from.BaseStream.ReadExactly(digest);
        return ContentHash.FromDigest(digest);
    }

    public static void Put<T>(this BinaryWriter to, IReadOnlyList<T> items, Action<T> put)
    {
        to.Write7BitEncodedInt(items.Count);
        foreach (var item in items) put(item);
    }

    /// <summary>
    /// Reads a count and then that many items. No memory is reserved for the count in advance, so a count that is too large only causes an
    /// error when the data runs out.
    /// </summary>
    public static List<T> ReadList<T>(this BinaryReader from, Func<T> read)
    {
        int count = from.Read7BitEncodedInt();
        if (count < 0) throw new InvalidDataException($"a list has the negative length {count}");
        var items = new List<T>();
        for (int i = 0; i < count; i++) items.Add(read());
        return items;
    }

    public static void PutHeads(this BinaryWriter to, Position? heads)
    {
        to.Write(heads is not null);
        if (heads is not null) to.Put<ContentHash>([.. heads], to.Put);
    }

    public static Position? ReadHeads(this BinaryReader from) => from.ReadBoolean() ? Position.Of([.. from.ReadList(from.ReadHash).Distinct()]) : null;

    public static void Put(this BinaryWriter to, Drained drained) => to.Put(drained.Parts, part =>
    {
        to.Write7BitEncodedInt64(part.Route);
        to.Write7BitEncodedInt(part.Channel);
        to.Write7BitEncodedInt(part.Bytes);
    });

    public static Drained ReadDrained(this BinaryReader from) =>
        new(from.ReadList(() => (from.Read7BitEncodedInt64(), from.Read7BitEncodedInt(), from.Read7BitEncodedInt())));

    public static void Put(this BinaryWriter to, IReadOnlyList<Receiver> receivers) => to.Put(receivers, receiver =>
    {
        to.Write7BitEncodedInt64(receiver.Route);
        to.Write7BitEncodedInt64(receiver.Number);
        to.Write7BitEncodedInt(receiver.Channel);
    });

    public static List<Receiver> ReadReceivers(this BinaryReader from) =>
        from.ReadList(() => new Receiver(from.Read7BitEncodedInt64(), from.Read7BitEncodedInt64(), from.Read7BitEncodedInt()));

    public static void PutTotals(this BinaryWriter to, IReadOnlyList<(long Route, long Total)> totals) => to.Put(totals, item =>
    {
        to.Write7BitEncodedInt64(item.Route);
        to.Write7BitEncodedInt64(item.Total);
    });

    public static List<(long Route, long Total)> ReadTotals(this BinaryReader from) =>
        from.ReadList(() => (from.Read7BitEncodedInt64(), from.Read7BitEncodedInt64()));

    public static void PutWithLength(this BinaryWriter to, ReadOnlyMemory<byte> bytes)
    {
        to.Write7BitEncodedInt(bytes.Length);
        to.Write(bytes.Span);
    }

    public static byte[] ReadWithLength(this BinaryReader from)
    {
        int length = from.Read7BitEncodedInt();
        if (length < 0 || length > from.BaseStream.Length - from.BaseStream.Position) throw new InvalidDataException($"{length} bytes do not follow");
        return from.ReadBytes(length);
    }

    public static bool HasMore(this BinaryReader from) => from.BaseStream.Position < from.BaseStream.Length;

    public static byte[] ReadRemaining(this BinaryReader from) => from.ReadBytes((int)(from.BaseStream.Length - from.BaseStream.Position));

    public static T ToEnum<T>(this BinaryReader _, int number) where T : struct, Enum
    {
        var value = (T)Enum.ToObject(typeof(T), number);
        return Enum.IsDefined(value) ? value : throw new InvalidDataException($"{number} is not a valid {typeof(T).Name}");
    }
}
