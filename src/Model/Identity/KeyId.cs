using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Identity;

/// <summary>The id of an identity: the SHA-256 hash of its serialized public key.</summary>
/// <remarks>It is formatted and sorted like a <see cref="ContentHash"/>. Source: docs/protocol/identities.md#public-keys.</remarks>
/// <param name="Hash">The hash of the serialized public key.</param>
[JsonConverter(typeof(KeyIdConverter))]
public readonly record struct KeyId(ContentHash Hash) : IComparable<KeyId>
{
    /// <summary>Parses untrusted text. Returns false unless the text is the canonical Base64 of 32 bytes. Never throws.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out KeyId id)
    {
        bool ok = ContentHash.TryParse(text, out var hash);
        id = new(hash);
        return ok;
    }

    /// <summary>Parses trusted text.</summary>
    /// <exception cref="FormatException">The text is not the canonical Base64 of 32 bytes.</exception>
    public static KeyId Parse(ReadOnlySpan<char> text) => new(ContentHash.Parse(text));

    /// <summary>The first eight characters of the Base64 text, for log messages.</summary>
    public string Short => Hash.Short;

    /// <summary>Compares the ids by the ordinal order of their Base64 texts.</summary>
    public int CompareTo(KeyId other) => Hash.CompareTo(other.Hash);

    /// <summary>Compares the ids by the ordinal order of their Base64 texts.</summary>
    public static bool operator <(KeyId left, KeyId right) => left.CompareTo(right) < 0;

    /// <summary>Compares the ids by the ordinal order of their Base64 texts.</summary>
    public static bool operator >(KeyId left, KeyId right) => left.CompareTo(right) > 0;

    /// <summary>Compares the ids by the ordinal order of their Base64 texts.</summary>
    public static bool operator <=(KeyId left, KeyId right) => left.CompareTo(right) <= 0;

    /// <summary>Compares the ids by the ordinal order of their Base64 texts.</summary>
    public static bool operator >=(KeyId left, KeyId right) => left.CompareTo(right) >= 0;

    /// <summary>Returns the id as 44 characters of Base64.</summary>
    public override string ToString() => Hash.ToString();
}
