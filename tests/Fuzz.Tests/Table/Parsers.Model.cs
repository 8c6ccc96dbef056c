using System.Text;
using System.Text.Json;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfModel() =>
    [
        new("json", ["LiteralReader.TryRead"], () => [.. Vectors.Texts("json").Select(Utf8), .. Vectors.Objects("action")], bytes =>
            LiteralReader.TryRead(bytes, out var literal, out var why) ? Reading.Taken(() => JsonText.Write(literal), ShapeOf(literal)) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("payload", ["LiteralReader.TryReadPayload", "Entry.TryRead"], () => [.. Vectors.Texts("json").Select(Utf8), .. Vectors.Objects("action")], bytes =>
        {
            if (!Entry.TryRead(bytes, Position.Empty, Spelling.Ours, out var entry, out var why)) return Reading.Refused(why);
            if (entry.Hash != Entry.Make(entry.Payload, Position.Empty).Hash) throw new InvalidOperationException("the received text has another hash");
            return Reading.Taken(() => JsonText.Write(entry.Payload), ShapeOf(entry.Payload));
        }) { BytesPerByte = 400 },
        new("json-input", ["LiteralReader.TryReadInput"], () => [.. Vectors.Texts("json").Select(Utf8), .. Texts("[9007199254740993,0.1,1e23]")], bytes =>
            LiteralReader.TryReadInput(bytes, out var literal, out var why) ? Reading.Taken(() => JsonText.Write(literal), ShapeOf(literal)) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("json-canonical", ["LiteralReader.TryReadCanonical"], () => [.. Vectors.Texts("json").Select(Utf8), .. Texts("[0,1,10,11,2,3,4,5,6,7,8,9]", "\"a\nb\"")], bytes =>
            LiteralReader.TryReadCanonical(bytes, out var literal, out var why) ? Reading.Taken(() => CanonicalJson.Write(literal), ShapeOf(literal)) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("hash", ["ContentHash.TryParse", "KeyId.TryParse"], () => Vectors.Texts("hash").Select(Utf8), bytes =>
        {
            string text = Encoding.Latin1.GetString(bytes);   // to replace what is no UTF-8 takes more memory than the parser may
            bool isHash = ContentHash.TryParse(bytes, out var hash), isText = ContentHash.TryParse(text, out var same), isKey = KeyId.TryParse(text, out var key);
            if (isHash != isText || isHash != isKey || hash != same || hash != key.Hash) throw new InvalidOperationException("the three differ");
            return isHash ? Reading.Taken(() => Utf8(hash.ToString())) : Reading.No;
        }),
        new("stamp", ["Stamp.Read"], () => Texts("AaMYyi0AAAECAwQF~Ann", "prefixAAAAAAAAAAECAwQF~ a\tb"), bytes =>
            Stamp.Read(Encoding.Latin1.GetString(bytes)) is { } stamp ? Reading.Taken(() => Encoding.Latin1.GetBytes(stamp.ToNonce())) : Reading.No),
        new("item-number", ["ItemNumber.TryRead", "ItemNumber.TryParse"], () => Texts("9", "1e-7", "\"-1.10\"", "\"999999999999999.999999999\""), Json(literal =>
            ItemNumber.TryRead(literal, out decimal number) ? Reading.Taken(() => JsonText.Write(ItemNumber.ToLiteral(number))) : Reading.No)) { BytesPerByte = 200 },
        new("header", ["Header.TryRead"], () => Vectors.Objects("payloadHash", "prevEntryHashes"), Json(literal =>
            Header.TryRead(literal, out var header, out var why) ? Reading.Taken(() => Bytes(header.Write), $"{header.Hash}") : Reading.Refused(why))) { BytesPerByte = 200 },
        new("position", ["Position.TryRead"], () => Texts("{}", "{\"YeG+SWyMfUqORJxjCx/8Lw4Wb3dM0b2HfWcMsDCsUbE=\":\"\"}"), Json(literal =>
            Position.TryRead(literal, 4, out var position, out var why) ? Reading.Taken(() => JsonText.Write(position.ToLiteral()), $"{position.Count}") : Reading.Refused(why))) { BytesPerByte = 200 },
        new("entry", [], () => [JsonSerializer.SerializeToUtf8Bytes(Entry.Make(Literal.Map.Of(("a", 1)), Position.Of(ContentHash.Of("b"u8))))], bytes =>
        {
            try
            {
                return JsonSerializer.Deserialize<Entry>(bytes) is { } entry ? Reading.Taken(() => JsonSerializer.SerializeToUtf8Bytes(entry), $"{entry.Hash}") : Reading.No;
            }
            catch (JsonException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }) { BytesPerByte = 400 },
        new("tags", ["TagCode.TryDecode", "TagCode.TryReadTag"], () => [TagCode.Encode([]), TagCode.Encode([new("a", "b"), new("key", ContentHash.Of("b"u8)), new("", "")])], bytes =>
            TagCode.TryDecode(bytes, new(), out var tags) ? Reading.Taken(() => TagCode.Encode(tags), $"{tags.Length}") : Reading.No),
        new("varint", ["Varint.TryRead", "Varint.TryTake"], () => [[0], [0x80, 1], [0xff, 0xff, 0xff, 0xff, 7]], bytes =>
        {
            ReadOnlySpan<byte> from = bytes;
            int at = 0;
            bool isRead = Varint.TryRead(bytes, ref at, out long value), isTaken = Varint.TryTake(ref from, out int taken);
            if (isTaken && (taken != value || taken < 0 || from.Length != bytes.Length - at)) throw new InvalidOperationException("the two differ");
            return isRead ? Reading.Taken(() => Bytes(to => to.Advance(Varint.Write(value, to.Room(8))))) : Reading.No;
        }),
        new("texts", ["TextUnpacker.TryOpen", "TextUnpacker.TryReadNext"], PackedTexts, bytes =>
        {
            if (!TextUnpacker.TryOpen(bytes, 64 << 10, out var unpacker, out var why)) return Reading.Refused(why);
            var texts = new List<ReadOnlyMemory<byte>>();
            while (texts.Count < unpacker.Count)
            {
                if (!unpacker.TryReadNext(out var text, out why)) return Reading.Refused(why);
                texts.Add(text);
                unpacker.RegisterHash(ContentHash.Of(text.Span));
            }
            return Reading.Taken(() => Pack([.. texts]), $"{texts.Count}");
        }) { BytesFree = 512 << 10 },
        new("key", ["PublicKey.TryDecode"], () => Vectors.Hex("serializedPublicKeyHex"), bytes =>
            PublicKey.TryDecode(bytes, out var key, out var why) ? Reading.Taken(() => key.Serialized.ToArray(), key.Suite) : Reading.Refused(why)) { LengthMax = 2 << 10 },   // a suite that is no UTF-8 grows to three times its length
        new("key-text", ["PublicKey.TryDecodeBase64", "ForgivingBase64.TryDecode"], () => Vectors.Texts("publicKeyB64").Select(Utf8), bytes =>
            PublicKey.TryDecodeBase64(Text(bytes), out var key, out var why) ? Reading.Taken(() => Utf8(key.ToBase64()), key.Suite) : Reading.Refused(why)) { LengthMax = 2 << 10 },   // a suite that is no UTF-8 grows to three times its length
        new("point", ["EdwardsPoint.TryDecode"], () => Vectors.Hex("publicKeyHex"), bytes =>
            EdwardsPoint.TryDecode(Padded(bytes, 32), out var point) ? Reading.Taken(null, point.IsIdentity ? "identity" : "") : Reading.No),
        new("signature", ["SignedPayload.TryReadAuthor", "SignedPayload.TryReadSignature", "BoundSignature.TryReadSignature"], () => [JsonText.Write(SignedPayload.Sign(Literal.Map.Of(("a", 1)), Alice)), .. Vectors.Objects("author", "signature")], Json(literal =>
        {
            if (literal is not Literal.Map map) return Reading.No;
            bool isSigned = SignedPayload.TryReadAuthor(map, out _), isBound = Hhs.Model.BoundSignature.TryReadSignature(map, new byte[Hhs.Model.BoundSignature.SignatureBytes]);
            if (!SignedPayload.TryVerify(map, Alice.PublicKey, out var why)) return Reading.Refused(why);
            return Reading.Taken(null, $"{isSigned} {isBound}");
        })) { BytesPerByte = 200, Pace = 10_000 },
    ];

    private static readonly SecretKey Alice = SecretKey.FromSeed(ContentHash.Of("alice"u8).ToBytes()), Bob = SecretKey.FromSeed(ContentHash.Of("bob"u8).ToBytes());

    private static byte[] Padded(byte[] bytes, int length) => [.. bytes.Take(length), .. new byte[Math.Max(0, length - bytes.Length)]];

    private static IEnumerable<byte[]> PackedTexts()
    {
        string name = ContentHash.Of("a"u8).ToString(), nonce = Convert.ToBase64String(ContentHash.Of("b"u8).ToBytes()[..18]);
        yield return Pack([]);
        yield return Pack(Utf8("{}"), Utf8("[\"\\u0001\",1]"));
        yield return Pack(Utf8($"\"{name}\""), Utf8($"[\"{name}\",\"{nonce}\"]"), new byte[] { 34, 1, 7, 34 });
        yield return Pack(Utf8(new string('x', 4000)));
    }

    private static byte[] Pack(params ReadOnlyMemory<byte>[] texts)
    {
        var packer = new TextPacker();
        foreach (var text in texts)
        {
            packer.Add(text);
            packer.RegisterHash(ContentHash.Of(text.Span));
        }
        return packer.ToArray();
    }

    // Depth and kinds, so that what nests in a new way is kept.
    private static string ShapeOf(Literal literal, int depth = 0) => depth > 6 ? "." : literal switch
    {
        Literal.Array array => $"[{string.Concat(array.Items.ToArray().Take(4).Select(item => ShapeOf(item, depth + 1)))}]",
        Literal.Map map => $"{{{string.Concat(map.Entries.ToArray().Take(4).Select(pair => ShapeOf(pair.Value, depth + 1)))}}}",
        Literal.Number => "0",
        Literal.String text => text.Value.Length == 0 ? "e" : "s",
        _ => "b",
    };
}
