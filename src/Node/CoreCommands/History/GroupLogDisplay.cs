using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Groups;

namespace Hhs.Node;

/// <summary>Prints the output of <c>hhs log</c> for a group: the seals of its roster, and then the final writes that this device still has.</summary>
internal static class GroupLogDisplay
{
    public static void Write(Report report, GroupEvents events)
    {
        foreach (var seal in events.Seals)
            report.Write(() => JsonOf(seal), () => $"{seal.Id}  {Short(seal.Person)}  {seal.Action}: {Report.Visible(seal.Text)}");
        foreach (var write in events.Writes) report.Write(() => JsonOf(write), () => TextOf(write));
    }

    private static JsonObject JsonOf(GroupEvents.Seal seal) => new()
    {
        ["entry"] = seal.Id.ToString(), ["log"] = "roster", ["author"] = seal.Person, ["action"] = seal.Action, ["says"] = seal.Text,
        ["time"] = seal.Time is > 0 and <= SecondsMax ? DateTimeOffset.FromUnixTimeSeconds(seal.Time).ToString("u", CultureInfo.InvariantCulture) : null,
    };

    private static JsonObject JsonOf(GroupEvents.Write write) => new()
    {
        ["entry"] = write.Id.ToString(), ["log"] = "writes", ["author"] = write.Person, ["counts"] = write.IsLive,
        ["payload"] = JsonLine.From(write.Transaction),
    };

    // The reference to an attachment contains its key, so the text leaves it out.
    private static string TextOf(GroupEvents.Write write) =>
        $"{write.Id}  {Short(write.Person)}  {(write.IsLive ? "" : "VOID  ")}{Report.Visible(AttachmentNames.RedactReferences(write.Transaction).ToString())}";

    private static string Short(string key) => key[..Math.Min(8, key.Length)];

    private const long SecondsMax = 253_402_300_799;   // The end of the year 9999. A sealer can state any time.
}
