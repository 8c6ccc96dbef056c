using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>The layout of a page's store file: a header, blocks with gaps between them, a catalog, and the log of records since that catalog.</summary>
/// <remarks>
/// <para>
/// The last valid catalog in the file is the current one. A checkpoint writes only into gaps and after the end, so the old state stays whole until
/// the new catalog is the last one. A file without a catalog has only a log, which is the format of earlier releases.
/// </para>
/// <para>The journal's lock guards all calls. Errors are thrown as <see cref="IOException"/>. Source: docs/internals/page-store.md.</para>
/// </remarks>
internal sealed class BlockFile(IStoreFile file, PackingOptions options) : IDisposable
{
    private HashSet<StoredBlock> _blocks = [];   // The blocks that the next start would need.
    private long _catalogStart = RecordFraming.FileHeaderBytes, _logStart = RecordFraming.FileHeaderBytes;
    private long _end = RecordFraming.FileHeaderBytes, _catalogBytes;
    private bool _hasSecondHeader, _isHeaderInDoubt;

    public RecordFraming Format { get; private set; } = null!;

    public bool HasCatalog => _catalogBytes > 0;

    /// <summary>Whether one of the two copies of the catalog is damaged.</summary>
    public bool IsCatalogDamaged { get; private set; }

    public long LogBytes => _end - _logStart;

    /// <summary>The length of the log at which a checkpoint is due. It grows with the catalog, which each checkpoint writes anew.</summary>
    public long LogBytesMax => Math.Max(options.LogBytes, _catalogBytes);

    /// <summary>Whether the disk is full, so that the file should shrink even by a little.</summary>
    public bool NeedsRoom { get; set; }

    /// <summary>Whether the gaps are larger than the next checkpoints will fill.</summary>
    public bool ShouldShrink => NeedsRoom || Gaps.Where(FreeSpace.IsWorthFilling).Sum(gap => gap.Length) / UnusedLogsMax > LogBytesMax;

    /// <summary>Reads the header, or writes it into an empty file. Returns the catalog, or null if the file has only a log.</summary>
    /// <exception cref="JournalException">The file is not a store, or has lost its catalog.</exception>
    public ReadOnlyMemory<byte>? Open()
    {
        if (file.Length < RecordFraming.FileHeaderBytes)   // The file is new, or a crash interrupted its creation.
        {
            Format = RecordFraming.New();
            file.Truncate(0);
            file.Write(0, Format.FileHeader);
            return null;
        }
        byte[] start = Read(0, Math.Min(file.Length, RecordFraming.FileHeaderBytes + RecordFraming.HeaderBytes));
        var candidates = RecordFraming.FromBlockFile(start);
        foreach (var format in candidates)
        {
            if (FindCatalog(format.ForCatalogs) is not { } catalog) continue;
            Format = format;
            if (!start.AsSpan().StartsWith(format.BlockFileHeader)) file.Write(0, format.BlockFileHeader);
            return catalog;
        }
        Format = RecordFraming.FromFile(start) ?? throw (candidates.Length > 0 ? CatalogLost() : NotAStore());
        _hasSecondHeader = start.AsSpan().StartsWith(Format.SecondFileHeader);
        return null;
    }

    /// <summary>Marks the blocks that the catalog lists as in use.</summary>
    public void Reserve(IEnumerable<StoredBlock> blocks) => _blocks.UnionWith(blocks);

    /// <summary>Passes the body of each record of the log to a handler, and then discards a commit that a crash has cut off.</summary>
    /// <param name="onRecord">Handles an intact record.</param>
    /// <param name="onDamaged">Handles a damaged record.</param>
    public void Replay(Action<ReadOnlyMemory<byte>> onRecord, Action<ReadOnlyMemory<byte>> onDamaged)
    {
        byte[] log = Read(_logStart, Math.Max(0, file.Length - _logStart));
        int offset = 0;
        for (int from = offset; Format.TryReadNext(log, ref offset, out var body, out bool isDamaged); from = offset)
        {
            int start = offset - body.Length - RecordFraming.HeaderBytes;
            if (isDamaged) foreach (var damaged in Format.BodiesIn(log.AsMemory(from..start))) onDamaged(damaged);
            onRecord(body);
        }
        // The records have another marker, so they must not be discarded as a commit that was cut off.
        if (Format.IsBlank && offset == 0 && log.Length > 0) throw HeaderLost();
        _end = _logStart + offset;
        DiscardFailedWrites();
    }

    /// <summary>Appends a record to the log.</summary>
    public void Append(byte[] record)
    {
        DiscardFailedWrites();
        file.Write(_end, record);
        _end += record.Length;
    }

