using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Identity;

/// <summary>A public key, together with the name of its signature algorithm (suite).</summary>
/// <remarks>
/// The serialized form is <c>u32 big-endian length || suite name in UTF-8 || raw key</c>. Neither the name nor the key is validated, because the
/// TypeScript version accepts any. An unusable key fails only when a signature is verified. Source: docs/protocol/identities.md#public-keys.
/// </remarks>
[JsonConverter(typeof(PublicKeyConverter)), Serializable]
public sealed class PublicKey : IEquatable<PublicKey>, ISerializable
{
    private readonly byte[] _serialized;

    /// <summary>Creates a public key from a copy of the bytes.</summary>
    public PublicKey(string suite, ReadOnlySpan<byte> key)
    {
        Suite = suite;
        _serialized = Serialize(suite, key);
        Key = _serialized.AsMemory(_serialized.Length - key.Length);
        KeyId = new(ContentHash.Of(_serialized));
    }

    private PublicKey(SerializationInfo info, StreamingContext context) : this(TextTuple.Read(info)[0]!, Convert.FromBase64String(TextTuple.Read(info)[1]!))
    {
    }

    /// <summary>The name of the signature algorithm, which may be unsupported.</summary>
    public string Suite { get; }

    /// <summary>The raw key, of any length.</summary>
    public ReadOnlyMemory<byte> Key { get; }

    /// <summary>SHA-256 of <see cref="Serialized"/>.</summary>
    public KeyId KeyId { get; }

    /// <summary>The serialized form.</summary>
    public ReadOnlyMemory<byte> Serialized => _serialized;

    /// <summary>Returns the serialized key in padded Base64, which is the form used in payloads.</summary>
    public string ToBase64() => Convert.ToBase64String(_serialized);

    /// <summary>Parses an untrusted serialized key, as leniently as the TypeScript version does. Never throws.</summary>
    /// <remarks>
    /// If the name's length exceeds the input, the rest becomes the name and the key is empty. The name is decoded with <see cref="BrowserUtf8"/>.
    /// As in the TypeScript version, the key id is computed after serializing the key again, so it can differ from the hash of the input.
    /// Errors: <see cref="RejectCode.Malformed"/> for fewer than four bytes, <see cref="RejectCode.OverLimit"/>.
    /// </remarks>
    public static bool TryDecode(ReadOnlySpan<byte> serialized, [NotNullWhen(true)] out PublicKey? key, out Reject why)
    {
        key = null;
        why = default;
        if (serialized.Length > Limits.PublicKeyBytesMax)
            return Reject.Refuse(RejectCode.OverLimit, $"public key of {serialized.Length} bytes, at most {Limits.PublicKeyBytesMax} allowed", out why);
        if (serialized.Length < 4) return Reject.Refuse(RejectCode.Malformed, "a serialized public key starts with the length of its suite name", out why);
        uint nameLength = BinaryPrimitives.ReadUInt32BigEndian(serialized);
        var rest = serialized[4..];
        int length = (int)Math.Min(nameLength, (uint)rest.Length);
        key = new(BrowserUtf8.Decode(rest[..length]), rest[length..]);
        return true;
    }

    /// <summary>Parses the Base64 form used in payloads, as leniently as the TypeScript version does. Never throws.</summary>
    /// <remarks>Errors: those of <see cref="TryDecode"/>, and <see cref="RejectCode.Malformed"/> for bad Base64.</remarks>
    public static bool TryDecodeBase64(ReadOnlySpan<char> text, [NotNullWhen(true)] out PublicKey? key, out Reject why)
    {
        if (ForgivingBase64.TryDecode(text, Limits.PublicKeyBytesMax, out var bytes)) return TryDecode(bytes, out key, out why);
        key = null;
        return Reject.Refuse(RejectCode.Malformed, "public key is not Base64, or too long", out why);
    }

    /// <summary>Returns true if the signature over the message is valid for this key.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Unsupported"/> for an unknown algorithm, <see cref="RejectCode.BadSignature"/>.</remarks>
    public bool TryVerify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature, out Reject why) =>
        TryVerify(message, signature, refusesWeak: false, out why);

    /// <summary>Verifies a signature. If <paramref name="refusesWeak"/> is true, a <see cref="WeakSignature"/> is refused too.</summary>
    internal bool TryVerify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature, bool refusesWeak, out Reject why)
    {
        why = default;
        if (SignatureSuites.Find(Suite) is not { } suite) return Reject.Refuse(RejectCode.Unsupported, "signature suite is not known here", out why);
        if (refusesWeak && WeakSignature.IsWeak(Key.Span, signature))
            return Reject.Refuse(RejectCode.BadSignature, "signature with a key or point that the rules do not allow", out why);
        if (suite.Verify(Key.Span, message, signature)) return true;
        return Reject.Refuse(RejectCode.BadSignature, $"signature does not verify under {KeyId.Short}", out why);
    }

    /// <inheritdoc/>
    public bool Equals(PublicKey? other) => other is not null && other._serialized.AsSpan().SequenceEqual(_serialized);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PublicKey);

    /// <inheritdoc/>
    public override int GetHashCode() => KeyId.GetHashCode();

    /// <summary>Returns the key id as text.</summary>
    public override string ToString() => KeyId.ToString();

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => TextTuple.Write(info, Suite, Convert.ToBase64String(Key.Span));

    private static byte[] Serialize(string suite, ReadOnlySpan<byte> key)
    {
        int length = Encoding.UTF8.GetByteCount(suite);
        var serialized = new byte[4 + length + key.Length];
        BinaryPrimitives.WriteUInt32BigEndian(serialized, (uint)length);
        Encoding.UTF8.GetBytes(suite, serialized.AsSpan(4));
        key.CopyTo(serialized.AsSpan(4 + length));
        return serialized;
    }
}
