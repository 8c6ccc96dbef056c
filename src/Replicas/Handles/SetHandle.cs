using Hhs.Actors.Objects;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated set.</summary>
/// <remarks>Methods throw <see cref="HhsException"/> when an operation is refused, such as removing an element that is not in the set.</remarks>
public sealed class SetHandle(ObjectHandle handle)
{
    /// <summary>Returns a handle that reads and writes the set at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public SetHandle At(Position version) => new(Object.At(version));

    /// <summary>The untyped handle, for features that all types share, such as status, log and history.</summary>
    public ObjectHandle Object => handle;

    /// <summary>The set's id, by which peers open the set.</summary>
    public ContentHash Id => handle.Id;

    /// <summary>
    /// Adds an element, and returns the entry's hash once the entry is durable. If the element is a nested object, that hash is the object's id.
    /// </summary>
    public Task<ContentHash> AddAsync(Literal element, bool barrier = false, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Add(ArgumentChecks.NotNull(element), barrier), cancel);

    /// <summary>Removes an element, and returns the entry's hash once the entry is durable.</summary>
    public Task<ContentHash> RemoveAsync(Literal element, bool barrier = false, CancellationToken cancel = default) =>
        handle.ApplyAsync(SetMessages.RemoveAny(ArgumentChecks.NotNull(element), barrier), cancel);

    /// <summary>Removes an element by its hash, or a nested object by its id.</summary>
    public Task<ContentHash> RemoveByHashAsync(ContentHash element, bool barrier = false, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Remove(element, barrier), cancel);

    /// <summary>Returns whether the set contains the element.</summary>
    public async Task<bool> ContainsAsync(Literal element, CancellationToken cancel = default) =>
        (await handle.AskAsync<IReadOnlyList<bool>>(new SetMessages.ContainsAll([ArgumentChecks.NotNull(element)]), null, cancel).ConfigureAwait(false))[0];

    /// <summary>Returns all elements with their hashes.</summary>
    public Task<SetContents> ContentsAsync(CancellationToken cancel = default) => handle.AskAsync<SetContents>(new SetMessages.Contents(), null, cancel);

    /// <summary>Adds a nested set, and returns its id.</summary>
    public Task<ContentHash> AddNestedSetAsync(SetOptions options, CancellationToken cancel = default) =>
        AddAsync(SetPayloads.Create(ArgumentChecks.NotNull(options)), cancel: cancel);

    /// <summary>Adds an element to a nested set.</summary>
    public Task<ContentHash> AddToNestedAsync(ContentHash child, Literal element, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Update(child, new SetMessages.Add(ArgumentChecks.NotNull(element))), cancel);

    /// <summary>Removes an element from a nested set.</summary>
    public Task<ContentHash> RemoveFromNestedAsync(ContentHash child, Literal element, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Update(child, SetMessages.RemoveAny(ArgumentChecks.NotNull(element))), cancel);

    /// <summary>Returns all elements of a nested set.</summary>
    public Task<SetContents> NestedContentsAsync(ContentHash child, CancellationToken cancel = default) =>
        handle.AskAsync<SetContents>(new SetMessages.AskNested(child, new SetMessages.Contents()), null, cancel);

    /// <summary>
    /// Applies the latest locally known grants and revocations to the set, by writing an entry.
    /// The set takes its permissions from a separate permissions object.
    /// </summary>
    public Task<ContentHash> AdvanceReferenceAsync(CancellationToken cancel = default) => handle.ApplyAsync(new CapabilityMessages.AdvanceReference(), cancel);

    /// <summary>Waits until the set's first entry has arrived. It completes at once if the set was stored locally when you opened it.</summary>
    /// <param name="cancel">Cancels the wait. The node still fetches the set.</param>
    /// <exception cref="HhsException">The object is not a set.</exception>
    public Task WhenHereAsync(CancellationToken cancel = default) => handle.WhenHereAsync(cancel);

    /// <summary>
    /// Streams added and removed elements until cancelled. If the set was opened before its data arrived, the stream begins with all local elements.
    /// </summary>
    public IAsyncEnumerable<SetChange> ChangesAsync(CancellationToken cancel = default) => handle.ChangesAsync<SetChange>(new SetMessages.Changes(), cancel);
}
