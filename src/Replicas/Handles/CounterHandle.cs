using System.Numerics;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Counter;

namespace Hhs.Actors.Node;

/// <summary>A replicated counter.</summary>
public sealed partial class CounterHandle(ObjectHandle handle) : TypedHandle<CounterDelta>(handle)
{
    /// <summary>The counter as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public CounterHandle At(Position version) => new(Object.At(version));

    /// <summary>Adds an amount, negative or positive; zero is refused.</summary>
    public Task<ContentHash> IncrementAsync([Optional, DefaultParameterValue(1L)] long amount, CancellationToken cancel) =>
        Object.ApplyAsync(new CounterMessages.Increment(amount), cancel);

    /// <summary>The exact sum.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<BigInteger> ValueAsync([Optional] Position? at, CancellationToken cancel) => (await ViewAsync(at, cancel).ConfigureAwait(false)).Total;

    /// <summary>The sum of each author's increments, by key id; only where the counter has an authority.</summary>
    public async Task<IReadOnlyDictionary<string, BigInteger>> TotalsAsync([Optional] Position? at, CancellationToken cancel) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).ByAuthor;

    private Task<CounterView> ViewAsync(Position? at, CancellationToken cancel) => Object.AskAsync<CounterView>(new CounterMessages.GetView(), at, cancel);
}
