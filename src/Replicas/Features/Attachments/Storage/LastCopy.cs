using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Checks whether deleting an object would lose changes or attachments that exist only on this device. Source: docs/server/erasing.md.</summary>
internal static class LastCopy
{
    /// <summary>Returns a description of the data that a deletion might lose, or null if it would lose nothing.</summary>
    /// <param name="handle">The object, which must be stored locally.</param>
    /// <param name="attachments">The attachment manager.</param>
    /// <param name="isConnected">Whether any peer is connected.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<string?> DescribeLossAsync(ObjectHandle handle, AttachmentManager attachments, bool isConnected, CancellationToken cancel)
    {
        if (await attachments.LocalOnlyAsync(handle.Id, cancel).ConfigureAwait(false) is { Count: > 0 } files)
        {
            string more = files.Count > ListedFilesMax ? $" and {files.Count - ListedFilesMax} more" : "";
            string names = string.Join(", ", files.Take(ListedFilesMax).Select(file => file.SafeName));
            return $"no connected peer has these attachments, so this may be the last copy: {names}{more}";
        }
        if ((await handle.StatusAsync(cancel).ConfigureAwait(false)).Part is { Unconfirmed: var count })
            return count > 0 ? $"{count} of your changes are not confirmed by a peer yet" : null;
        // Wait a few seconds for a peer to confirm that it has all local entries.
        // The answer may not be known at once: a passivated object must be loaded first, and its peers must then announce their heads.
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Timeout = isConnected ? PeerTimeout : TimeSpan.Zero };
        return await wait.WaitAsync(handle, cancel).ConfigureAwait(false) ? null : "no connected peer has all of the object, so this may be the last copy";
    }

    private const int ListedFilesMax = 10;
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);
}
