using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Node;

/// <summary>A replicated set.</summary>
/// <remarks>Errors: <see cref="HhsException"/> when an operation is refused, such as removing what is not there.</remarks>
public sealed partial class SetHandle(ObjectHandle handle)
{
    /// <summary>The set as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public SetHandle At(Position version) => new(Object.At(version));

    /// <summary>The object under the set: its id, status, log.</summary>
    public ObjectHandle Object => handle;

    /// <summary>The set's id: what peers open it by.</summary>
    public ContentHash Id => handle.Id;

    /// <summary>Adds an element; done when it is durable. Answers the entry's hash, which for a nested object is its id.</summary>
    public Task<ContentHash> AddAsync(Literal element, [Optional] bool barrier, CancellationToken cancel) =>
        handle.ApplyAsync(new SetMessages.Add(Given.NotNull(element), barrier), cancel);

    /// <summary>Removes an element; done when it is durable.</summary>
    public Task<ContentHash> RemoveAsync(Literal element, [Optional] bool barrier, CancellationToken cancel) =>
        handle.ApplyAsync(SetMessages.RemoveAny(Given.NotNull(element), barrier), cancel);

    /// <summary>Removes an element by its hash, or a nested object by its id.</summary>
    public Task<ContentHash> RemoveByHashAsync(ContentHash element, [Optional] bool barrier, CancellationToken cancel) =>
        handle.ApplyAsync(new SetMessages.Remove(element, barrier), cancel);

    /// <summary>Whether an element is in the set.</summary>
    public async Task<bool> ContainsAsync(Literal element, CancellationToken cancel = default) =>
        (await handle.AskAsync<IReadOnlyList<bool>>(new SetMessages.ContainsAll([Given.NotNull(element)]), null, cancel).ConfigureAwait(false))[0];

    /// <summary>All elements with their hashes.</summary>
    public Task<SetContents> ContentsAsync(CancellationToken cancel = default) => handle.AskAsync<SetContents>(new SetMessages.Contents(), null, cancel);

    /// <summary>Adds a nested set; answers its id.</summary>
    public Task<ContentHash> AddNestedSetAsync(SetOptions options, CancellationToken cancel = default) =>
        AddAsync(SetPayloads.Create(Given.NotNull(options)), cancel: cancel);

    /// <summary>Adds an element to a nested set.</summary>
    public Task<ContentHash> AddToNestedAsync(ContentHash child, Literal element, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Update(child, new SetMessages.Add(Given.NotNull(element))), cancel);

    /// <summary>Removes an element from a nested set.</summary>
    public Task<ContentHash> RemoveFromNestedAsync(ContentHash child, Literal element, CancellationToken cancel = default) =>
        handle.ApplyAsync(new SetMessages.Update(child, SetMessages.RemoveAny(Given.NotNull(element))), cancel);

    /// <summary>All elements of a nested set.</summary>
    public Task<SetContents> NestedContentsAsync(ContentHash child, CancellationToken cancel = default) =>
        handle.AskAsync<SetContents>(new SetMessages.AskNested(child, new SetMessages.Contents()), null, cancel);

    /// <summary>Makes the state of the set's capability object, as known here, count for the set.</summary>
    public Task<ContentHash> AdvanceReferenceAsync(CancellationToken cancel = default) => handle.ApplyAsync(new CapabilityMessages.AdvanceReference(), cancel);

    /// <summary>Waits until something of the set is here: at once for all but a followed one.</summary>
    /// <param name="cancel">Ends the wait; the set stays followed.</param>
    /// <exception cref="HhsException">The object is no set.</exception>
    public Task WhenHereAsync(CancellationToken cancel = default) => handle.WhenHereAsync(cancel);

    /// <summary>What came and went, from now on until cancelled; of a followed set all that is here comes first.</summary>
    public IAsyncEnumerable<SetChange> ChangesAsync(CancellationToken cancel = default) => handle.ChangesAsync<SetChange>(new SetMessages.Changes(), cancel);
}
