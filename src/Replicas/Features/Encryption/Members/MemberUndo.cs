using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Outcome of undoing what somebody has changed about the members of a private object.</summary>
/// <param name="Undone">The entries whose changes were never said then.</param>
/// <param name="Before">Who reads and writes without that.</param>
/// <param name="After">Who does with it.</param>
/// <param name="Back">Entries whose contents count again.</param>
/// <param name="Gone">Entries whose contents count no more.</param>
public sealed record MemberUndo(
    IReadOnlyList<ContentHash> Undone, IReadOnlyList<ObjectMember> Before, IReadOnlyList<ObjectMember> After,
    IReadOnlyList<ContentHash> Back, IReadOnlyList<ContentHash> Gone)
{
    /// <summary>The entry that has done it; null for a preview, and where there was nothing to undo.</summary>
    public ContentHash? Entry { get; init; }

    /// <summary>The people who wrote the contents of <see cref="Back"/>.</summary>
    public IReadOnlyList<KeyId> Writers { get; init; } = [];

    /// <summary>Key ids of the invitations that are open again. They have no end any more.</summary>
    public IReadOnlyList<KeyId> Reopened { get; init; } = [];
}
