using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>Binary message of packed entries, each after its predecessors. Hashes and headers are omitted, because the receiver computes them.</summary>
/// <remarks>
/// There are three kinds: an announcement with the sender's frontier and any pushed entries, part of a response with entries, and a batch of headers.
/// <see cref="EntriesWriter"/> writes the messages, and docs/protocol/packed-entries.md describes the format.
/// A peer gets these messages only if its hello frame says that it can read them.
/// </remarks>
internal sealed class EntriesMessage
{
    private readonly ReadOnlyMemory<byte> _data;

    private EntriesMessage(byte kind, string? requestId, int number, ReadOnlyMemory<byte> data) =>
        (Kind, RequestId, Number, _data) = (kind, requestId, number, data);

    /// <summary>The kind of message: <see cref="Announcement"/>, <see cref="Response"/> or <see cref="Headers"/>.</summary>
    public byte Kind { get; }

    /// <summary>The id of the answered request, or null for an announcement.</summary>
    public string? RequestId { get; }

    /// <summary>In a response, the number of entries that will follow in later messages. In a batch of headers, the sequence number of the batch.</summary>
    /// <remarks>
    /// If there are more entries than the request allowed, the response has a positive number but no entries, and no further message follows.
    /// </remarks>
    public int Number { get; }

    /// <summary>The length in bytes of the packed data, without the message's prefix.</summary>
    public int Length => _data.Length;

    /// <summary>Returns whether the bytes start like a message of packed entries.</summary>
    public static bool IsEntriesMessage(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] is Announcement or Response or Headers;

    /// <summary>Returns whether the bytes start like a packed announcement of the sender's frontier.</summary>
    public static bool IsAnnouncement(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] == Announcement;

    /// <summary>Returns whether the bytes are a packed response, or an announcement that pushes entries. It parses no entry.</summary>
    public static bool HasEntries(ReadOnlyMemory<byte> message)
    {
        if (message.Span is not [Announcement, .. var rest]) return message.Span is [Response, ..];
        if (!Varint.TryTake(ref rest, out int outside) || outside > rest.Length / ContentHash.SizeBytes) return false;
        rest = rest[(outside * ContentHash.SizeBytes)..];
        return Varint.TryTake(ref rest, out int count) && count > 0;
    }

    /// <summary>Parses the message's prefix, but not the entries. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    public static bool TryOpen(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out EntriesMessage? message, out Reject why)
    {
        message = null;
        why = Malformed;
        if (bytes.Length > WireLimits.MessageBytesMax)
            return Reject.Refuse(RejectCode.OverLimit, $"a sync message of {bytes.Length} bytes, at most {WireLimits.MessageBytesMax} allowed", out why);
        if (!IsEntriesMessage(bytes.Span)) return false;
        var rest = bytes.Span[1..];
        if (bytes.Span[0] == Announcement) message = new(Announcement, null, 0, bytes[1..]);
        else
        {
            if (rest.Length < RequestIdBytes) return false;
            string id = Convert.ToHexStringLower(rest[..RequestIdBytes]);
            rest = rest[RequestIdBytes..];
            if (!Varint.TryTake(ref rest, out int number)) return false;
            message = new(bytes.Span[0], id, number, bytes[^rest.Length..]);
        }
        why = default;
        return true;
    }

    /// <summary>Parses the entries and any frontier. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    /// <param name="entries">The entries, each with the length of its payload in bytes.</param>
    /// <param name="frontier">The sender's frontier. It is empty in a response.</param>
    /// <param name="why">The error, if the method returns false.</param>
    public bool TryRead(out List<(Entry Entry, int Bytes)> entries, out Position frontier, out Reject why)
    {
        entries = [];
        frontier = Position.Empty;
        var rest = _data.Span;
        if (!TryReadStructure(ref rest, out var names, out int[][] links, out why)) return false;
        var tips = Array.Empty<int>();
        if (Kind == Announcement && !TryReadReferences(ref rest, links.Length, names.Outside, WireLimits.HashesMax, out tips))
        {
            why = Malformed;
            return false;
        }
        if (links.Length > 0 && !TryReadPayloads(_data[^rest.Length..], names, links, entries, out why)) return false;
        if (links.Length == 0 && rest.Length > 0)
        {
            why = Malformed;
            return false;
        }
        frontier = names.PositionOf(tips);
        return true;
    }

