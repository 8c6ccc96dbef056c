using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>A capability object, as the authorities of other objects ask it.</summary>
internal interface ICapabilities
{
    ObjectScope Scope { get; }

    /// <summary>Whether a key id is a creator's.</summary>
    bool IsCreator(string keyId);

    /// <summary>The key of a creator, or of an identity that any entry of the log adds.</summary>
    bool TryGetKey(string keyId, [NotNullWhen(true)] out PublicKey? key);

    /// <summary>Whether an identity holds a capability at a version, as judged from a later one.</summary>
    bool HasCapability(string keyId, string capability, DagVersion at, DagVersion from);

    /// <summary>A version at and below which who holds what is the same, as judged from either of two versions.</summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);
}
