using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model;

/// <summary>Reasons for refusing something that a peer or a journal supplied.</summary>
[JsonConverter(typeof(NamedEnumConverter<RejectCode>))]
public enum RejectCode
{
    /// <summary>Not decodable as what it claims to be: bad JSON, bad Base64, a short field.</summary>
    Malformed,
    /// <summary>Decodable, but larger, deeper or longer than <see cref="Limits"/> allows.</summary>
    OverLimit,
    /// <summary>The bytes do not hash to the name they came under.</summary>
    HashMismatch,
    /// <summary>A signature does not verify under the key it names.</summary>
    BadSignature,
    /// <summary>A ciphertext or its tag does not open.</summary>
    BadCiphertext,
    /// <summary>Well formed, but against the rules of the object's type at its position.</summary>
    InvalidOperation,
    /// <summary>Names an algorithm, suite or type that we do not know.</summary>
    Unsupported,
    /// <summary>A message that the protocol does not allow in the present state.</summary>
    UnexpectedMessage,
    /// <summary>The other side is not the peer that was asked for.</summary>
    UnexpectedRemote,
    /// <summary>No answer came in time.</summary>
    TimedOut,
    /// <summary>The other side declined: no such topic here, no room, or not allowed.</summary>
    Declined,
    /// <summary>The store cannot take it: it is full, cannot be written, or has failed.</summary>
    NotStored,
    /// <summary>Valid by another version of the original than the one that the object follows here: no fault of its sender.</summary>
    OtherVersion,
}
