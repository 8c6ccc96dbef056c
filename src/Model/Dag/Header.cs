using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Dag;

/// <summary>The header of an entry: the payload's hash and the predecessors' hashes. The header's own hash identifies the entry.</summary>
/// <remarks>In JSON it has exactly two fields, <c>payloadHash</c> and <c>prevEntryHashes</c>. Source: docs/protocol/entries.md#headers.</remarks>
[JsonConverter(typeof(HeaderConverter))]
public sealed class Header
{
    /// <summary>Creates a header and computes its hash.</summary>
    public Header(ContentHash payloadHash, Position prevEntryHashes)
    {
        PayloadHash = payloadHash;
        PrevEntryHashes = prevEntryHashes;
        Hash = HashOf(payloadHash, prevEntryHashes);
    }

    /// <summary>Creates a header from a hash that is already known. The hash is not verified.</summary>
    internal Header(ContentHash payloadHash, Position prevEntryHashes, ContentHash hash) =>
        (PayloadHash, PrevEntryHashes, Hash) = (payloadHash, prevEntryHashes, hash);

    /// <summary>
    /// Recomputes an entry's payload hash, for stores that keep only the entry's own hash.
    /// Of the two supported forms of canonical JSON, it uses the one that reproduces the entry's hash.
    /// </summary>
    internal static ContentHash PayloadHashOf(Literal payload, Position prevEntryHashes, ContentHash hash)
    {
        var payloadHash = CanonicalJson.Hash(payload);
        bool isRfc8785 = SpellingDifferences.Of(payload) != TextDifference.None && HashOf(payloadHash, prevEntryHashes) != hash;
        return isRfc8785 ? CanonicalJson.Hash(payload, Spelling.Rfc8785) : payloadHash;
    }

    /// <summary>The hash of the payload's canonical JSON.</summary>
    public ContentHash PayloadHash { get; }

    /// <summary>The hashes of the entry's direct predecessors. Empty for the first entry of a log.</summary>
    public Position PrevEntryHashes { get; }

    /// <summary>The entry's id: the SHA-256 hash of the header's canonical JSON.</summary>
    public ContentHash Hash { get; }

    /// <summary>Parses a header that a peer sent. Returns false and the reason if the header is invalid.</summary>
    /// <remarks>
    /// A header with extra fields is refused.
    /// The protocol's TypeScript implementation cannot keep such a header either: it hashes the extra fields but later drops them, which changes the
    /// header's hash. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.
    /// </remarks>
    public static bool TryRead(Literal? literal, [NotNullWhen(true)] out Header? header, out Reject why)
    {
        header = null;
        if (literal is not Literal.Map { Count: 2 } map
            || map.Text("payloadHash") is not { } payload || !ContentHash.TryParse(payload, out var payloadHash)
            || !map.TryGet("prevEntryHashes", out var prev))
        {
            return Reject.Refuse(RejectCode.Malformed, "a header has the two fields payloadHash and prevEntryHashes", out why);
        }
        if (!Position.TryRead(prev, Limits.PrevEntryHashesReadMax, out var prevEntryHashes, out why)) return false;
        header = new(payloadHash, prevEntryHashes);
        return true;
    }

    /// <summary>Appends the header's canonical JSON to the buffer.</summary>
    public void Write(JsonBuffer to)
    {
        var text = to.Room(LengthOf(PrevEntryHashes));
        to.Advance(Format(PayloadHash, PrevEntryHashes, text));
    }

    private static ContentHash HashOf(ContentHash payloadHash, Position prev)
    {
        int length = LengthOf(prev);
        byte[]? rented = length > 1024 ? ArrayPool<byte>.Shared.Rent(length) : null;
        Span<byte> text = rented ?? stackalloc byte[1024];
        Format(payloadHash, prev, text);
        var hash = ContentHash.Of(text[..length]);
        if (rented is not null) ArrayPool<byte>.Shared.Return(rented);
        return hash;
    }

    private static int LengthOf(Position prev) =>
        Opening.Length + ContentHash.TextLength + Middle.Length + Closing.Length
        + (prev.Count * (ContentHash.TextLength + HashSuffix.Length + 1)) + Math.Max(0, prev.Count - 1);

    // Writes a header's canonical JSON and returns its length.
    // No general JSON writer is needed, because hashes need no escaping and the predecessors are already sorted.
    private static int Format(ContentHash payloadHash, Position prev, Span<byte> text)
    {
        int at = 0;
        Put(Opening, text, ref at);
        payloadHash.FormatTo(text[at..]);
        at += ContentHash.TextLength;
        Put(Middle, text, ref at);
        for (int i = 0; i < prev.Count; i++)
        {
            if (i > 0) text[at++] = (byte)',';
            text[at++] = (byte)'"';
            prev[i].FormatTo(text[at..]);
            at += ContentHash.TextLength;
            Put(HashSuffix, text, ref at);
        }
        Put(Closing, text, ref at);
        return at;
    }

    private static void Put(ReadOnlySpan<byte> part, Span<byte> text, ref int at)
    {
        part.CopyTo(text[at..]);
        at += part.Length;
    }

    private static ReadOnlySpan<byte> Opening => "{\"payloadHash\":\""u8;
    private static ReadOnlySpan<byte> Middle => "\",\"prevEntryHashes\":{"u8;
    private static ReadOnlySpan<byte> HashSuffix => "\":\"\""u8;
    private static ReadOnlySpan<byte> Closing => "}}"u8;
}
