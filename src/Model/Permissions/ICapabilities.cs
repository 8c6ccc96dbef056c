using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>The queries that the permission checks of other objects make on a capability object.</summary>
internal interface ICapabilities
{
    ObjectScope Scope { get; }

    /// <summary>Returns true if the key id belongs to a creator.</summary>
    bool IsCreator(string keyId);

    /// <summary>Finds the public key of a creator, or of an identity that any entry of the log adds. Returns false if the key is unknown.</summary>
    bool TryGetKey(string keyId, [NotNullWhen(true)] out PublicKey? key);

    /// <summary>
    /// Returns true if the identity holds the capability at the version <paramref name="at"/>.
    /// Concurrent revokes in the later version <paramref name="from"/> are taken into account.
    /// </summary>
    bool HasCapability(string keyId, string capability, DagVersion at, DagVersion from);

    /// <summary>
    /// Returns an earlier version up to which <paramref name="start"/> and <paramref name="end"/> give the same answers about who holds a
    /// capability. Answers about later entries may differ, because one of the two versions may contain a revoke that the other lacks.
    /// </summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);
}
