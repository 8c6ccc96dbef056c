namespace Hhs.Model.Types.Capabilities;

/// <summary>The tag keys by which a capability object's entries are indexed.</summary>
/// <remarks>
/// The first four are those of the TypeScript version. The others are added so that views need not read payloads.
/// Each replica derives the tags itself. Source: docs/protocol/entries.md#covers.
/// </remarks>
internal static class CapabilityTags
{
    /// <summary>The key of the tag that holds the key id of an added identity.</summary>
    public const string Ids = "ids";

    /// <summary>The key of the tag that names a created or deleted capability.</summary>
    public const string Caps = "caps";

    /// <summary>The key of the tag that holds <c>capability:grantee</c> of a grant or revoke.</summary>
    public const string Grants = "grants";

    /// <summary>The key of the tag that marks revokes and deletions, which win over concurrent operations.</summary>
    public const string Barrier = "barrier";

    /// <summary>The key of the tag that holds the serialized public key of an added identity.</summary>
    public const string PublicKey = "public-key";

    /// <summary>The key of the tag that names the author of a grant or revoke.</summary>
    public const string Author = "by";

    /// <summary>
    /// The key of the tag that names the capability of a grant or revoke. <see cref="Grants"/> is ambiguous, because a name may contain a colon.
    /// </summary>
    public const string GrantedCap = "granted-cap";

    /// <summary>The key of the tag that holds an origin named by a grant or revoke.</summary>
    public const string Origin = "origin";

    /// <summary>The key of the tag that names a created capability.</summary>
    public const string Creates = "creates";

    /// <summary>The key of the tag that names a manager of the created capability.</summary>
    public const string Manager = "manager";

    /// <summary>The key of the tag that holds <c>origin:capability</c> of a delete-cap. Only the native type has it.</summary>
    public const string Deletes = "deletes";
}
