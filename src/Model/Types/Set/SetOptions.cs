using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Set;

/// <summary>Options of a new set, of the original's type or of ours; the defaults are those of the original's API.</summary>
/// <remarks>Options left null are not written, since a written default gives the set another id. Source: docs/protocol/sets.md#create-payloads.</remarks>
public sealed record SetOptions
{
    /// <summary>Any text of at most 1024 UTF-16 units; sets with equal options and seed are the same object.</summary>
    public required string Seed { get; init; }

    /// <summary>Elements that the set begins with, at most 1024.</summary>
    public IReadOnlyList<string> InitialElements { get; init; } = [];

    /// <summary>Type id of nested objects; null for a set of literals.</summary>
    public string? ContentType { get; init; }

    /// <summary>Whether an absent element may be deleted.</summary>
    public bool AcceptRedundantDelete { get; init; }

    /// <summary>Whether a present element may be added again.</summary>
    public bool? AcceptRedundantAdd { get; init; }

    /// <summary>Whether a nested object may be updated when it is not present.</summary>
    public bool AcceptUpdateForDeleted { get; init; }

    /// <summary>Whether adds can be barriers.</summary>
    public bool? SupportBarrierAdd { get; init; }

    /// <summary>Whether deletes can be barriers.</summary>
    public bool? SupportBarrierDelete { get; init; }

    /// <summary>Who may do what (operations <c>add</c> and <c>delete</c>, at least one); null for a set that anybody may write to.</summary>
    public AuthorityRules? Authority { get; init; }
}
