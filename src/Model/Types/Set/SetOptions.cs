using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Set;

/// <summary>The options of a new set of either set type. The defaults match the API of the TypeScript version.</summary>
/// <remarks>
/// Null options are omitted from the payload, because writing a default value would give the set a different id.
/// Source: docs/protocol/sets.md#create-payloads.
/// </remarks>
public sealed record SetOptions
{
    /// <summary>Any text of at most 1024 UTF-16 code units. Sets with equal options and an equal seed are the same object.</summary>
    public required string Seed { get; init; }

    /// <summary>The initial elements, at most 1024.</summary>
    public IReadOnlyList<string> InitialElements { get; init; } = [];

    /// <summary>The type id of the nested objects, or null for a set of plain values.</summary>
    public string? ContentType { get; init; }

    /// <summary>Whether an absent element may be deleted.</summary>
    public bool AcceptRedundantDelete { get; init; }

    /// <summary>Whether a present element may be added again.</summary>
    public bool? AcceptRedundantAdd { get; init; }

    /// <summary>Whether a nested object may be updated when it is not present.</summary>
    public bool AcceptUpdateForDeleted { get; init; }

    /// <summary>Whether an add can be a barrier, which wins over concurrent operations.</summary>
    public bool? SupportBarrierAdd { get; init; }

    /// <summary>Whether a delete can be a barrier, which wins over concurrent adds.</summary>
    public bool? SupportBarrierDelete { get; init; }

    /// <summary>
    /// The permission rules, or null if anybody may write. The rules must cover at least one of the operations <c>add</c> and <c>delete</c>.
    /// </summary>
    public AuthorityRules? Authority { get; init; }
}
