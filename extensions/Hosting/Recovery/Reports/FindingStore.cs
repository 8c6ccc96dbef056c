using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

internal enum FindingOutcome
{
    Added,
    Known,
    NoRoom,
}

/// <summary>Stores the findings of the recovery's report, one setting each. Any thread that may use the store may call this class.</summary>
/// <remarks>
/// The findings to review have a limit of their own, so that the others cannot crowd them out.
/// One user's devices get at most half of the room that the other findings leave, because a modified client can list anything.
/// </remarks>
internal sealed class FindingStore(IJournal journal)
{
    private readonly Lock _lock = new();
    private readonly SettingsBuffer _settings = new(journal);

    /// <summary>True if the findings to review take a quarter of their room.</summary>
    public bool IsCrowded => CountOf(CountKey(needsReview: true)) >= CountMax / 4;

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
            int count = CountOf(CountKey(finding.NeedsReview));
            int share = finding.ListedBy is null ? 0 : CountOf(ShareKey(finding.ListedBy));
            if (count + share >= CountMax || finding.Contents?.Length > ContentsLengthMax) return FindingOutcome.NoRoom;
            List<(string, byte[]?)> changes = [(key, ToBytes(finding)), CountSetting(CountKey(finding.NeedsReview), count + 1)];
            if (finding.ListedBy is not null) changes.Add(CountSetting(ShareKey(finding.ListedBy), share + 1));
            _settings.Write(changes);
            return FindingOutcome.Added;
        }
    }

    public List<RecoveryFinding> ReadAll() => [.. journal.Settings(ServerKeys.Finding).Select(found => Parse(found.Value)).OrderBy(finding => finding.Time)];

    public void Delete(IEnumerable<RecoveryFinding> findings)
    {
        foreach (var group in findings.GroupBy(finding => finding.NeedsReview)) Delete([.. group.Select(KeyOf)], needsReview: group.Key);
    }

    private void Delete(HashSet<string> keys, bool needsReview)
    {
        lock (_lock)
        {
            var stored = journal.Settings(PrefixOf(needsReview)).ToLookup(found => keys.Contains(found.Key), found => found.Value);
            var freed = stored[true].Select(bytes => Parse(bytes).ListedBy).OfType<string>().CountBy(ShareKey);
            _settings.Write(
            [
                .. keys.Order(StringComparer.Ordinal).Select(key => (key, (byte[]?)null)),
                .. freed.Select(share => CountSetting(share.Key, CountOf(share.Key) - share.Value)),
                CountSetting(CountKey(needsReview), stored[false].Count()),
            ]);
        }
    }

    // The count saves reading all findings for each new one. Instances can overwrite each other's count, so the limit is not exact in a cluster.
    private int CountOf(string key) => _settings.Get(key) is { } stored && int.TryParse(stored.Span, out int count) ? count : 0;

    private static (string Name, byte[]? Value) CountSetting(string key, int count) => (key, count > 0 ? Encoding.UTF8.GetBytes($"{count}") : null);

    private static string CountKey(bool needsReview) => $"{ServerKeys.FindingCount}{(needsReview ? 1 : 0)}";

    private static string ShareKey(string userId) => $"{ServerKeys.FindingShare}{DeviceProgress.HashOf(OneLine(userId))}";

    private static string PrefixOf(bool needsReview) => $"{ServerKeys.Finding}{(needsReview ? 1 : 0)}/";

    private static string PrefixOf(bool needsReview, string collection) => $"{PrefixOf(needsReview)}{DeviceProgress.HashOf(collection)}/";

    private static string KeyOf(RecoveryFinding finding) =>
        PrefixOf(finding.NeedsReview, finding.Collection) + ContentHash.Of(ToBytes(finding with { Time = default, ListedBy = null }));

    private static byte[] ToBytes(RecoveryFinding finding) => Encoding.UTF8.GetBytes(string.Join('\n',
        $"{(int)finding.Kind}", $"{finding.Time.UtcTicks}", finding.Collection, OneLine(finding.Description), OneLine(finding.ListedBy), finding.Contents));

    private static string OneLine(string? text) => text?.ReplaceLineEndings(" ") ?? "";

    private static RecoveryFinding Parse(ReadOnlyMemory<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes.Span).Split('\n', 6);
        return new(Enum.Parse<RecoveryFindingKind>(parts[0]), parts[2], parts[3], RecoveryState.ParseTime(parts[1]))
        {
            ListedBy = parts[4].Length == 0 ? null : parts[4],
            Contents = parts[5].Length == 0 ? null : parts[5],
        };
    }

    public const int CountMax = 1000, ContentsLengthMax = 64 << 10;
}
