using System.Globalization;
using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <summary>Prints the status of a running node. In a terminal it overwrites one line, and otherwise it prints a new line for each change.</summary>
internal sealed class StatusLine(Report report)
{
    private (int Objects, int Parts, long Entries, int Peers)? _printed;

    public void Update(int objects, int parts, long entries, int peers)
    {
        if (_printed == (objects, parts, entries, peers)) return;
        _printed = (objects, parts, entries, peers);
        string partial = parts > 0 ? $"{parts} partial copies, " : "";
        string text = string.Create(CultureInfo.InvariantCulture, $"{objects} objects, {partial}{entries} entries, {peers} peers");
        if (report.Terminal) Report.IgnoreIoErrors(() => Console.Out.Write($"\r{text.PadRight(60)}"));
        else report.TryWrite(() =>
        {
            var json = new JsonObject { ["event"] = "status", ["objects"] = objects, ["entries"] = entries, ["peers"] = peers };
            if (parts > 0) json["parts"] = parts;
            return json;
        }, () => text);
    }

    /// <summary>Ends the status line, so that further output starts on a new line.</summary>
    public void End()
    {
        if (report.Terminal) Report.IgnoreIoErrors(Console.Out.WriteLine);
    }
}
