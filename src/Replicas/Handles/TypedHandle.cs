using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Node;

/// <summary>Base of the handles of our own types.</summary>
/// <remarks>Errors: <see cref="HhsException"/> when an operation is refused; it says which capability is missing.</remarks>
/// <typeparam name="TDelta">How the type tells what changed.</typeparam>
public abstract class TypedHandle<TDelta> where TDelta : ObjectDelta
{
    private protected TypedHandle(ObjectHandle handle) => Object = handle;

    /// <summary>The object under it: id, status, log, conflicts.</summary>
    public ObjectHandle Object { get; }

    /// <summary>The object's id: what peers open it by, if it is not nested.</summary>
    public ContentHash Id => Object.Id;

    /// <summary>Waits until something of the object is here: at once for all but a followed one.</summary>
    /// <param name="cancel">Ends the wait; the object stays followed.</param>
    /// <exception cref="HhsException">The object is of another type.</exception>
    public virtual Task WhenHereAsync(CancellationToken cancel = default) => Object.WhenHereAsync(cancel);

    /// <inheritdoc cref="ObjectHandle.CompareAsync(Position, Position, CancellationToken)"/>
    public async Task<TDelta> CompareAsync(Position from, Position to, CancellationToken cancel = default) =>
        (TDelta)await Object.CompareAsync(from, to, cancel).ConfigureAwait(false);

    /// <summary>What changed, from now on until cancelled; of a followed object all that is here comes first.</summary>
    public IAsyncEnumerable<TDelta> ChangesAsync(CancellationToken cancel = default) => Object.ChangesAsync<TDelta>(new ObjectMessages.Changes(), cancel);

    /// <summary>All changes since a version that was kept, as one, and then each until cancelled.</summary>
    /// <param name="since">As <see cref="ObjectDelta.Version"/> names it; the empty one for all that is here.</param>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">The version is not here, since the store was restored from an older copy: begin with the empty one.</exception>
    public IAsyncEnumerable<TDelta> ChangesAsync(Position since, CancellationToken cancel = default) =>
        Object.ChangesAsync<TDelta>(new ObjectMessages.Changes(), since, cancel);
}
