namespace Hhs.Actors.Node;

/// <summary>
/// A collection to open when the host app starts. Otherwise a shared collection would not sync, and would have no table, until its first use.
/// </summary>
internal sealed record OpenedCollection(Func<CancellationToken, Task> OpenAsync);
