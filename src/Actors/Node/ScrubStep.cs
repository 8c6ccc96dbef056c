namespace Hhs.Actors;

/// <summary>Registers a copy of the node's data, such as live SQL tables, to be scrubbed together with the host's store.</summary>
/// <param name="RunAsync">Scrubs the copy. Returns a sentence about the deleted data that remains, or null if there is none.</param>
internal sealed record ScrubStep(Func<CancellationToken, Task<string?>> RunAsync);
