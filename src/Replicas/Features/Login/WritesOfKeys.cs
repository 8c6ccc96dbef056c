using System.Globalization;
using System.Text;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A query for the writes of some keys, as lines with each write's time, hash and payload. It reads the whole log.</summary>
/// <param name="Keys">The signing keys.</param>
/// <param name="Since">The earliest time that a write may claim, in Unix milliseconds. Writes without a time are listed too.</param>
/// <param name="Now">The caller's time.</param>
internal sealed record WritesOfKeys(IReadOnlyList<KeyId> Keys, long Since, long Now) : IObjectQuery
{
    public object Answer(ReplicatedObject target, DagVersion at)
    {
        var (log, stamps, lines) = (target.Scope.Log, EntryStamps.Of(target, Now), new List<string>());
        foreach (int entry in log.EntriesIn(at))
        {
            var (time, by) = stamps[entry];
            if (by.KeyId is not { } key || !Keys.Contains(key) || (time > 0 && time < Since)) continue;
            string payload = lines.Count < PayloadsMax ? Encoding.UTF8.GetString(target.Scope.TextOf(entry).Span) : "";
            lines.Add(string.Create(CultureInfo.InvariantCulture, $"{EntryStamps.TimeOf(time):u} {log.HashOf(entry)} {payload}"));
        }
        return lines.ToArray();
    }

    private const int PayloadsMax = 100;
}
