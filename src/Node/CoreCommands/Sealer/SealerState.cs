using System.Text.Json.Nodes;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The role of an always-on sealer in its space.</summary>
internal enum SealerPhase { Waiting, Sealing, Replaced, Removed }

/// <summary>The reason why a sealer's work does not get done, with the exit code of <c>hhs sealer --status</c>.</summary>
internal sealed record SealerTrouble(int Code, string Text)
{
    public CommandException ToError() => new(Code, $"this device cannot seal: {Text}");
}

/// <summary>The state that <c>hhs sealer</c> shows to its operator.</summary>
/// <param name="Phase">The device's role, as far as the device knows.</param>
/// <param name="Device">The key id that an owner appoints.</param>
/// <param name="IsConnected">True if a connected peer syncs the space.</param>
internal sealed record SealerState(SealerPhase Phase, KeyId Device, bool IsConnected)
{
    /// <summary>The first 80 bits of the key id, which the page shows too. A member could search for a key that matches a short code.</summary>
    public string Code => string.Join(' ', Device.Hash.ToBytes().Take(10).Chunk(2).Select(Convert.ToHexString));

    /// <summary>The number of changes on this device that are not final.</summary>
    public int Unsealed { get; init; }

    /// <summary>The reason why the device cannot do its work, or null if it can.</summary>
    public SealerTrouble? Trouble { get; init; }

    public void Write(CommandContext context)
    {
        bool isStalled = Phase == SealerPhase.Sealing && Trouble is not null;
        string state = isStalled ? "stalled" : Phase.ToString().ToLowerInvariant();
        string summary = isStalled ? $"as the group's sealer, with the code {Code}" : Explain(context.DataDirectory);
        List<string> lines = [$"{state,-11}{summary}"];
        if (!IsConnected) lines.Add("offline    no relay or other peer syncs the space with this device");
        if (isStalled && Unsealed > 0) lines.Add($"backlog    {Unsealed} of the changes that have arrived are not final");
        if (Trouble is not null) lines.Add($"trouble    {Trouble.Text}");
        context.Report.TryWrite(() => new JsonObject
        {
            ["event"] = "sealer", ["state"] = state, ["connected"] = IsConnected, ["device"] = $"{Device}", ["code"] = Code,
            ["unsealed"] = Unsealed, ["trouble"] = Trouble?.Text,
        }, () => string.Join('\n', lines));
    }

    private string Explain(string folder) => Phase switch
    {
        SealerPhase.Waiting => $"for an owner to confirm this sealer in the app, under Members. It must show the code {Code}",
        SealerPhase.Sealing => $"the group's changes, with the code {Code}",
        SealerPhase.Replaced => $"by another sealer. This device still reads everything, and an owner can confirm it again, by the code {Code}",
        _ => $"from the group, or not allowed to write. To start again, stop the sealer, delete {folder}, and use a new invitation to write",
    };
}