    /// <summary>Returns the frontier of an announcement that this node has written. It parses the entries only if their hashes are needed.</summary>
    public Position? ReadOwnFrontier()
    {
        var rest = _data.Span;
        if (!TryReadStructure(ref rest, out var names, out int[][] links, out _)) return null;
        if (!TryReadReferences(ref rest, links.Length, names.Outside, WireLimits.HashesMax, out int[] tips)) return null;
        if (Array.TrueForAll(tips, tip => tip < 0)) return names.PositionOf(tips);
        return TryRead(out _, out var frontier, out _) ? frontier : null;
    }

    /// <summary>Returns the latest entries of a response that this node has written. It parses the entries only if the message lacks their hashes.</summary>
    public IEnumerable<ContentHash> ReadOwnHeads()
    {
        var rest = _data.Span;
        if (!TryReadStructure(ref rest, out var names, out int[][] links, out _)) return [];
        // The heads are listed after the predecessors that are outside the message.
        int predecessors = -links.SelectMany(link => link).Append(0).Min();
        if (predecessors < names.Outside) return names.PositionOf([.. Enumerable.Range(-names.Outside, names.Outside - predecessors)]);
        if (!TryRead(out var entries, out _, out _)) return [];
        return entries.Select(one => one.Entry.Hash).Except(entries.SelectMany(one => one.Entry.Header.PrevEntryHashes));
    }

