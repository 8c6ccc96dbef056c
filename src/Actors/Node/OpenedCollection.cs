namespace Hhs.Actors.Node;

/// <summary>A collection that is opened with the host: otherwise one that others share would sync only from its first use on, and have no table.</summary>
internal sealed record OpenedCollection(Func<CancellationToken, Task> OpenAsync);
