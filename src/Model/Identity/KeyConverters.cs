using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Model.Identity;

namespace Hhs.Model.Json.Converters;

/// <summary>A key id as its 44 characters.</summary>
[EditorBrowsable(Never)] public sealed class KeyIdConverter : TextConverter<KeyId>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, out KeyId value, out string why)
    {
        why = "not a key id: 44 characters of padded Base64 expected";
        return KeyId.TryParse(text, out value);
    }
}

/// <summary>A public key in Base64, as payloads carry it.</summary>
[EditorBrowsable(Never)] public sealed class PublicKeyConverter : TextConverter<PublicKey>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, [NotNullWhen(true)] out PublicKey? value, out string why)
    {
        bool isKey = PublicKey.TryDecodeBase64(text, out value, out var reject);
        why = reject.Detail;
        return isKey;
    }

    /// <inheritdoc/>
    protected override string TextOf(PublicKey value) => value.ToBase64();
}

/// <summary>Guard that keeps secret keys out of all JSON.</summary>
[EditorBrowsable(Never)] public sealed class SecretKeyConverter : JsonConverter<SecretKey>
{
    /// <summary>Never reads.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override SecretKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException(Why);

    /// <summary>Never writes.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override void Write(Utf8JsonWriter writer, SecretKey value, JsonSerializerOptions options) => throw new NotSupportedException(Why);

    private const string Why = "a secret key is never written to JSON, nor read from it: leave it out, or take its PublicKey";
}
