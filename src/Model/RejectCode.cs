using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model;

/// <summary>The reasons for refusing data that came from a peer or a store.</summary>
[JsonConverter(typeof(NamedEnumConverter<RejectCode>))]
public enum RejectCode
{
    /// <summary>The data cannot be decoded, for example because of invalid JSON, invalid Base64 or a truncated field.</summary>
    Malformed,
    /// <summary>The data is larger, deeper or longer than <see cref="Limits"/> allows.</summary>
    OverLimit,
    /// <summary>The data does not match the hash that identifies it.</summary>
    HashMismatch,
    /// <summary>A signature does not match the key of its stated author.</summary>
    BadSignature,
    /// <summary>A ciphertext cannot be decrypted, or its authentication tag is wrong.</summary>
    BadCiphertext,
    /// <summary>The operation is well formed, but the object's type does not allow it at that point in the history.</summary>
    InvalidOperation,
    /// <summary>The data names an unknown algorithm, signature suite or type.</summary>
    Unsupported,
    /// <summary>The protocol does not allow this message in the current state.</summary>
    UnexpectedMessage,
    /// <summary>The remote peer does not have the expected identity.</summary>
    UnexpectedRemote,
    /// <summary>No response arrived in time.</summary>
    TimedOut,
    /// <summary>The remote peer declined, because it lacks the object, has no capacity, or does not allow the request.</summary>
    Declined,
    /// <summary>The data could not be stored, because the store is full, is read-only, or has failed.</summary>
    NotStored,
    /// <summary>
    /// The peer runs a release of this library with another protocol, so the older side needs an update.
    /// Or an entry and the local object follow the rules of different releases of the TypeScript implementation. The peer is not at fault.
    /// </summary>
    OtherVersion,
}
