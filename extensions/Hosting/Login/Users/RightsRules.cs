using Hhs.Actors.Collections;

namespace Hhs.Hosting;

/// <summary>The result for a signing key when one device of its user loses the right to write.</summary>
internal enum KeyFate
{
    /// <summary>The key keeps its permission.</summary>
    Kept,

    /// <summary>The key loses its permission. Its device repeats the unsaved writes with a new key.</summary>
    Replaced,

    /// <summary>The key loses its permission, and its unsaved writes are rejected.</summary>
    Revoked,
}

/// <summary>The pure rules that <see cref="UserRights"/> carries out. Source: docs/protocol/login.md#retired-keys.</summary>
internal static class RightsRules
{
    /// <summary>Returns true if a login began before the user's revocation. A login without a time could be older, so it counts too.</summary>
    public static bool IsLoginRevoked(DateTimeOffset? issued, DateTimeOffset? revokedAt) => revokedAt is not null && (issued is null || issued < revokedAt);

    /// <summary>Returns true if a key's grant can stay with its device until the first write.</summary>
    /// <remarks>A later key gets its grant through the log, because that shows its device that the earlier key's revocation has arrived too.</remarks>
    public static bool TakesDeferredGrant(LoginDevice device, KeyId writer) => writer == device.Key;

    /// <summary>Returns true if the server has not acted on a device's lower access yet.</summary>
    /// <param name="access">The device's access: read-only or none.</param>
    /// <param name="recorded">The device's right on record, or null.</param>
    public static bool IsNewlyLowered(Access access, DeviceRight? recorded) => access == Access.None ? recorded is not null : recorded is not { Writer: null };

    /// <summary>Decides about the keys of one of a user's devices, when a device of that user has less than write access.</summary>
    /// <remarks>
    /// The lowered device could still send entries that the keys of the user's other devices have signed. So those keys are retired too.
    /// A login that is newer than the lowered one shows the user's present rights, and keeps its key.
    /// The others are retired only once. Otherwise each request of a viewer's login would retire their new keys again.
    /// </remarks>
    /// <param name="mayWrite">True if the app still lets the keys' device write. It is false for the lowered device itself.</param>
    /// <param name="isNewlyLowered">See <see cref="IsNewlyLowered"/>.</param>
    /// <param name="issued">The time of the login of the keys' device.</param>
    /// <param name="loweredIssued">The time of the lowered device's login.</param>
    public static KeyFate FateOf(bool mayWrite, bool isNewlyLowered, DateTimeOffset? issued, DateTimeOffset? loweredIssued)
    {
        if (!mayWrite) return KeyFate.Revoked;
        if (!isNewlyLowered) return KeyFate.Kept;
        return issued > loweredIssued ? KeyFate.Kept : KeyFate.Replaced;
    }

    /// <summary>Returns the devices that must make room for one more: the least recently used ones. Returns null if too many are connected.</summary>
    public static IReadOnlyList<LoginDevice>? ChooseEvicted(IReadOnlyList<LoginDevice> others, IReadOnlyCollection<KeyId> connected, int devicesMax)
    {
        int excess = others.Count + 1 - devicesMax;
        var evicted = others.Where(other => !connected.Contains(other.Key)).OrderBy(other => other.Used).Take(excess).ToList();
        return evicted.Count < excess ? null : evicted;
    }
}
