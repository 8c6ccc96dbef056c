using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Packing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Protocols.Wire;

/// <summary>A run of entries from a peer of our kind, each after its predecessors, without names and headers: these follow by hashing.</summary>
/// <remarks>
/// News, with the frontier that the sender's copy has come to; or part of an answer to a request; or headers alone, part of the
/// answer to a walk. Written by <see cref="EntriesWriter"/>; docs/protocol/packed-entries.md has the bytes. A peer gets one only if its
/// hello says that it reads them.
/// </remarks>
internal sealed class EntriesMessage
{
    private readonly ReadOnlyMemory<byte> _run;

    private EntriesMessage(byte kind, string? requestId, int number, ReadOnlyMemory<byte> run) =>
        (Kind, RequestId, Number, _run) = (kind, requestId, number, run);

    /// <summary>Which of the three it is.</summary>
    public byte Kind { get; }

    /// <summary>The request that is answered; null for news.</summary>
    public string? RequestId { get; }

    /// <summary>Entries that are still to come for the request (an answer with none, and some left, is all: they are more than it may bring).</summary>
    /// <remarks>Of headers, the batch's number.</remarks>
    public int Number { get; }

    /// <summary>Length of the run of entries in bytes.</summary>
    public int Length => _run.Length;

    /// <summary>Whether the bytes are such a message; every other one is JSON.</summary>
    public static bool IsOne(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] is News or Answer or Headers;

    /// <summary>Whether the bytes tell of the sender's frontier.</summary>
    public static bool IsNews(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] == News;

    /// <summary>Reads what is before the entries. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    public static bool TryOpen(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out EntriesMessage? message, out Reject why)
    {
        message = null;
        why = Broken;
        if (bytes.Length > WireLimits.MessageBytesMax)
            return Reject.Refuse(RejectCode.OverLimit, $"a sync message of {bytes.Length} bytes, at most {WireLimits.MessageBytesMax} allowed", out why);
        if (!IsOne(bytes.Span)) return false;
        var rest = bytes.Span[1..];
        if (bytes.Span[0] == News) message = new(News, null, 0, bytes[1..]);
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

    /// <summary>Reads the entries, and the frontier if it is news. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    /// <param name="entries">The entries, with the length of each payload's text.</param>
    /// <param name="frontier">The sender's frontier; empty in an answer.</param>
    /// <param name="why">The reason, when the answer is false.</param>
    public bool TryRead(out List<(Entry Entry, int Bytes)> entries, out Position frontier, out Reject why)
    {
        entries = [];
        frontier = Position.Empty;
        var rest = _run.Span;
        if (!TryShape(ref rest, out var names, out int[][] links, out why)) return false;
        var tips = Array.Empty<int>();
        if (Kind == News && !TryReferences(ref rest, links.Length, names.Outside, WireLimits.HashesMax, out tips))
        {
            why = Broken;
            return false;
        }
        if (links.Length > 0 && !TryTexts(_run[^rest.Length..], names, links, entries, out why)) return false;
        if (links.Length == 0 && rest.Length > 0)
        {
            why = Broken;
            return false;
        }
        frontier = names.PositionOf(tips);
        return true;
    }

    /// <summary>Reads headers, the last first, as a walk has them. Errors: as <see cref="TryRead"/>.</summary>
    public bool TryReadHeaders(out NamedHeader[] headers, out Reject why)
    {
        headers = [];
        var rest = _run.Span;
        if (!TryShape(ref rest, out var names, out int[][] links, out why)) return false;
        if (rest.Length != links.Length * ContentHash.SizeBytes)
        {
            why = Broken;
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

    private static bool TryShape(ref ReadOnlySpan<byte> rest, out Names names, out int[][] links, out Reject why)
    {
        names = default;
        links = [];
        why = Broken;
        if (!Varint.TryTake(ref rest, out int outside) || outside > rest.Length / ContentHash.SizeBytes) return false;
        var hashes = new List<ContentHash>(outside);
        for (int i = outside - 1; i >= 0; i--) hashes.Add(ContentHash.FromDigest(rest.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes)));
        rest = rest[(outside * ContentHash.SizeBytes)..];
        if (!Varint.TryTake(ref rest, out int count)) return false;
        if (count > CountMax) return Reject.Refuse(RejectCode.OverLimit, $"{count} entries in a message, at most {CountMax} allowed", out why);
        if (!TryLinks(ref rest, outside, count, out links)) return false;
        hashes.EnsureCapacity(outside + count);
        names = new(hashes, outside);
        why = default;
        return true;
    }

    // What each entry stands on: an entry of the message by its number, what is outside of it by -1, -2, ...
    private static bool TryLinks(ref ReadOnlySpan<byte> rest, int outside, int count, out int[][] links)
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
            if (!TryReferences(ref rest, at, outside, Limits.PrevEntryHashesReadMax, out links[at])) return false;
            at++;
        }
        return true;
    }

    // By how far before the number given.
    private static bool TryReferences(ref ReadOnlySpan<byte> rest, int before, int outside, int countMax, out int[] references)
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

    private static bool TryTexts(ReadOnlyMemory<byte> packed, Names names, int[][] links, List<(Entry Entry, int Bytes)> entries, out Reject why)
    {
        if (!TextUnpacker.TryOpen(packed, TextBytesMax, out var texts, out why)) return false;
        if (texts.Count != links.Length)
        {
            why = Broken;
            return false;
        }
        for (int number = 1; number <= names.Outside; number++) texts.Know(names[-number]);
        foreach (int[] link in links)
        {
            if (!texts.TryNext(out var json, out why)) return false;
            Entry entry;
            if (PieceJson.BoxOf(json) is { } box) entry = Entry.Make(AttachmentPayloads.Piece(box), names.PositionOf(link));
            else if (!LiteralReader.TryRead(json.Span, out var payload, out why)) return false;
            else entry = Entry.Make(payload, names.PositionOf(link), json.Span[0] == RespelledMark ? Spelling.Rfc8785 : Spelling.Ours);
            names.Add(entry.Hash);
            texts.Know(entry.Hash);
            entries.Add((entry, json.Length));
        }
        return true;
    }

    // Names from outside, the last first, and then those of the entries.
    private readonly struct Names(List<ContentHash> hashes, int outside)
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

    /// <summary>First byte of the three sorts.</summary>
    public const byte News = 1, Answer = 2, Headers = 3;

    /// <summary>Blank before a payload that is hashed as RFC 8785 spells it.</summary>
    public const byte RespelledMark = (byte)' ';

    /// <summary>Most entries in a message; one with more is refused.</summary>
    public const int CountMax = 4_096;

    /// <summary>Length of a request's id: what is 16 hexadecimal digits in JSON.</summary>
    public const int RequestIdBytes = 8;

    /// <summary>Most bytes that the payloads of a message may have, unpacked: the longest payload and some others.</summary>
    public const int TextBytesMax = 2 * Limits.PayloadBytesMax;

    private static readonly Reject Broken = new(RejectCode.Malformed, "a message of entries that is not well formed");
}
