namespace Hhs.Model;

/// <summary>The keys of the tags by which a capability object's entries are indexed.</summary>
/// <remarks>
/// The first four keys also exist in the TypeScript implementation. The others let queries work without reading payloads.
/// Extra tags do not affect compatibility, because each replica computes the tags itself. Source: docs/protocol/entries.md#covers.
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
    /// The key of the index tag that names the capability of a grant or revoke.
    /// The name cannot be parsed reliably from the <see cref="Grants"/> tag (<c>capability:grantee</c>), because it may itself contain a colon.
    /// </summary>
    public const string GrantedCap = "granted-cap";

    /// <summary>
    /// The key of the index tag that holds an origin listed in a grant or revoke. An origin is the hash of an entry that created the capability.
    /// </summary>
    public const string Origin = "origin";

    /// <summary>The key of the tag that names a created capability.</summary>
    public const string Creates = "creates";

    /// <summary>
    /// The key of the index tag on an entry that creates a capability. Its value is a capability whose holders may grant and revoke the new one.
    /// </summary>
    public const string Manager = "manager";

    /// <summary>
    /// The key of the index tag on a capability's deletion.
    /// Its value is <c>origin:capability</c>, where the origin is the hash of an entry that created the capability.
    /// The TypeScript-compatible type has no such tag.
    /// </summary>
    public const string Deletes = "deletes";
}
