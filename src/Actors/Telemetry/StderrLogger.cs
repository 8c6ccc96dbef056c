using System.Globalization;
using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>Writes the actors' log to standard error, so that standard output is left to the program.</summary>
internal sealed class StderrLogger : HandlerActor
{
    private readonly Dictionary<string, DateTime> _lastLogged = new(StringComparer.Ordinal);

    public StderrLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(e =>
        {
            if (!ShouldLog(e)) return;
            string time = e.Timestamp.ToUniversalTime().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
            string cause = e.Cause is null ? "" : $"\n{e.Cause}";
            Console.Error.WriteLine($"{time} {e.LogLevel().ToString()[..^5]} {EscapeControls(e.Message?.ToString() ?? "")}{cause}");
        });
    }

    // Returns false for a warning from outside this library if the same text was logged within the last minute.
    // Without this, Akka would warn twice a second while messages go to a node that is down.
    private bool ShouldLog(LogEvent e)
    {
        if (e.LogLevel() != LogLevel.WarningLevel || e.LogClass?.Namespace?.StartsWith("Hhs.", StringComparison.Ordinal) == true) return true;
        string text = e.Message?.ToString() ?? "";
        if (_lastLogged.TryGetValue(text, out var last) && e.Timestamp - last < RepeatInterval) return false;
        if (_lastLogged.Count >= RememberedMax) _lastLogged.Clear();
        _lastLogged[text] = e.Timestamp;
        return true;
    }

    /// <summary>Escapes control characters, so that text from a peer cannot send commands to the terminal.</summary>
    internal static string EscapeControls(string text)
    {
        if (!text.Any(char.IsControl)) return text;
        return string.Concat(text.Select(c => char.IsControl(c) ? $"\\u{(int)c:x4}" : c.ToString()));
    }

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);
    private const int RememberedMax = 100;
}
