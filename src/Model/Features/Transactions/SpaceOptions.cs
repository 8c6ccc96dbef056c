using Hhs.Model.Identity;

namespace Hhs.Model.Types.Space;

/// <summary>Options of a new space.</summary>
public sealed record SpaceOptions
{
    /// <summary>Any text of at most 1024 UTF-16 units.</summary>
    public required string Seed { get; init; }

    /// <summary>Who may do everything, at least one.</summary>
    public required IReadOnlyList<PublicKey> Creators { get; init; }

    /// <summary>Who may seal; null for the first creator.</summary>
    public KeyId? SealAuthority { get; init; }

    /// <summary>Whether nobody may seal, so that nothing is ever final.</summary>
    public bool HasNoSealAuthority { get; init; }

    /// <summary>The capabilities that there are, and by which others each is managed; null for a space without an authority.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Capabilities { get; init; }

    /// <summary>The capability whose holders enrol identities; null for <c>enroll</c>.</summary>
    public string? EnrollCapability { get; init; }

    /// <summary>The capability that an action takes: <c>member</c>, <c>op</c>, <c>transact</c>, <c>resolve</c>.</summary>
    public IReadOnlyDictionary<string, string> Requires { get; init; } = new Dictionary<string, string>();
}
