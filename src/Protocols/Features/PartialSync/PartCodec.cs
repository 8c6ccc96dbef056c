using System.Buffers.Binary;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;

namespace Hhs.Protocols;

/// <summary>The binary format of a <see cref="PartMessage"/>.</summary>
/// <remarks>
/// Format: <c>0x04 || kind || fields</c>. Numbers are varints. Byte strings and texts are length-prefixed. Source: docs/protocol/part-messages.md.
/// </remarks>
internal static class PartCodec
{
    public static bool IsForPart(byte kind) => kind is Answer or Claim or Covered or Decline;

    public static void Write(PartMessage message, JsonBuffer to)
    {
        to.Add(FirstByte);
        switch (message)
        {
            case PartMessage.Answer(var number, var proofs):
                WriteHeader(Answer, number, to);
                Varint.Write(proofs.Length, to);
                to.Add(Deflate.Compress(proofs.Span));
                break;
            case PartMessage.Ask(var number, var state, var collection, var range):
                WriteHeader(Ask, number, to);
                to.AddHash(state);
                to.AddLengthPrefixed(Encoding.UTF8.GetBytes(collection));
                range.WriteTo(to);
                break;
            case PartMessage.AskChanges(var number, var state, var collection, var range, var since):
                WriteHeader(AskChanges, number, to);
                to.AddHash(state);
                to.AddLengthPrefixed(Encoding.UTF8.GetBytes(collection));
                range.WriteTo(to);
                WriteHashes(since, to);
                break;
            case PartMessage.Claim(var claim):
                to.Add(Claim);
                CanonicalJson.Write(claim.ToLiteral(), to);
                break;
            case PartMessage.Covered(var number, var entries):
                WriteHeader(Covered, number, to);
                BinaryPrimitives.WriteUInt64LittleEndian(to.Room(sizeof(ulong)), entries);
                to.Advance(sizeof(ulong));
                break;
            case PartMessage.Covers(var number, var state, var entries):
                WriteHeader(Covers, number, to);
                to.AddHash(state);
                WriteHashes(entries, to);
                break;
            case PartMessage.Decline(var number, var why):
                WriteHeader(Decline, number, to);
                to.Add((byte)why);
                break;
            case PartMessage.Follow: to.Add(Follow); break;
            case PartMessage.Stands(var tips):
                to.Add(Stands);
                WriteHashes(tips, to);
                break;
            default: throw new UnreachableException(message.GetType().Name);
        }
    }

    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PartMessage? message, out Reject why)
    {
        message = null;
        why = Malformed;
        if (bytes.Length < 2 || bytes.Span[0] != FirstByte) return false;
        byte kind = bytes.Span[1];
        if (kind == Claim) return TryReadClaim(bytes[2..], out message, out why);
        var rest = bytes.Span[2..];
        int number = 0;
        if (kind is not (Follow or Stands) && !Varint.TryTake(ref rest, out number)) return false;
        if (kind == Answer) return TryReadAnswer(number, bytes[^rest.Length..], out message, out why);
        message = kind switch
        {
            Ask => ReadAsk(number, ref rest),
            AskChanges => ReadAskChanges(number, ref rest),
            Covered => ReadCovered(number, ref rest),
            Covers => ReadCovers(number, ref rest),
            Decline => ReadDecline(number, ref rest),
            Follow => new PartMessage.Follow(),
            Stands => TryReadHashes(ref rest, PartMessage.TipsMax, out var tips) ? new PartMessage.Stands(Position.Of(tips)) : null,
            _ => null,
        };
        if (rest.Length > 0) message = null;   // Trailing bytes make the message invalid.
        if (message is null) return false;
        why = default;
        return true;
    }

    private static bool TryReadClaim(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out PartMessage? message, out Reject why)
    {
        message = null;
        if (!LiteralReader.TryRead(json.Span, out var literal, out why) || !SignedSnapshot.TryRead(literal, out var claim, out why)) return false;
        message = new PartMessage.Claim(claim);
        return true;
    }

    private static bool TryReadAnswer(int number, ReadOnlyMemory<byte> rest, [NotNullWhen(true)] out PartMessage? message, out Reject why)
    {
        message = null;
        why = Malformed;
        var span = rest.Span;
        if (!Varint.TryTake(ref span, out int length)) return false;
        if (length > PartMessage.ProofBytesMax)
            return Reject.Refuse(RejectCode.OverLimit, $"proofs of {length} bytes, at most {PartMessage.ProofBytesMax} allowed", out why);
        if (!Deflate.TryDecompress(rest[^span.Length..], length, out byte[] proofs)) return false;
        (message, why) = (new PartMessage.Answer(number, proofs), default);
        return true;
    }

    private static PartMessage.AskChanges? ReadAskChanges(int number, ref ReadOnlySpan<byte> rest)
    {
        if (ReadAsk(number, ref rest) is not var (_, root, collection, range)) return null;
        if (!TryReadHashes(ref rest, Limits.PrevEntryHashesReadMax, out var since)) return null;
        return new(number, root, collection, range, Position.Of(since));
    }

    private static PartMessage.Covers? ReadCovers(int number, ref ReadOnlySpan<byte> rest)
    {
        if (!TryReadHash(ref rest, out var state) || !TryReadHashes(ref rest, PartMessage.EntriesMax, out var entries)) return null;
        return entries.Length > 0 ? new(number, state, entries) : null;
    }

    private static PartMessage.Ask? ReadAsk(int number, ref ReadOnlySpan<byte> rest)
    {
        if (!TryReadHash(ref rest, out var state) || !TryReadBytes(ref rest, PartMessage.NameBytesMax, out byte[] name)) return null;
        if (!Utf8.IsValid(name)) return null;
        ReadOnlyMemory<byte> ranges = rest.ToArray();   // Copy the bytes, because the range outlives the message's buffer.
        if (!StateRange.TryTake(ref ranges, out var range) || range is StateRange.Keys(var from, var upTo) && from.Span.SequenceCompareTo(upTo.Span) > 0)
            return null;
        rest = rest[^ranges.Length..];
        return new(number, state, Encoding.UTF8.GetString(name), range);
    }

    private static PartMessage.Covered? ReadCovered(int number, ref ReadOnlySpan<byte> rest)
    {
        if (rest.Length < sizeof(ulong)) return null;
        ulong entries = BinaryPrimitives.ReadUInt64LittleEndian(rest);
        rest = rest[sizeof(ulong)..];
        return new(number, entries);
    }

    private static PartMessage.Decline? ReadDecline(int number, ref ReadOnlySpan<byte> rest)
    {
        if (rest.Length == 0) return null;
        var why = (DeclineReason)rest[0];   // An unknown reason code is accepted, because the request is declined either way.
        rest = rest[1..];
        return new(number, why);
    }

    private static void WriteHeader(byte kind, int number, JsonBuffer to)
    {
        to.Add(kind);
        Varint.Write(number, to);
    }

    private static void WriteHashes(IReadOnlyList<ContentHash> hashes, JsonBuffer to)
    {
        Varint.Write(hashes.Count, to);
        foreach (var hash in hashes) to.AddHash(hash);
    }

    private static bool TryReadBytes(ref ReadOnlySpan<byte> rest, int lengthMax, out byte[] bytes)
    {
        bytes = [];
        if (!Varint.TryTake(ref rest, out int length) || length > Math.Min(lengthMax, rest.Length)) return false;
        bytes = rest[..length].ToArray();
        rest = rest[length..];
        return true;
    }

    private static bool TryReadHash(ref ReadOnlySpan<byte> rest, out ContentHash hash)
    {
        hash = default;
        if (rest.Length < ContentHash.SizeBytes) return false;
        hash = ContentHash.FromDigest(rest[..ContentHash.SizeBytes]);
        rest = rest[ContentHash.SizeBytes..];
        return true;
    }

    private static bool TryReadHashes(ref ReadOnlySpan<byte> rest, int countMax, out ContentHash[] hashes)
    {
        hashes = [];
        if (!Varint.TryTake(ref rest, out int count) || count > Math.Min(countMax, rest.Length / ContentHash.SizeBytes)) return false;
        hashes = new ContentHash[count];
        for (int i = 0; i < count; i++) TryReadHash(ref rest, out hashes[i]);
        return true;
    }

    /// <summary>
    /// The first byte of every partial sync message. An object's other sync messages start with a brace (JSON), or with a byte from 1 to 3 (binary entries).
    /// </summary>
    public const byte FirstByte = 4;

    private const byte Follow = 1, Claim = 2, Ask = 3, Answer = 4, Decline = 5, Covers = 6, Covered = 7, Stands = 8, AskChanges = 9;

    private static readonly Reject Malformed = new(RejectCode.Malformed, "a malformed partial sync message");
}
