using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Makes <c>hhs sync</c> wait for attachment transfers: this device's automatic downloads, and the uploads to peers that lack an attachment.
/// </summary>
internal static class AttachmentWait
{
    /// <summary>Waits for the transfers, and returns those that are still pending at the end.</summary>
    /// <remarks>The timeout only counts time without progress, because a large file can take hours.</remarks>
    /// <exception cref="CommandException">All connections ended while transfers were pending.</exception>
    public static async Task<PendingAttachments> UntilDoneAsync(HhsNode node, ContentHash id, TimeSpan idleTimeout,
        SyncProgressLine progressLine, CancellationToken cancel)
    {
        var (idle, wait) = (Stopwatch.StartNew(), new PeerWait());
        (PendingAttachments? Owed, long Moved) previous = default;
        for (var pause = PollInterval; ; await Task.Delay(pause, cancel))
        {
            long startedAt = Stopwatch.GetTimestamp();
            var pending = await node.Kept.PendingAsync(id, wait, cancel);
            // Pause longer if PendingAsync was slow, as it is with thousands of attachments.
            // No transfer starts during that call, so frequent polling would hold up the transfers.
            pause = PollInterval + 10 * Stopwatch.GetElapsedTime(startedAt);
            if (pause > PauseMax) pause = PauseMax;
            if (pending != previous.Owed || progressLine.BytesTransferred - previous.Moved >= ProgressBytesMin)
            {
                previous = (pending, progressLine.BytesTransferred);
                idle.Restart();
            }
            progressLine.Update(pending);
            if (!pending.IsDone && idle.Elapsed <= idleTimeout) continue;
            int unsent = pending.ToOffer + pending.LocalOnly;
            if (Missing(pending) + unsent == 0 || (await node.Peers.ListAsync(cancel)).Count > 0) return pending;
            throw new CommandException(ExitCode.Failed, $"the connection has ended with {pending.ToFetch} attachments to download, and {unsent} to send: "
                + "repeat the command. The transferred pieces are kept");
        }
    }

    /// <summary>Returns a message for each kind of transfer that did not complete.</summary>
    public static IEnumerable<string> Describe(PendingAttachments pending)
    {
        (int Count, string Text)[] kinds =
        [
            (Missing(pending), "did not come from any connected peer: repeat the command when the sender is online"),
            (pending.WithoutSpace, "could not be downloaded for lack of disk space: free some, or use 'hhs fetch'"),
            (pending.ToOffer, "did not reach a connected peer: repeat the command, or leave 'hhs serve' running"),
            (pending.LocalOnly, "stayed here, and no connected peer has a copy: leave 'hhs serve' running until one fetches it, or use a relay"),
            (pending.Declined, "stayed here, since a relay has no room: ask its operator"),
        ];
        return kinds.Where(kind => kind.Count > 0).Select(kind => $"{AttachmentNames.CountText(kind.Count)} {kind.Text}");
    }

    /// <summary>Returns the counts of incomplete transfers as JSON, or null if there are none.</summary>
    public static JsonObject? Json(PendingAttachments pending) => pending.ToFetch + pending.ToOffer + pending.Declined + pending.LocalOnly == 0 ? null
        : new()
        {
            ["missing"] = Missing(pending), ["withoutRoom"] = pending.WithoutSpace, ["unsent"] = pending.ToOffer, ["declined"] = pending.Declined,
            ["onlyHere"] = pending.LocalOnly,
        };

    private static int Missing(PendingAttachments pending) => pending.ToFetch - pending.WithoutSpace;

    private const int ProgressBytesMin = 16_384;   // Less traffic than this is not progress, because it may be only pings and requests.
    // The longest pause between two polls of the pending transfers.
    // The attachment manager treats a peer's refusal as final after five seconds. The next poll must come before that.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
}
