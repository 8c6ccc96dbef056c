using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Makes <c>hhs sync</c> wait for attachments: those that this device downloads automatically, and those that peers lack.</summary>
internal static class AttachmentWait
{
    /// <summary>Waits for the transfers, and returns those that are still pending at the end.</summary>
    /// <remarks>The timeout only counts time without progress, because a large file can take hours.</remarks>
    /// <exception cref="CommandException">All connections ended while transfers were pending.</exception>
    public static async Task<AttachmentsOwed> UntilDoneAsync(HhsNode node, ContentHash id, TimeSpan patience, ArrivalLine arrival, CancellationToken cancel)
    {
        var (silence, wait) = (Stopwatch.StartNew(), new PeerWait());
        (AttachmentsOwed? Owed, long Moved) before = default;
        for (var pause = Often; ; await Task.Delay(pause, cancel))
        {
            long asked = Stopwatch.GetTimestamp();
            var owed = await node.Kept.OwedAsync(id, wait, cancel);
            // Poll less often if counting is slow. The attachment manager starts no transfer while it counts, which takes long with thousands of attachments.
            pause = Often + 10 * Stopwatch.GetElapsedTime(asked);
            if (pause > PauseMax) pause = PauseMax;
            if (owed != before.Owed || arrival.Moved - before.Moved >= BytesThatCount)
            {
                before = (owed, arrival.Moved);
                silence.Restart();
            }
            arrival.Tell(owed);
            if (!owed.IsDone && silence.Elapsed <= patience) continue;
            int unsent = owed.ToOffer + owed.OnlyHere;
            if (Missing(owed) + unsent == 0 || (await node.PeersAsync(cancel)).Count > 0) return owed;
            throw new CommandException(ExitCode.Failed, $"the connection has ended with {owed.ToFetch} attachments to download, and {unsent} to send: "
                + "repeat the command. The transferred pieces are kept");
        }
    }

    /// <summary>Prints a warning for each kind of transfer that did not complete.</summary>
    public static void Warn(AttachmentsOwed owed, Action<string> warn)
    {
        Say(Missing(owed), "did not come from any connected peer: repeat the command when the sender is online");
        Say(owed.WithoutRoom, "could not be downloaded for lack of disk space: free some, or use 'hhs fetch'");
        Say(owed.ToOffer, "did not reach a connected peer: repeat the command, or leave 'hhs serve' running");
        Say(owed.OnlyHere, "stayed here, and no connected peer has a copy: leave 'hhs serve' running until one fetches it, or use a relay");
        Say(owed.Declined, "stayed here, since a relay has no room: ask its operator");

        void Say(int count, string what)
        {
            if (count > 0) warn($"{NamedFiles.Count(count)} {what}");
        }
    }

    /// <summary>Returns the counts of incomplete transfers as JSON, or null if there are none.</summary>
    public static JsonObject? Json(AttachmentsOwed owed) => owed.ToFetch + owed.ToOffer + owed.Declined + owed.OnlyHere == 0 ? null
        : new()
        {
            ["missing"] = Missing(owed), ["withoutRoom"] = owed.WithoutRoom, ["unsent"] = owed.ToOffer, ["declined"] = owed.Declined,
            ["onlyHere"] = owed.OnlyHere,
        };

    private static int Missing(AttachmentsOwed owed) => owed.ToFetch - owed.WithoutRoom;

    private const int BytesThatCount = 16_384;   // This is more than pings and requests use, so only real transfers count as progress.
    // This must stay below five seconds, after which the attachment manager treats a peer's refusal as final.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(200);
}
