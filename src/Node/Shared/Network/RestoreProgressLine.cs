using System.Globalization;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Shows the progress of downloading the user's private objects, on one line that is overwritten. The line is only shown in a terminal.</summary>
internal sealed class RestoreProgressLine(Report report)
{
    private int _length;

    public void Update(HomeFetch.ObjectFetchProgress progress)
    {
        if (!report.Terminal) return;
        var (number, total, name, entries) = progress;
        string text = string.Create(CultureInfo.InvariantCulture, $"fetching {number} of {total}: {Report.Visible(name)}, {entries:N0} entries");
        Console.Out.Write($"\r{text.PadRight(_length)}");
        _length = text.Length;
    }

    public void Clear()
    {
        if (_length > 0) Console.Out.Write($"\r{new string(' ', _length)}\r");
        _length = 0;
    }
}
