using System.Security.Claims;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A check that applies all changes of a map's entry in one call, and returns the refused items. It runs once for each write.</summary>
internal delegate Task<IReadOnlyList<ItemRefusal>> EntryCheck(CheckedEntry entry);

/// <summary>Applies the first few of a device's consecutive additions together, and returns their number. The others get an <see cref="EntryCheck"/>.</summary>
/// <param name="additions">Each of its changes is a write of its own.</param>
internal delegate Task<int> AdditionsCheck(CheckedEntry additions);

/// <summary>The input of an <see cref="EntryCheck"/>.</summary>
/// <param name="Changes">One change for each item, at least one. They have the type that a public check would get.</param>
/// <param name="User">The writer.</param>
/// <param name="Services">The host's services.</param>
/// <param name="BeginItem">Takes the key of the item that is handled next. It restarts the timeout, and a failure then names that key.</param>
/// <param name="Cancel">Is cancelled by the timeout.</param>
internal sealed record CheckedEntry(
    IReadOnlyList<object> Changes, ClaimsPrincipal User, IServiceProvider Services, Action<string> BeginItem, CancellationToken Cancel)
{
    /// <summary>The steps of a transaction, in the order in which its device made them. They are hostile, and empty if the device has sent none.</summary>
    public IReadOnlyList<TransactionStep> Steps { get; init; } = [];

    /// <summary>After a failed check, the changes of each write that waits behind this one. They are estimates, and must not be applied.</summary>
    public IReadOnlyList<IReadOnlyList<object>> Later { get; init; } = [];
}
