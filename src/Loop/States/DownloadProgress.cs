namespace Hhs.Peer;

/// <summary>The progress of a first download from an app's server. Source: docs/server/many-collections.md#show-the-first-sync.</summary>
/// <remarks>The numbers count log entries, and an entry can hold many items. So show their ratio.</remarks>
/// <param name="Received">The number of entries that have arrived.</param>
/// <param name="Expected">The number of all entries, which is at least <paramref name="Received"/>; null if it is unknown.</param>
public sealed record DownloadProgress(long Received, long? Expected);
