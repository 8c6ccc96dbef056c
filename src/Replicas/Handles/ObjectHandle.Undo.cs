using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Node;

// Taking writes back. Source: docs/undo.md.
public sealed partial class ObjectHandle
{
    /// <summary>Makes the object show what it did at a version, with all that is nested in it. The history stays, and gets new entries.</summary>
    /// <param name="version">A version of the past.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known.</param>
    /// <returns>The entries that were written; none if it shows that already.</returns>
    /// <exception cref="HhsException">The type has no undo, the version is not here, or a right is missing.</exception>
    public Task<IReadOnlyList<ContentHash>> RestoreAsync(Position version, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Restore(Given.NotNull(version)), cancel);

    /// <summary>Takes back one change, and leaves what came later.</summary>
    /// <param name="change">A change of <see cref="HistoryAsync"/>.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known.</param>
    /// <returns>The entries that were written; none if nothing of the change is left. A counter's change is subtracted with each call.</returns>
    /// <exception cref="HhsException">The type has no undo, the change is not here, or a right is missing.</exception>
    public Task<IReadOnlyList<ContentHash>> RevertAsync(HistoryChange change, CancellationToken cancel = default) =>
        RevertAsync(Given.NotNull(change).Version, change.Before, cancel);

    /// <summary>Takes back the entries that a version has and an earlier one has not; answers the entries that were written.</summary>
    internal Task<IReadOnlyList<ContentHash>> RevertAsync(Position version, Position before, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Revert(version, before), cancel);

    /// <summary>Takes back entries of the root's log, whatever in it they are about; answers the entries that were written. To undo those is to redo.</summary>
    internal Task<IReadOnlyList<ContentHash>> UndoAsync(IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        RootHandle.ApplyAllAsync([new PatchMessages.Undo([.. entries])], new Byline(), cancel);

    private Task<IReadOnlyList<ContentHash>> PatchAsync(PatchMessages.Patching patch, CancellationToken cancel) =>
        ApplyAllAsync([patch], new Byline(Mark: Stamp.NewUndoMark(SystemRandom.Instance)), cancel);
}