    /// <inheritdoc cref="IStoreFile.CanGrowBy"/>
    public bool CanGrowBy(long bytes) => file.CanGrowBy(bytes);

    /// <summary>Makes the releases that cannot replace entries refuse the file.</summary>
    public void RequireReplacements()
    {
        if (!HasCatalog && !_hasSecondHeader) file.Write(0, Format.SecondFileHeader);
        _hasSecondHeader = true;
    }

    /// <summary>Returns the encoded bytes of a block, without verifying them.</summary>
    public byte[] Read(StoredBlock block)
    {
        if (block.Unwritten is { } unwritten) return unwritten;
        byte[] bytes = new byte[block.Length];
        int at = 0;
        foreach (var (start, length) in block.Extents)
        {
            file.Read(start, bytes.AsSpan(at, (int)length));
            at += (int)length;
        }
        return bytes;
    }

    /// <summary>Frees the blocks of an object whose deletion is in the log. So the next checkpoint can use their space, even if the disk is full.</summary>
    public void Free(IEnumerable<StoredBlock> blocks) => _blocks.ExceptWith(blocks);

    /// <summary>Stores a new state atomically, and starts an empty log. After an exception, the old state still holds.</summary>
    /// <remarks>
    /// New blocks go into gaps, or after the end of the file. If the gaps are large, the file's last blocks move into them too.
    /// The catalog follows the last block. At the end of the file, writing it is the commit. In a gap, the commit is cutting the file off after it.
    /// </remarks>
    /// <param name="blocks">All blocks of the new state.</param>
    /// <param name="encodeCatalog">Encodes the catalog, given the place of each block.</param>
    public void Checkpoint(IReadOnlyList<StoredBlock> blocks, Func<Func<StoredBlock, Extent[]>, byte[]> encodeCatalog)
    {
        DiscardFailedWrites();
        var space = new FreeSpace(Gaps, _end);
        var placed = Place(blocks, space);
        Extent[] PlaceOf(StoredBlock block) => placed.TryGetValue(block, out var extents) ? extents : block.Extents;
        byte[] catalog = encodeCatalog(PlaceOf);
        byte[] copies = [.. CatalogRecord(catalog, FirstCopy), .. new byte[CopyDistance], .. CatalogRecord(catalog, SecondCopy)];
        // On a full disk, the snapshots can give way only if there is a gap for the next catalog, which may be larger.
        long spare = blocks.Any(block => block.IsSnapshot) ? 2L * copies.Length : 0;
        long blocksEnd = blocks.Select(block => PlaceOf(block)[^1].End).DefaultIfEmpty().Max();
        long catalogStart = space.FindAfter(blocksEnd, spare + copies.Length) + spare;
        try
        {
            WriteBlocks(placed);
            Commit(catalogStart, copies);
        }
        catch (IOException)
        {
            DiscardFailedWrites();
            throw;
        }
        foreach (var (block, extents) in placed) (block.Extents, block.Unwritten) = (extents, null);
        (_blocks, _catalogStart, _catalogBytes, IsCatalogDamaged) = ([.. blocks], catalogStart, catalog.Length, false);
        _end = _logStart = catalogStart + copies.Length;
    }

    /// <summary>Overwrites the gaps with zeros, because they hold old records, blocks and catalogs.</summary>
    public void EraseGaps()
    {
        foreach (var gap in Gaps)
        {
            for (long at = gap.Start; at < gap.End; at += WriteBytesMax)
            {
                byte[] bytes = Read(at, Math.Min(WriteBytesMax, gap.End - at));
                if (bytes.AsSpan().ContainsAnyExcept((byte)0)) file.Write(at, new byte[bytes.Length]);
            }
        }
    }

    /// <summary>Overwrites the earlier values of a setting in a file that has only a log.</summary>
    public void EraseOldValues(string setting)
    {
        DiscardFailedWrites();
        SettingEraser.EraseOldValues(file, Format, setting);
    }

    public void Dispose() => file.Dispose();

    private IEnumerable<Extent> Gaps => FreeSpace.GapsBetween(_blocks.SelectMany(block => block.Extents), RecordFraming.FileHeaderBytes, _catalogStart);

    // Cuts off the bytes that a failed write has left. They could otherwise remain behind the next record, and be read at the next start.
    private void DiscardFailedWrites()
    {
        if (_isHeaderInDoubt) file.Write(0, _hasSecondHeader ? Format.SecondFileHeader : Format.FileHeader);
        _isHeaderInDoubt = false;
        if (file.Length > _end) file.Truncate(_end);
    }

