using System.Globalization;
using Hhs.Actors.Node;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Progress of fetching your private objects: one line that is written over in a terminal, and nothing elsewhere.</summary>
internal sealed class FetchingLine(Report report)
{
    private int _length;

    public void Tell(HomeFetch.Arriving arriving)
    {
        if (!report.Terminal) return;
        var (number, of, name, entries) = arriving;
        string text = string.Create(CultureInfo.InvariantCulture, $"fetching {number} of {of}: {Report.Visible(name)}, {entries:N0} entries");
        Console.Out.Write($"\r{text.PadRight(_length)}");
        _length = text.Length;
    }

    public void Clear()
    {
        if (_length > 0) Console.Out.Write($"\r{new string(' ', _length)}\r");
        _length = 0;
    }
}
