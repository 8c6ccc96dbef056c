using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.GrowSet;

namespace Hhs.Actors.Node;

/// <summary>A replicated set to which elements are only ever added.</summary>
public sealed partial class GrowSetHandle(ObjectHandle handle) : TypedHandle<GrowSetDelta>(handle)
{
    /// <summary>The set as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public GrowSetHandle At(Position version) => new(Object.At(version));

    /// <summary>Adds any number of elements.</summary>
    /// <remarks>An operation holds 1,024. More is several, and the last one's entry is answered; if one fails, those before it are stored.</remarks>
    public Task<ContentHash> AddAsync(params IReadOnlyList<Literal> elements) => AddAsync(elements, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public async Task<ContentHash> AddAsync(IReadOnlyList<Literal> elements, CancellationToken cancel)
    {
        ContentHash entry = default;
        foreach (var part in PayloadSplitter.Of(Given.Items(elements), GrowSetPayloads.ElementsMax))
            entry = await Object.ApplyAsync(new GrowSetMessages.Add(part), cancel).ConfigureAwait(false);
        return entry;
    }

    /// <summary>Whether an element is in the set.</summary>
    public Task<bool> ContainsAsync(Literal element, [Optional] Position? at, CancellationToken cancel) =>
        Object.AskAsync<bool>(new GrowSetMessages.Contains(Given.NotNull(element)), at, cancel);

    /// <summary>The elements, in ordinal order of their hashes.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<Literal>> ElementsAsync([Optional] Position? at, CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<Literal>>(new GrowSetMessages.GetElements(), at, cancel);
}
