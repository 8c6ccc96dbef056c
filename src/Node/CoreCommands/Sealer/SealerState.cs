using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The role of an always-on sealer in its space.</summary>
internal enum SealerPhase { Waiting, Sealing, Replaced, Removed }

/// <summary>The state that <c>hhs sealer</c> shows to its operator.</summary>
/// <param name="Phase">The device's role, as far as the device knows.</param>
/// <param name="Device">The key id that an owner appoints.</param>
/// <param name="IsConnected">True if a connected peer syncs the space.</param>
internal sealed record SealerState(SealerPhase Phase, KeyId Device, bool IsConnected)
{
    /// <summary>The first 80 bits of the key id, which the page shows too. A member could search for a key that matches a short code.</summary>
    public string Code => string.Join(' ', Device.Hash.ToBytes().Take(10).Chunk(2).Select(Convert.ToHexString));

    /// <summary>Reads the state. It also records an appointment, to tell a replaced sealer from a new one after a restart.</summary>
    public static async Task<SealerState> ReadAsync(HhsNode node, ObjectHandle space, CancellationToken cancel)
    {
        var phase = await ReadPhaseAsync(node.Journal, space, cancel);
        var progress = await space.ProgressAsync(cancel);
        return new(phase, node.KeyId, progress.Peers > 0);
    }

    public void Write(CommandContext context)
    {
        string state = Phase.ToString().ToLowerInvariant();
        string offline = IsConnected ? "" : "\noffline    no relay or other peer syncs the space with this device";
        context.Report.TryWrite(
            () => new JsonObject { ["event"] = "sealer", ["state"] = state, ["connected"] = IsConnected, ["device"] = $"{Device}", ["code"] = Code },
            () => $"{state,-11}{Explain(context.DataDirectory)}{offline}");
    }

    private static async Task<SealerPhase> ReadPhaseAsync(IJournal journal, ObjectHandle space, CancellationToken cancel)
    {
        if ((await space.StatusAsync(cancel)).Access < MemberAccess.Write) return SealerPhase.Removed;
        string key = StoreKeys.WasSealer + space.Id;
        bool wasSealer = journal.TryGetSetting(key, out _);
        if (!(await space.SealerAsync(cancel)).IsThisDevice) return wasSealer ? SealerPhase.Replaced : SealerPhase.Waiting;
        if (!wasSealer) journal.PutSetting(key, ReadOnlyMemory<byte>.Empty);
        return SealerPhase.Sealing;
    }

    private string Explain(string folder) => Phase switch
    {
        SealerPhase.Waiting => $"for an owner to confirm this sealer in the app, under Members. It must show the code {Code}",
        SealerPhase.Sealing => $"the group's changes, with the code {Code}",
        SealerPhase.Replaced => $"by another sealer. This device still reads everything, and an owner can confirm it again, by the code {Code}",
        _ => $"from the group, or not allowed to write. To start again, stop the sealer, delete {folder}, and use a new invitation to write",
    };
}
