namespace Hhs.Actors.Node;

/// <summary>Outcome of undoing membership changes in a private object.</summary>
/// <param name="Undone">The entries whose membership changes are treated as if they had never been made.</param>
/// <param name="Before">The members before the undo.</param>
/// <param name="After">The members after the undo.</param>
/// <param name="Back">The edits that were ignored before the undo, and are now in effect.</param>
/// <param name="Gone">The edits that were in effect before the undo, and are now ignored.</param>
public sealed record MemberUndo(
    IReadOnlyList<ContentHash> Undone, IReadOnlyList<ObjectMember> Before, IReadOnlyList<ObjectMember> After,
    IReadOnlyList<ContentHash> Back, IReadOnlyList<ContentHash> Gone)
{
    /// <summary>The entry that records the undo. It is null for a preview, or if there was nothing to undo.</summary>
    public ContentHash? Entry { get; init; }

    /// <summary>The authors of the restored edits in <see cref="Back"/>.</summary>
    public IReadOnlyList<KeyId> Writers { get; init; } = [];

    /// <summary>The key ids of the invitations that the undo reopens. These invitations no longer expire.</summary>
    public IReadOnlyList<KeyId> Reopened { get; init; } = [];
}
