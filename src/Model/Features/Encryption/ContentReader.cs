using System.Text.Unicode;

namespace Hhs.Model;

/// <summary>Decrypts single entries of an encrypted object. It supplies the payloads of the decrypted log, which are not kept in memory.</summary>
/// <remarks>A usual entry is read straight from its stored text. Any other entry is parsed, and only that path can find a ciphertext invalid.</remarks>
internal sealed class ContentReader(PrivateObject obj, Keyring keys) : IScannablePayloadSource
{
    private (byte[] Epoch, EpochCipher? Cipher) _last = ([], null);   // Consecutive entries mostly have the same epoch.

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) =>
        obj.Scope.Log.TryIndex(entry, out int number) ? OperationOf(number, OpenUsual(obj.Scope.TextOf(number))) : Literal.Map.Empty;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> TextOf(ContentHash entry) => TextOf(entry, isScan: false);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> ScanTextOf(ContentHash entry, int number) => TextOf(entry, isScan: true);

    /// <summary>Decrypts the content of an entry of the encrypted log. If this device lacks the key, it returns the id of that epoch instead.</summary>
    public DecryptResult Decrypt(int entry, out Literal.Map? content, out ContentHash? missingEpoch) =>
        ContentOf(entry, OpenUsual(obj.Scope.ScanTextOf(entry)), out content, out missingEpoch);

    private ReadOnlyMemory<byte> TextOf(ContentHash entry, bool isScan)
    {
        if (!obj.Scope.Log.TryIndex(entry, out int number)) return JsonText.Write(Literal.Map.Empty);
        byte[]? plain = OpenUsual(isScan ? obj.Scope.ScanTextOf(number) : obj.Scope.TextOf(number));
        var text = plain is null ? default : ContentCipher.TextIn(plain);
        return HasOnlyCanonicalOperation(text.Span) ? text[OperationStart..^1] : JsonText.Write(OperationOf(number, plain));
    }

    // Readers of an operation's text rely on sorted, distinct fields without white space. A writer can encrypt any JSON.
    private static bool HasOnlyCanonicalOperation(ReadOnlySpan<byte> text) =>
        text.StartsWith("""{"do":{"""u8) && text[^1] == '}' && Utf8.IsValid(text)
        && CanonicalScanner.FindEnd(text, OperationStart, Limits.JsonDepthMax - 1) == text.Length - 1;

    private Literal.Map OperationOf(int entry, byte[]? plain)
    {
        ContentOf(entry, plain, out var content, out _);
        return content?["do"] as Literal.Map ?? Literal.Map.Empty;
    }

    // Returns the padded plaintext, or null if the entry has to be parsed.
    private byte[]? OpenUsual(ReadOnlyMemory<byte> stored)
    {
        var envelope = new ContentEnvelope(stored.Span);
        if (!envelope.IsUsual || CipherOf(envelope.Epoch)?.Open(envelope) is not { } plain) return null;
        obj.Decryptions++;
        return plain;
    }

    private EpochCipher? CipherOf(ReadOnlySpan<byte> epoch)
    {
        if (epoch.SequenceEqual(_last.Epoch)) return _last.Cipher;
        if (!ContentHash.TryParse(epoch, out var name) || keys.SeedOf(name) is not { } seed) return null;
        _last = (epoch.ToArray(), new(seed, obj.Id));
        return _last.Cipher;
    }

    private DecryptResult ContentOf(int entry, byte[]? plain, out Literal.Map? content, out ContentHash? missingEpoch)
    {
        (content, missingEpoch) = (null, null);
        if (plain is not null) return ContentCipher.ContentIn(plain, out content);
        var payload = obj.Scope.PayloadOf(entry);
        if (payload["content"] is not Literal.Map encrypted) return DecryptResult.Invalid;
        var epoch = ContentHash.Parse(encrypted.Text("epoch"));
        if (keys.SeedOf(epoch) is not { } seed)
        {
            missingEpoch = epoch;
            return DecryptResult.NotYetReadable;
        }
        obj.Decryptions++;
        var (author, salt) = (payload.Text(SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")));
        return ContentCipher.Decrypt(encrypted.Text("text")!, seed, entry == 0 ? default : obj.Id, author, salt, out content);
    }

    private const int OperationStart = 6;   // The length of {"do":
}
