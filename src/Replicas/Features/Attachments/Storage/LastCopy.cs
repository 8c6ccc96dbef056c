using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Attachments;

/// <summary>The check before an object is deleted: whether something of it is on this device alone. Source: docs/deleting.md.</summary>
internal static class LastCopy
{
    /// <summary>What would be lost, in words; null for nothing.</summary>
    /// <param name="handle">The object, which is here.</param>
    /// <param name="kept">The keeper of attachments.</param>
    /// <param name="isConnected">Whether any peer is connected.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<string?> LossAsync(ObjectHandle handle, AttachmentKeeper kept, bool isConnected, CancellationToken cancel)
    {
        if (await kept.OnlyHereAsync(handle.Id, cancel).ConfigureAwait(false) is { Count: > 0 } files)
        {
            string more = files.Count > NamedMax ? $" and {files.Count - NamedMax} more" : "";
            string names = string.Join(", ", files.Take(NamedMax).Select(file => file.SafeName));
            return $"no connected peer has these attachments, so this may be the last copy: {names}{more}";
        }
        if ((await handle.StatusAsync(cancel).ConfigureAwait(false)).Part is { Unconfirmed: var count })
            return count > 0 ? $"{count} of your changes are not confirmed by a peer yet" : null;
        // An object that slept has to be woken first, and peers then say what they have.
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Patience = isConnected ? PeersAnswerWithin : TimeSpan.Zero };
        return await wait.ForAsync(handle, cancel).ConfigureAwait(false) ? null : "no connected peer has all of the object, so this may be the last copy";
    }

    private const int NamedMax = 10;
    private static readonly TimeSpan PeersAnswerWithin = TimeSpan.FromSeconds(3);
}
