using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Set;

/// <summary>The options of a new set, for both <c>hhs/set_v1</c> and <c>hhs-actors/set_v1</c>. The defaults match the TypeScript implementation.</summary>
/// <remarks>
/// An option that is null is left out of the create payload. The set's id is a hash over that payload, so writing a default value there would change the id.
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

    /// <summary>Whether the set supports barrier adds. A barrier add wins over concurrent operations on the same element.</summary>
    public bool? SupportBarrierAdd { get; init; }

    /// <summary>Whether the set supports barrier deletes. A barrier delete wins over concurrent adds of the same element.</summary>
    public bool? SupportBarrierDelete { get; init; }

    /// <summary>
    /// The permission rules, or null if anybody may write. The rules must cover at least one of the operations <c>add</c> and <c>delete</c>.
    /// </summary>
    public AuthorityRules? Authority { get; init; }
}