    private byte[] Read(long start, long length)
    {
        if (length > Array.MaxLength) throw new JournalException(JournalFault.ForeignSchema, "the file is larger than any store of this program");
        byte[] bytes = new byte[length];
        if (length > 0) file.Read(start, bytes);
        return bytes;
    }

    // Searches ever longer parts of the file's end.
    private ReadOnlyMemory<byte>? FindCatalog(RecordFraming catalogs)
    {
        long fileLength = file.Length;
        for (long start = fileLength, length = SearchBytesMin; start > RecordFraming.FileHeaderBytes; length *= 2)
        {
            start = Math.Max(RecordFraming.FileHeaderBytes, fileLength - length);
            if (catalogs.FindLast(Read(start, fileLength - start)) is not var (offset, body) || body.IsEmpty) continue;
            int recordBytes = RecordFraming.HeaderBytes + body.Length;
            bool isSecond = body.Span[0] == SecondCopy;
            _catalogBytes = body.Length;
            _catalogStart = start + offset - (isSecond ? recordBytes + CopyDistance : 0);
            _logStart = _catalogStart + recordBytes + CopyDistance + recordBytes;
            if (_catalogStart < RecordFraming.FileHeaderBytes) throw CatalogLost();
            IsCatalogDamaged = !isSecond || catalogs.FindLast(Read(_catalogStart, recordBytes)) is null;
            return body[1..];
        }
        return null;
    }

    // Chooses the places of the new blocks. If the file should shrink, its last blocks move into the remaining gaps.
    private OrderedDictionary<StoredBlock, Extent[]> Place(IReadOnlyList<StoredBlock> blocks, FreeSpace space)
    {
        var placed = new OrderedDictionary<StoredBlock, Extent[]>();
        foreach (var block in blocks.Where(block => block.Unwritten is not null)) placed.Add(block, space.Allocate(block.Length));
        if (!ShouldShrink) return placed;
        foreach (var block in blocks.Where(block => block.Unwritten is null).OrderByDescending(block => block.Extents[^1].End))
        {
            if (space.EndOfNext(block.Length) >= block.Extents[^1].End) break;
            placed.Add(block, space.Allocate(block.Length));
        }
        return placed;
    }

    // Adjacent ranges are written in one call, because each write waits for the disk.
    private void WriteBlocks(OrderedDictionary<StoredBlock, Extent[]> placed)
    {
        var pending = new JsonBuffer();
        long pendingStart = 0;
        foreach (var (block, extents) in placed)
        {
            ReadOnlySpan<byte> rest = Read(block);
            foreach (var (start, length) in extents)
            {
                if (start != pendingStart + pending.Length || pending.Length >= WriteBytesMax) FlushAndMoveTo(start);
                pending.Add(rest[..(int)length]);
                rest = rest[(int)length..];
            }
        }
        FlushAndMoveTo(0);

        void FlushAndMoveTo(long start)
        {
            if (pending.Length > 0) file.Write(pendingStart, pending.Written);
            pending.Clear();
            pendingStart = start;
        }
    }

    // A catalog at the end of the file counts once it is written, and one in a gap once the file is cut off after it.
    // The first catalog counts only with the new header. Until then, every release discards it and its blocks as a torn write.
    private void Commit(long catalogStart, byte[] copies)
    {
        file.Write(catalogStart, copies);
        _isHeaderInDoubt = !HasCatalog;
        if (!HasCatalog) file.Write(0, Format.BlockFileHeader);
        _isHeaderInDoubt = false;
        long end = catalogStart + copies.Length;
        try
        {
            if (file.Length > end) file.Truncate(end);
        }
        catch (IOException) when (file.Length == end)
        {
            // Only the flush has failed. The old catalog is gone, so the new state holds.
        }
    }

    private byte[] CatalogRecord(byte[] catalog, byte copy)
    {
        byte[] record = [.. new byte[RecordFraming.HeaderBytes], copy, .. catalog];
        Format.ForCatalogs.WriteHeader(record);
        return record;
    }

    private static JournalException NotAStore() => new(JournalFault.ForeignSchema, "the file is not a store of this program");

    private static JournalException HeaderLost() =>
        new(JournalFault.Corrupt, "the start of the store's file is destroyed. Delete this site's data in the browser to start empty");

    private static JournalException CatalogLost() =>
        new(JournalFault.Corrupt, "the end of the store's file is destroyed. Delete this site's data in the browser to start empty");

    private const byte FirstCopy = 1, SecondCopy = 2;
    private const int CopyDistance = 4096;   // One bad page of the disk cannot destroy both copies of the catalog.
    private const int UnusedLogsMax = 4;   // The logs of the last few checkpoints leave gaps, which the next ones fill.
    private const int SearchBytesMin = 64 << 10, WriteBytesMax = 4 << 20;
}
