using Hhs.Actors.Objects;
using Hhs.Model.Types.Register;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated register, which holds a single value.</summary>
public sealed class RegisterHandle(ObjectHandle handle) : TypedHandle<RegisterDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the register at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public RegisterHandle At(Position version) => new(Object.At(version));

    /// <summary>Writes a value.</summary>
    public Task<ContentHash> SetAsync(Literal value, CancellationToken cancel = default) =>
        Object.ApplyAsync(new RegisterMessages.Set(ArgumentChecks.NotNull(value)), cancel);

    /// <summary>Removes the value.</summary>
    public Task<ContentHash> ClearAsync(CancellationToken cancel = default) => Object.ApplyAsync(new RegisterMessages.Clear(), cancel);

    /// <summary>Returns the value, or null if there is none. All nodes that have the same writes return the same value.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<Literal?> ValueAsync(Position? at = null, CancellationToken cancel = default) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).Value;

    /// <summary>
    /// Returns the concurrent writes that no later write has replaced. The last item of the list is the winner, whose value the register shows.
    /// </summary>
    public async Task<IReadOnlyList<ConflictCandidate>> CandidatesAsync(Position? at = null, CancellationToken cancel = default) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).Candidates;

    private Task<RegisterView> ViewAsync(Position? at, CancellationToken cancel) => Object.AskAsync<RegisterView>(new RegisterMessages.GetView(), at, cancel);
}
