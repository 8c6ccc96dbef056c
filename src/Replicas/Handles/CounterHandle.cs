using System.Numerics;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Counter;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated counter.</summary>
public sealed class CounterHandle(ObjectHandle handle) : TypedHandle<CounterDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the counter at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public CounterHandle At(Position version) => new(Object.At(version));

    /// <summary>Adds a positive or negative amount, and returns the entry's hash. An amount of zero is refused.</summary>
    public Task<ContentHash> IncrementAsync(long amount = 1, CancellationToken cancel = default) =>
        Object.ApplyAsync(new CounterMessages.Increment(amount), cancel);

    /// <summary>Returns the exact sum of all increments.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<BigInteger> ValueAsync(Position? at = null, CancellationToken cancel = default) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).Total;

    /// <summary>
    /// Returns the sum of each author's increments, by key id.
    /// Increments are signed, and so have a known author, only if the counter was created with permissions.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, BigInteger>> TotalsAsync(Position? at = null, CancellationToken cancel = default) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).ByAuthor;

    private Task<CounterView> ViewAsync(Position? at, CancellationToken cancel) => Object.AskAsync<CounterView>(new CounterMessages.GetView(), at, cancel);
}
