using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>The queries that the permission checks of other objects make on a capability object.</summary>
internal interface ICapabilities
{
    ObjectScope Scope { get; }

    /// <summary>Returns true if the key id belongs to a creator.</summary>
    bool IsCreator(string keyId);

    /// <summary>Finds the public key of a creator, or of an identity that any entry of the log adds. Returns false if the key is unknown.</summary>
    bool TryGetKey(string keyId, [NotNullWhen(true)] out PublicKey? key);

    /// <summary>Returns true if the identity holds the capability at a version, as judged from a later version.</summary>
    bool HasCapability(string keyId, string capability, DagVersion at, DagVersion from);

    /// <summary>Returns a version at and below which all holders are the same, as judged from either of two versions.</summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);
}
