using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The wait of <c>hhs sync</c> for attachments: those that come by rule, and those that peers lack.</summary>
internal static class AttachmentWait
{
    /// <summary>Waits for as long as bytes move, since a large file can take hours. Answers what is left.</summary>
    /// <exception cref="CommandException">The connection has ended before.</exception>
    public static async Task<AttachmentsOwed> UntilDoneAsync(HhsNode node, ContentHash id, TimeSpan patience, ArrivalLine arrival, CancellationToken cancel)
    {
        var (silence, wait) = (Stopwatch.StartNew(), new PeerWait());
        (AttachmentsOwed? Owed, long Moved) before = default;
        for (var pause = Often; ; await Task.Delay(pause, cancel))
        {
            long asked = Stopwatch.GetTimestamp();
            var owed = await node.Kept.OwedAsync(id, wait, cancel);
            // The keeper begins no transfer while it counts, and with thousands of attachments that takes long.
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

    /// <summary>Says what is left.</summary>
    public static void Warn(AttachmentsOwed owed, Action<string> warn)
    {
        Say(Missing(owed), "did not come from any connected peer: repeat the command when the sender is online");
        Say(owed.WithoutRoom, "did not come for lack of room here: free some of the disk, or use 'hhs fetch'");
        Say(owed.ToOffer, "did not reach a connected peer: repeat the command, or leave 'hhs serve' running");
        Say(owed.OnlyHere, "stayed here, and no connected peer has a copy: leave 'hhs serve' running until one fetches it, or use a relay");
        Say(owed.Declined, "stayed here, since a relay has no room: ask its operator");

        void Say(int count, string what)
        {
            if (count > 0) warn($"{NamedFiles.Count(count)} {what}");
        }
    }

    /// <summary>The same for scripts; null where nothing is left.</summary>
    public static JsonObject? Json(AttachmentsOwed owed) => owed.ToFetch + owed.ToOffer + owed.Declined + owed.OnlyHere == 0 ? null
        : new()
        {
            ["missing"] = Missing(owed), ["withoutRoom"] = owed.WithoutRoom, ["unsent"] = owed.ToOffer, ["declined"] = owed.Declined,
            ["onlyHere"] = owed.OnlyHere,
        };

    private static int Missing(AttachmentsOwed owed) => owed.ToFetch - owed.WithoutRoom;

    private const int BytesThatCount = 16_384;   // more than pings and questions take
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(4);   // after five, the keeper takes a peer's no as final
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(200);
}
