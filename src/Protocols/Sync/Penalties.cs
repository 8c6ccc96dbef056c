using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Penalty points for each kind of misbehaviour. A peer that reaches <see cref="SyncSettings.ChargeMax"/> is ignored.</summary>
internal static class Penalties
{
    /// <summary>The data does not match its hash, which never happens by accident.</summary>
    public const int HashMismatch = 50;

    /// <summary>
    /// An entry failed the validation rules of the object's type.
    /// This costs no points, because the peer that forwarded the entry may be unable to validate it.
    /// </summary>
    public const int InvalidEntry = 0;

    /// <summary>
    /// A payload was hashed with the canonical JSON form of another release of the TypeScript implementation.
    /// This costs no points, because the sender has forged nothing.
    /// </summary>
    public const int OtherVersion = 0;

    /// <summary>A message cannot be parsed.</summary>
    public const int Malformed = 10;

    /// <summary>The peer exceeded a limit.</summary>
    public const int OverLimit = 25;

    /// <summary>A request timed out. The penalty is small, because the network may be the cause.</summary>
    public const int Timeout = 2;

    /// <summary>A response does not match the request.</summary>
    public const int Unexpected = 10;

    /// <summary>The peer is repeatedly late, and delivers almost nothing.</summary>
    public const int RepeatedlySlow = 100;

    /// <summary>The peer announced entries that it could not deliver.</summary>
    public const int FalseAnnouncement = 10;

    /// <summary>
    /// The peer could not deliver entries, but has announced other heads meanwhile.
    /// An honest peer does that when it finds damage in its store, so the penalty is as small as that for a timeout.
    /// </summary>
    public const int WithdrawnAnnouncement = Timeout;
}
