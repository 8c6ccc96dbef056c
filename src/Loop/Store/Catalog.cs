namespace Hhs.Loop;

/// <summary>Encodes the state of a store at a checkpoint: the objects with their blocks, and all else as changes to replay.</summary>
/// <remarks>The caller must verify a catalog's checksum before decoding it. Source: docs/internals/page-store.md#the-catalog.</remarks>
internal static class Catalog
{
    /// <param name="logs">The objects. Entries that are not in blocks must be among the changes.</param>
    /// <param name="changes">The settings, the attachments, and the known losses.</param>
    /// <param name="placeOf">Returns the place of a block in the file.</param>
    public static byte[] Encode(ObjectLogs logs, IEnumerable<StoredChange> changes, Func<StoredBlock, Extent[]> placeOf)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write7BitEncodedInt64(logs.LastNumber);
        writer.Write7BitEncodedInt(logs.All.Count);
        foreach (var log in logs.All) Write(log, placeOf, writer);
        var body = new JsonBuffer();
        foreach (var change in changes)
        {
            body.Clear();
            change.WriteBody(body);
            writer.Write7BitEncodedInt(body.Length);
            writer.Write(body.Written);
        }
        return stream.ToArray();
    }

    /// <summary>Adds the objects of a catalog to <paramref name="logs"/>, and returns its changes.</summary>
    public static List<StoredChange?> Decode(ReadOnlyMemory<byte> catalog, ObjectLogs logs)
    {
        using var reader = new BinaryReader(new MemoryStream(catalog.ToArray()));
        logs.LastNumber = reader.Read7BitEncodedInt64();
        for (int left = reader.Read7BitEncodedInt(); left > 0; left--) ReadLog(reader, logs);
        var changes = new List<StoredChange?>();
        while (reader.BaseStream.Position < catalog.Length) changes.Add(StoredChange.Read(reader.ReadBytes(reader.Read7BitEncodedInt())));
        return changes;
    }

    private static void Write(ObjectLog log, Func<StoredBlock, Extent[]> placeOf, BinaryWriter writer)
    {
        writer.Write(log.Id.ToBytes());
        writer.Write7BitEncodedInt64(log.Number);
        writer.Write7BitEncodedInt(log.Blocks.Count);
        if (log.Blocks.Count == 0) return;
        foreach (var block in log.Blocks)
        {
            var extents = placeOf(block);
            writer.Write7BitEncodedInt(block.Count);
            writer.Write7BitEncodedInt64(block.EntryBytes);
            writer.Write(block.Checksum);
            writer.Write7BitEncodedInt(extents.Length);
            foreach (var (start, length) in extents)
            {
                writer.Write7BitEncodedInt64(start);
                writer.Write7BitEncodedInt64(length);
            }
        }
        writer.Write(log.First.ToBytes());
        writer.Write7BitEncodedInt(log.Heads.Count);
        foreach (var (number, hash) in log.Heads)
        {
            writer.Write7BitEncodedInt(number);
            writer.Write(hash.ToBytes());
        }
    }

    private static void ReadLog(BinaryReader reader, ObjectLogs logs)
    {
        var log = logs.Create(ReadHash(reader), reader.Read7BitEncodedInt64());
        var blocks = new List<StoredBlock>();
        for (int left = reader.Read7BitEncodedInt(); left > 0; left--) blocks.Add(ReadBlock(reader, blocks.Count == 0 ? 0 : blocks[^1].End));
        if (blocks.Count == 0) return;
        var (first, heads) = (ReadHash(reader), new Dictionary<int, ContentHash>());
        for (int left = reader.Read7BitEncodedInt(); left > 0; left--) heads.Add(reader.Read7BitEncodedInt(), ReadHash(reader));
        log.Restore(first, heads, blocks);
    }

    private static StoredBlock ReadBlock(BinaryReader reader, int first)
    {
        var block = new StoredBlock(first, reader.Read7BitEncodedInt(), reader.Read7BitEncodedInt64(), reader.ReadUInt64());
        block.Extents = new Extent[reader.Read7BitEncodedInt()];
        for (int i = 0; i < block.Extents.Length; i++) block.Extents[i] = new(reader.Read7BitEncodedInt64(), reader.Read7BitEncodedInt64());
        return block;
    }

    private static ContentHash ReadHash(BinaryReader reader) => ContentHash.FromDigest(reader.ReadBytes(ContentHash.SizeBytes));
}
