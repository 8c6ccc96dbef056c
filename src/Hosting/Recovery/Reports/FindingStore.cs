using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;

namespace Hhs.Hosting;

internal enum FindingOutcome
{
    Added,
    Known,
    NoRoom,
}

/// <summary>Stores the findings of the recovery's report, one setting each. Any thread that may use the store may call this class.</summary>
/// <remarks>The findings to review have a limit of their own, so that the others cannot crowd them out.</remarks>
internal sealed class FindingStore(IJournal journal)
{
    private readonly Lock _lock = new();
    private readonly SettingsBuffer _settings = new(journal);

    /// <summary>Deletes the findings about a deleted collection, because they have its name, and can have its data.</summary>
    public static void DeleteAbout(IJournal journal, string collection)
    {
        var stored = journal.Settings(PrefixOf(needsReview: true, collection)).Concat(journal.Settings(PrefixOf(needsReview: false, collection)));
        new FindingStore(journal).Delete(stored.Select(found => Parse(found.Value)));
    }

    public FindingOutcome Add(RecoveryFinding finding)
    {
        string key = KeyOf(finding);
        lock (_lock)
        {
            if (_settings.Get(key) is not null) return FindingOutcome.Known;
            int count = CountOf(finding.NeedsReview);
            if (count >= CountMax || finding.Contents?.Length > ContentsLengthMax) return FindingOutcome.NoRoom;
            _settings.Write((key, ToBytes(finding)), CountSetting(finding.NeedsReview, count + 1));
            return FindingOutcome.Added;
        }
    }

    public List<RecoveryFinding> ReadAll() => [.. journal.Settings(Prefix).Select(found => Parse(found.Value)).OrderBy(finding => finding.Time)];

    public void Delete(IEnumerable<RecoveryFinding> findings)
    {
        foreach (var group in findings.GroupBy(finding => finding.NeedsReview)) Delete([.. group.Select(KeyOf)], needsReview: group.Key);
    }

    private void Delete(HashSet<string> keys, bool needsReview)
    {
        lock (_lock)
        {
            int remaining = journal.Settings(PrefixOf(needsReview)).Count(found => !keys.Contains(found.Key));
            _settings.Write([.. keys.Order(StringComparer.Ordinal).Select(key => (key, (byte[]?)null)), CountSetting(needsReview, remaining)]);
        }
    }

    // The count saves reading all findings for each new one. Instances can overwrite each other's count, so the limit is not exact in a cluster.
    private int CountOf(bool needsReview) => _settings.Get(CountKey(needsReview)) is { } stored && int.TryParse(stored.Span, out int count) ? count : 0;

    private static (string Name, byte[]? Value) CountSetting(bool needsReview, int count) => (CountKey(needsReview), Encoding.UTF8.GetBytes($"{count}"));

    private static string CountKey(bool needsReview) => $"{StoreKeys.Recovery}count/{(needsReview ? 1 : 0)}";

    private static string PrefixOf(bool needsReview) => $"{Prefix}{(needsReview ? 1 : 0)}/";

    private static string PrefixOf(bool needsReview, string collection) => $"{PrefixOf(needsReview)}{DeviceProgress.HashOf(collection)}/";

    private static string KeyOf(RecoveryFinding finding) =>
        PrefixOf(finding.NeedsReview, finding.Collection) + ContentHash.Of(ToBytes(finding with { Time = default }));

    private static byte[] ToBytes(RecoveryFinding finding) => Encoding.UTF8.GetBytes(string.Join('\n',
        $"{(int)finding.Kind}", $"{finding.Time.UtcTicks}", finding.Collection, finding.Description.ReplaceLineEndings(" "), finding.Contents));

    private static RecoveryFinding Parse(ReadOnlyMemory<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes.Span).Split('\n', 5);
        return new(Enum.Parse<RecoveryFindingKind>(parts[0]), parts[2], parts[3], RecoveryState.ParseTime(parts[1]))
        {
            Contents = parts[4].Length == 0 ? null : parts[4],
        };
    }

    public const int CountMax = 1000, ContentsLengthMax = 64 << 10;

    private const string Prefix = StoreKeys.Recovery + "finding/";
}
