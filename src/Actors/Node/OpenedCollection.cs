namespace Hhs.Actors;

/// <summary>
/// Registers a collection to be opened when the host app starts. Without this, the collection would be opened only at its first use.
/// Until then it would not sync with peers, and would not appear in the SQL tables.
/// </summary>
internal sealed record OpenedCollection(Func<CancellationToken, Task> OpenAsync);
