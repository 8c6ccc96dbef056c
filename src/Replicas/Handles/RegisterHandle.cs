using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Register;

namespace Hhs.Actors.Node;

/// <summary>A replicated value.</summary>
public sealed partial class RegisterHandle(ObjectHandle handle) : TypedHandle<RegisterDelta>(handle)
{
    /// <summary>The register as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public RegisterHandle At(Position version) => new(Object.At(version));

    /// <summary>Writes a value.</summary>
    public Task<ContentHash> SetAsync(Literal value, CancellationToken cancel = default) =>
        Object.ApplyAsync(new RegisterMessages.Set(Given.NotNull(value)), cancel);

    /// <summary>Takes the value away.</summary>
    public Task<ContentHash> ClearAsync(CancellationToken cancel = default) => Object.ApplyAsync(new RegisterMessages.Clear(), cancel);

    /// <summary>The value, the same on every node that knows the same writes; null if there is none.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<Literal?> ValueAsync([Optional] Position? at, CancellationToken cancel) => (await ViewAsync(at, cancel).ConfigureAwait(false)).Value;

    /// <summary>The writes that no other supersedes; the last one is the value.</summary>
    public async Task<IReadOnlyList<ConflictCandidate>> CandidatesAsync([Optional] Position? at, CancellationToken cancel) =>
        (await ViewAsync(at, cancel).ConfigureAwait(false)).Candidates;

    private Task<RegisterView> ViewAsync(Position? at, CancellationToken cancel) => Object.AskAsync<RegisterView>(new RegisterMessages.GetView(), at, cancel);
}
