using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

/// <summary>The base class of handles for the built-in data types.</summary>
/// <remarks>Methods throw <see cref="HhsException"/> when an operation is refused. If a permission is missing, the message names it.</remarks>
/// <typeparam name="TDelta">The type that describes a change to the object.</typeparam>
public abstract class TypedHandle<TDelta> where TDelta : ObjectDelta
{
    private protected TypedHandle(ObjectHandle handle) => Object = handle;

    /// <summary>The untyped handle, for features that all types share, such as status, log, conflicts and history.</summary>
    public ObjectHandle Object { get; }

    /// <summary>The object's id. Peers open the object by this id, unless the object is nested.</summary>
    public ContentHash Id => Object.Id;

    /// <summary>Waits until the object's first entry has arrived. It completes at once if the object was stored locally when you opened it.</summary>
    /// <param name="cancel">Cancels the wait. The node still fetches the object.</param>
    /// <exception cref="HhsException">The object has a different type.</exception>
    public virtual Task WhenHereAsync(CancellationToken cancel = default) => Object.WhenHereAsync(cancel);

    /// <inheritdoc cref="ObjectHandle.CompareAsync(Position, Position, CancellationToken)"/>
    public async Task<TDelta> CompareAsync(Position from, Position to, CancellationToken cancel = default) =>
        (TDelta)await Object.CompareAsync(from, to, cancel).ConfigureAwait(false);

    /// <summary>
    /// Streams changes from now on, until cancelled. If the object was opened before its data arrived, the stream begins with all local contents.
    /// </summary>
    public IAsyncEnumerable<TDelta> ChangesAsync(CancellationToken cancel = default) => Object.ChangesAsync<TDelta>(new ObjectMessages.Changes(), cancel);

    /// <summary>Resumes from a saved version: streams everything since that version as one change, and then each new change until cancelled.</summary>
    /// <param name="since">A version from <see cref="ObjectDelta.Version"/>, or the empty version to start with all local contents.</param>
    /// <param name="cancel">Ends the stream.</param>
    /// <exception cref="HhsException">
    /// The version is unknown because the store was restored from an older backup. Start again with the empty version.
    /// </exception>
    public IAsyncEnumerable<TDelta> ChangesAsync(Position since, CancellationToken cancel = default) =>
        Object.ChangesAsync<TDelta>(new ObjectMessages.Changes(), since, cancel);
}
