using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stores one user's counts, except the daily one. Each value has decimal numbers, separated by spaces.</summary>
internal sealed class QuotaRecords(IJournal journal, ContentHash user)
{
    private readonly SettingsBuffer _settings = new(journal);

    private string ReturnedKey => $"{ServerKeys.ReturnedBytes}{user}";

    private string MergesPrefix => $"{ServerKeys.MergeBytes}{user}/";

    /// <summary>Adds to the bytes that the user has sent after a restore, and returns the sum. Only the count of the last recovery is kept.</summary>
    public long AddReturnedBytes(long recovery, long bytes)
    {
        long earlier = Read(_settings.Get(ReturnedKey)) is [var counted, var count] && counted == recovery ? count : 0;
        if (bytes > 0) _settings.Write((ReturnedKey, Write(recovery, earlier + bytes)));
        return earlier + bytes;
    }

    /// <summary>Adds to the memory of the user's merges in each object, and returns the sum for all objects that still exist.</summary>
    public long AddMergeBytes(IReadOnlyDictionary<ContentHash, long> added)
    {
        string prefix = MergesPrefix;
        var counts = journal.Settings(prefix).ToDictionary(setting => ContentHash.Parse(setting.Key.AsSpan(prefix.Length)), setting => Read(setting.Value)[0]);
        foreach (var (id, bytes) in added) counts[id] = counts.GetValueOrDefault(id) + bytes;
        HashSet<ContentHash> dropped = [.. counts.Keys.Where(id => !journal.Contains(id, id))];
        _settings.Write(added.Keys.Union(dropped).Select(id => (prefix + id, dropped.Contains(id) ? null : Write(counts[id]))));
        return counts.Where(count => !dropped.Contains(count.Key)).Sum(count => count.Value);
    }

    private static long[] Read(ReadOnlyMemory<byte>? value) =>
        value is { } text ? [.. Encoding.ASCII.GetString(text.Span).Split(' ').Select(number => long.Parse(number, CultureInfo.InvariantCulture))] : [];

    private static byte[] Write(params long[] numbers) => Encoding.ASCII.GetBytes(string.Join(' ', numbers));
}
