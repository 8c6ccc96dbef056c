using System.Collections.Concurrent;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stores the time of the newest mark of each line. Any thread that may use the store may call this class.</summary>
internal sealed class MarkLines(IJournal journal)
{
    private readonly SettingsBuffer _settings = new(journal);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _known = new(StringComparer.Ordinal);

    /// <summary>Returns false if the store is older than the mark.</summary>
    public bool Has(StoreMark mark)
    {
        if (mark.Time <= _known.GetValueOrDefault(mark.Line)) return true;
        if (Read(ServerKeys.MarkLine + mark.Line) is { } stored && mark.Time <= (_known[mark.Line] = stored)) return true;
        return mark.Time <= Read(ServerKeys.ForgottenLines);
    }

    /// <summary>Returns true if a line other than the given one has a mark that is later than a time.</summary>
    public bool HasLater(DateTimeOffset time, string? except) =>
        journal.Settings(ServerKeys.MarkLine).Any(line => line.Key != ServerKeys.MarkLine + except && Parse(line.Value) > time);

    public void Put(StoreMark mark) => _settings.Write(ToSetting(ServerKeys.MarkLine + mark.Line, mark.Time));

    /// <summary>Deletes the oldest lines beyond the limit. All marks up to their time then count as known.</summary>
    public void Trim()
    {
        var lines = journal.Settings(ServerKeys.MarkLine).Select(line => (line.Key, Time: Parse(line.Value)));
        var oldest = lines.OrderByDescending(line => line.Time).Skip(LinesMax).ToList();
        if (oldest.Count == 0) return;
        var forgottenUntil = new[] { oldest[0].Time, Read(ServerKeys.ForgottenLines) ?? default }.Max();
        _settings.Write([ToSetting(ServerKeys.ForgottenLines, forgottenUntil), .. oldest.Select(line => (line.Key, (byte[]?)null))]);
    }

    private DateTimeOffset? Read(string key) => _settings.Get(key) is { } stored ? Parse(stored) : null;

    private static DateTimeOffset Parse(ReadOnlyMemory<byte> bytes) => RecoveryState.ParseTime(Encoding.UTF8.GetString(bytes.Span));

    private static (string Name, byte[]? Value) ToSetting(string key, DateTimeOffset time) => (key, Encoding.UTF8.GetBytes($"{time.UtcTicks}"));

    public const int LinesMax = 256;
}
