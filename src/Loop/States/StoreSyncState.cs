using Hhs.Actors.Collections;

namespace Hhs.Peer;

/// <summary>The state of the sync of all collections with an app's server. Source: docs/server/life-of-a-write.md#show-the-state.</summary>
/// <param name="Status">The state of the connection. It is online only if every collection on the device is online.</param>
/// <param name="Trouble">The reason why the store is not online, or why a kept collection does not arrive; null if no reason is known.</param>
/// <param name="Unsaved">The number of your writes and files that the server has not stored yet.</param>
/// <param name="Loading">The number of kept collections that have not arrived yet.</param>
/// <param name="Rejected">The rejected writes that are not dismissed, by the name of their collection.</param>
public sealed record StoreSyncState(
    SyncStatus Status, string? Trouble, int Unsaved, int Loading, IReadOnlyDictionary<string, IReadOnlyList<RejectedWrite>> Rejected)
{
    /// <summary>The progress of all first downloads together. It is null while none is running, and while the server is not connected.</summary>
    /// <remarks>It changes at most four times a second. A download that is faster than that is not reported.</remarks>
    public DownloadProgress? Progress { get; init; }

    /// <summary>The progress of each running first download, by the name of its collection.</summary>
    public IReadOnlyDictionary<string, DownloadProgress> Downloads { get; init => field = value ?? NoDownloads; } = NoDownloads;

    // Akka's JSON serializer cannot read a read-only dictionary.
    internal static IReadOnlyDictionary<string, DownloadProgress> NoDownloads { get; } = new Dictionary<string, DownloadProgress>();
}
