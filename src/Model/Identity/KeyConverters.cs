using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Converts a <see cref="KeyId"/> to and from a JSON string of 44 Base64 characters.</summary>
public sealed class KeyIdConverter : TextConverter<KeyId>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, out KeyId value, out string why)
    {
        why = "not a key id: 44 characters of padded Base64 expected";
        return KeyId.TryParse(text, out value);
    }
}

/// <summary>Converts a <see cref="PublicKey"/> to and from the Base64 string that payloads use.</summary>
public sealed class PublicKeyConverter : TextConverter<PublicKey>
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

/// <summary>Prevents a <see cref="SecretKey"/> from being serialized to JSON by accident.</summary>
public sealed class SecretKeyConverter : JsonConverter<SecretKey>
{
    /// <summary>Always throws, because a secret key must not be read from JSON.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override SecretKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException(ErrorMessage);

    /// <summary>Always throws, because a secret key must not be written to JSON.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override void Write(Utf8JsonWriter writer, SecretKey value, JsonSerializerOptions options) => throw new NotSupportedException(ErrorMessage);

    private const string ErrorMessage = "a secret key is never written to JSON, nor read from it: leave it out, or take its PublicKey";
}
