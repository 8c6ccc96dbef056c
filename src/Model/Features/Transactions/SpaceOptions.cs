namespace Hhs.Model.Types.Space;

/// <summary>Options of a new space.</summary>
public sealed record SpaceOptions
{
    /// <summary>A text of at most 1024 UTF-16 code units. It distinguishes spaces whose other options are equal.</summary>
    public required string Seed { get; init; }

    /// <summary>The public keys of the creators, who may do everything. At least one is required.</summary>
    public required IReadOnlyList<PublicKey> Creators { get; init; }

    /// <summary>
    /// The key id of the only identity that may write seals. A seal is an entry that makes earlier transactions final. Null means the first creator.
    /// </summary>
    public KeyId? SealAuthority { get; init; }

    /// <summary>True if nobody may declare transactions final, so that a concurrent entry can always still roll one back.</summary>
    public bool HasNoSealAuthority { get; init; }

    /// <summary>Maps each capability to the capabilities whose holders manage it. Null creates a space without permissions.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Capabilities { get; init; }

    /// <summary>The capability whose holders may enroll identities. Null means <c>enroll</c>.</summary>
    public string? EnrollCapability { get; init; }

    /// <summary>Maps an action (<c>member</c>, <c>op</c>, <c>transact</c> or <c>resolve</c>) to the capability that it requires.</summary>
    public IReadOnlyDictionary<string, string> Requires { get; init; } = new Dictionary<string, string>();
}
