using Hhs.Actors.Objects;
using Hhs.Model.Types.GrowSet;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated grow-only set: elements can be added, but never removed.</summary>
public sealed class GrowSetHandle(ObjectHandle handle) : TypedHandle<GrowSetDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the set at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public GrowSetHandle At(Position version) => new(Object.At(version));

    /// <summary>Adds any number of elements, and returns the hash of the last entry written.</summary>
    /// <remarks>One operation holds up to 1,024 elements, so larger inputs are split. If an operation fails, the earlier operations stay stored.</remarks>
    public Task<ContentHash> AddAsync(params IReadOnlyList<Literal> elements) => AddAsync(elements, CancellationToken.None);

    /// <inheritdoc cref="AddAsync(IReadOnlyList{Literal})"/>
    public async Task<ContentHash> AddAsync(IReadOnlyList<Literal> elements, CancellationToken cancel)
    {
        ContentHash entry = default;
        foreach (var part in PayloadSplitter.Split(ArgumentChecks.CopyNotNull(elements), GrowSetPayloads.ElementsMax))
            entry = await Object.ApplyAsync(new GrowSetMessages.Add(part), cancel).ConfigureAwait(false);
        return entry;
    }

    /// <summary>Returns whether the set contains the element.</summary>
    public Task<bool> ContainsAsync(Literal element, Position? at = null, CancellationToken cancel = default) =>
        Object.AskAsync<bool>(new GrowSetMessages.Contains(ArgumentChecks.NotNull(element)), at, cancel);

    /// <summary>Returns the elements, in ordinal order of their hashes.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<Literal>> ElementsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<Literal>>(new GrowSetMessages.GetElements(), at, cancel);
}