    /// <summary>Parses a batch of headers, and returns them newest first. The errors are those of <see cref="TryRead"/>.</summary>
    public bool TryReadHeaders(out NamedHeader[] headers, out Reject why)
    {
        headers = [];
        var rest = _data.Span;
        if (!TryReadStructure(ref rest, out var names, out int[][] links, out why)) return false;
        if (rest.Length != links.Length * ContentHash.SizeBytes)
        {
            why = Malformed;
            return false;
        }
        headers = new NamedHeader[links.Length];
        for (int i = 0; i < headers.Length; i++)
        {
            var header = new Header(ContentHash.FromDigest(rest.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes)), names.PositionOf(links[i]));
            names.Add(header.Hash);
            headers[^(i + 1)] = new(header.Hash, header);
        }
        return true;
    }

    private static bool TryReadStructure(ref ReadOnlySpan<byte> rest, out HashesByNumber names, out int[][] links, out Reject why)
    {
        names = default;
        links = [];
        why = Malformed;
        if (!Varint.TryTake(ref rest, out int outside) || outside > rest.Length / ContentHash.SizeBytes) return false;
        var hashes = new List<ContentHash>(outside);
        for (int i = outside - 1; i >= 0; i--) hashes.Add(ContentHash.FromDigest(rest.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes)));
        rest = rest[(outside * ContentHash.SizeBytes)..];
        if (!Varint.TryTake(ref rest, out int count)) return false;
        if (count > CountMax) return Reject.Refuse(RejectCode.OverLimit, $"{count} entries in a message, at most {CountMax} allowed", out why);
        if (!TryReadPredecessors(ref rest, outside, count, out links)) return false;
        hashes.EnsureCapacity(outside + count);
        names = new(hashes, outside);
        why = default;
        return true;
    }

    // Reads each entry's predecessors. Entries in the message are numbered 0, 1, 2, ..., and entries outside it -1, -2, ...
    private static bool TryReadPredecessors(ref ReadOnlySpan<byte> rest, int outside, int count, out int[][] links)
    {
        links = new int[count][];
        int at = 0;
        while (at < count)
        {
            if (!Varint.TryTake(ref rest, out int chained) || chained > count - at) return false;
            bool hasNothingBefore = at == 0 && outside == 0;
            if (chained > 0 && hasNothingBefore) return false;
            for (int end = at + chained; at < end; at++) links[at] = [at - 1];
            if (at == count) break;
            if (!TryReadReferences(ref rest, at, outside, Limits.PrevEntryHashesReadMax, out links[at])) return false;
            at++;
        }
        return true;
    }

    // Reads a list of entry numbers. Each is encoded as a distance: the entry number is `before` minus the encoded value.
    private static bool TryReadReferences(ref ReadOnlySpan<byte> rest, int before, int outside, int countMax, out int[] references)
    {
        references = [];
        if (!Varint.TryTake(ref rest, out int count) || count > countMax || count > rest.Length) return false;
        references = new int[count];
        for (int i = 0; i < count; i++)
        {
            if (!Varint.TryTake(ref rest, out int back) || back == 0 || back > before + outside) return false;
            references[i] = before - back;
        }
        return true;
    }

    private static bool TryReadPayloads(ReadOnlyMemory<byte> packed, HashesByNumber names, int[][] links,
        List<(Entry Entry, int Bytes)> entries, out Reject why)
    {
        if (!TextUnpacker.TryOpen(packed, TextBytesMax, out var texts, out why)) return false;
        if (texts.Count != links.Length)
        {
            why = Malformed;
            return false;
        }
        for (int number = 1; number <= names.Outside; number++) texts.RegisterHash(names[-number]);
        foreach (int[] link in links)
        {
            if (!texts.TryReadNext(out var json, out why)) return false;
            Entry? entry;
            if (PieceJson.CiphertextOf(json) is { } box) entry = Entry.Make(AttachmentPayloads.Piece(box), names.PositionOf(link));
            else if (!Entry.TryRead(json.Span, names.PositionOf(link), SpellingOf(json.Span), out entry, out why)) return false;
            names.Add(entry.Hash);
            texts.RegisterHash(entry.Hash);
            entries.Add((entry, json.Length));
        }
        return true;
    }

    private static Spelling SpellingOf(ReadOnlySpan<byte> json) => json is [RespelledMark, ..] ? Spelling.Rfc8785 : Spelling.Ours;

    // Maps the entry numbers of a message to hashes. Entries in the message are numbered 0, 1, 2, and entries outside it -1, -2, and so on.
    // The list is sorted by number, so the outside entries come first.
    private readonly struct HashesByNumber(List<ContentHash> hashes, int outside)
    {
        public int Outside => outside;

        public ContentHash this[int number] => hashes[outside + number];

        public void Add(ContentHash name) => hashes.Add(name);

        public Position PositionOf(int[] numbers)
        {
            if (numbers.Length == 1) return Position.Of(this[numbers[0]]);
            var named = new ContentHash[numbers.Length];
            for (int i = 0; i < named.Length; i++) named[i] = this[numbers[i]];
            return Position.Of(named);
        }
    }

    /// <summary>The first byte of each kind of message.</summary>
    public const byte Announcement = 1, Response = 2, Headers = 3;

    /// <summary>
    /// The marker (a space) before a payload whose hash is computed from the canonical JSON of RFC 8785, instead of this library's earlier JSON format.
    /// </summary>
    public const byte RespelledMark = (byte)' ';

    /// <summary>The maximum number of entries in a message. A message with more is refused.</summary>
    public const int CountMax = 4_096;

    /// <summary>The length of a request id in bytes. In JSON, the id has 16 hexadecimal digits.</summary>
    public const int RequestIdBytes = 8;

    /// <summary>The maximum total size in bytes of a message's unpacked payloads. It allows for the largest payload and some others.</summary>
    public const int TextBytesMax = 2 * Limits.PayloadBytesMax;

    private static readonly Reject Malformed = new(RejectCode.Malformed, "a message of entries that is not well formed");
}
