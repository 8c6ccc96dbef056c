using System.Buffers.Binary;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Finds the metadata of a HEIC or AVIF file: its EXIF and XMP items, the boxes that a viewer does not need, and an appended video.</summary>
/// <remarks>The file refers to its pictures by offset, so metadata before them is overwritten and not removed. Source: ISO/IEC 14496-12 (2015).</remarks>
internal sealed class HeifMetadata(PhotoReader file, PhotoEdits edits)
{
    public static bool IsStart(ReadOnlySpan<byte> head)
    {
        if (head.Length < 12 || !head[4..].StartsWith("ftyp"u8)) return false;
        string brands = Encoding.Latin1.GetString(head[..(int)Math.Min(head.Length, BinaryPrimitives.ReadUInt32BigEndian(head))]);
        return brands.Chunk(4).Any(brand => new string(brand) is "mif1" or "msf1" or "heic" or "heix" or "avif" or "avis");
    }

    public async Task FindAsync()
    {
        // An appended video begins with a second ftyp box.
        var boxes = (await BoxesInAsync(0, file.Length).ConfigureAwait(false)).TakeWhile(box => box.Start == 0 || box.Type != "ftyp").ToList();
        if (!boxes.Exists(box => box.Type is "meta" or "moov")) return;
        List<HeifExtent> extents = boxes.Find(box => box.Type == "meta") is { } meta ? await EditMetaAsync(meta).ConfigureAwait(false) : [];
        var kept = boxes.FindAll(box => box.Type is "ftyp" or "meta" or "moov" or "mdat" || HasItem(box));
        long end = extents.Select(extent => extent.End).Append(kept[^1].End).Max();
        foreach (var box in boxes.Except(kept).Where(box => box.Start < end)) Blank(box);
        foreach (var movie in kept.Where(box => box.Type == "moov")) await EditMovieAsync(movie, isTrack: false).ConfigureAwait(false);
        edits.Replace(end, file.Length);

        bool HasItem(Box box) => extents.Exists(extent => extent.Start < box.End && extent.End > box.Start);
    }

    // Returns the extents of all items.
    private async Task<List<HeifExtent>> EditMetaAsync(Box meta)
    {
        var boxes = await BoxesInAsync(meta.Content + VersionBytes, meta.End).ConfigureAwait(false);
        foreach (var box in boxes.Where(box => box.Type is "xml " or "bxml" or "uuid" or "udta" or "free" or "skip")) Blank(box);
        if (boxes.Find(box => box.Type == "iloc") is not { } locations || boxes.Find(box => box.Type == "iinf") is not { } infos)
            throw new InvalidDataException();
        var types = await ItemTypesAsync(infos).ConfigureAwait(false);
        var table = await file.ReadAsync(locations.Content, (int)Math.Min(locations.End - locations.Content, TableBytesMax)).ConfigureAwait(false);
        var extents = new HeifLocations(table, boxes.Find(box => box.Type == "idat")?.Content, file.Length).Read();
        foreach (var item in extents.GroupBy(extent => extent.Item))
        {
            if (types.GetValueOrDefault(item.Key) is ("Exif" or "mime" or "uri ") and var type) await OverwriteAsync([.. item], type).ConfigureAwait(false);
        }
        return extents;
    }

    private async Task<Dictionary<long, string>> ItemTypesAsync(Box infos)
    {
        int countBytes = (await file.ReadAsync(infos.Content, 1).ConfigureAwait(false)).Span is [0] ? 2 : 4;
        var types = new Dictionary<long, string>();
        foreach (var info in await BoxesInAsync(infos.Content + VersionBytes + countBytes, infos.End).ConfigureAwait(false))
        {
            byte[] bytes = (await file.ReadAsync(info.Content, 14).ConfigureAwait(false)).ToArray();
            if (bytes is not [2 or 3, ..] || bytes.Length < 14) throw new InvalidDataException();
            long item = bytes[0] == 2 ? BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(4)) : BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(4));
            types[item] = Encoding.Latin1.GetString(bytes, bytes[0] == 2 ? 8 : 10, 4);
        }
        return types;
    }

    // Some decoders refuse a file whose metadata is invalid, so the item gets valid contents.
    private async Task OverwriteAsync(HeifExtent[] extents, string type)
    {
        ReadOnlyMemory<byte> contents = type == "Exif" ? await ReducedExifAsync(extents[0]).ConfigureAwait(false) : EmptyXmp;
        foreach (var (_, start, end) in extents)
        {
            edits.Overwrite(start, end, contents, padding: type == "Exif" ? (byte)0 : (byte)' ');
            contents = contents[(int)Math.Min(contents.Length, end - start)..];
        }
    }

    // The item begins with the distance to its EXIF block.
    private async Task<byte[]> ReducedExifAsync(HeifExtent extent)
    {
        var distance = await file.ReadAsync(extent.Start, 4).ConfigureAwait(false);
        long start = distance.Length < 4 ? extent.End : extent.Start + 4 + BinaryPrimitives.ReadUInt32BigEndian(distance.Span);
        return [0, 0, 0, 0, .. await ExifOrientation.ReduceAsync(file, start, extent.End).ConfigureAwait(false) ?? ExifOrientation.BlockOf(1)];
    }

    // An animated picture has the boxes of a video, and can have a video's location.
    private async Task EditMovieAsync(Box parent, bool isTrack)
    {
        foreach (var box in await BoxesInAsync(parent.Content, parent.End).ConfigureAwait(false))
        {
            if (box.Type is "udta" or "meta" or "uuid") Blank(box);
            else if (box.Type == "trak" && !isTrack) await EditMovieAsync(box, isTrack: true).ConfigureAwait(false);
        }
    }

    // Turns a box into free space of the same size.
    private void Blank(Box box)
    {
        edits.Overwrite(box.Start + 4, box.Start + 8, "free"u8.ToArray());
        edits.Overwrite(box.Content, box.End);
    }

    // Returns the boxes up to the first bytes that cannot be one. A box that is cut off ends with the range.
    private async Task<List<Box>> BoxesInAsync(long at, long end)
    {
        var boxes = new List<Box>();
        while (at + 8 <= end && await file.ReadAsync(at, 16).ConfigureAwait(false) is { Length: >= 8 } head)
        {
            if (boxes.Count == BoxesMax) throw new InvalidDataException();
            long size = BinaryPrimitives.ReadUInt32BigEndian(head.Span), headBytes = size == 1 ? 16 : 8;
            if (size == 0) size = end - at;
            else if (size == 1 && head.Length == 16) size = BinaryPrimitives.ReadInt64BigEndian(head.Span[8..]);
            size = Math.Min(size, end - at);
            if (size < headBytes) break;
            boxes.Add(new(Encoding.Latin1.GetString(head.Span[4..8]), at, at + headBytes, at + size));
            at += size;
        }
        return boxes;
    }

    private sealed record Box(string Type, long Start, long Content, long End);

    private const int VersionBytes = 4;
    private const int BoxesMax = 8192;
    private const int TableBytesMax = 1 << 20;
    private static readonly byte[] EmptyXmp = [.. """<x:xmpmeta xmlns:x="adobe:ns:meta/"/>"""u8];
}
