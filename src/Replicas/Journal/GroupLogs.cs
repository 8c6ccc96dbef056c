using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Lists the local logs of groups. Each is an object in the journal, and a setting that is written before its first entry.</summary>
/// <remarks>
/// A log's id starts with a fixed mark, and is not the hash of an entry. So any code can tell a log by its id alone,
/// and no peer can make a create entry for it.
/// </remarks>
internal static class GroupLogs
{
    /// <summary>One log of a group.</summary>
    /// <param name="Group">The group's id.</param>
    /// <param name="Generation">Tells a log from an earlier one of the same name, whose deletion may be unfinished.</param>
    /// <param name="Name">The name that the group has given to the log.</param>
    internal sealed record Listed(ContentHash Group, long Generation, string Name)
    {
        public string Setting => SettingOf(Group, Generation, Name);

        /// <summary>The id of the log's object in the journal.</summary>
        public ContentHash Id { get; } = IdOf(SettingOf(Group, Generation, Name));
    }

    public static bool IsLog(ContentHash id)
    {
        Span<byte> bytes = stackalloc byte[ContentHash.SizeBytes];
        id.CopyTo(bytes);
        return bytes.StartsWith(Mark);
    }

    /// <summary>Returns the logs of one group. After a crash, some may have no entries.</summary>
    public static IReadOnlyList<Listed> Of(IJournal journal, ContentHash group) => Read(journal, $"{StoreKeys.GroupLog}{group}/");

    /// <summary>Returns the logs of all groups, by group.</summary>
    public static ILookup<ContentHash, Listed> All(IJournal journal) => Read(journal, StoreKeys.GroupLog).ToLookup(log => log.Group);

    /// <summary>Maps the id of each log to the id of its group.</summary>
    public static Dictionary<ContentHash, ContentHash> GroupsByLog(IJournal journal) =>
        Read(journal, StoreKeys.GroupLog).ToDictionary(log => log.Id, log => log.Group);

    /// <summary>Lists new logs. Call it before their first entries are stored.</summary>
    public static void Add(IJournal journal, IEnumerable<Listed> logs) =>
        journal.PutSettings([.. logs.Select(log => new KeyValuePair<string, ReadOnlyMemory<byte>?>(log.Setting, new byte[] { 1 }))]);

    public static void Drop(IJournal journal, Listed log)
    {
        journal.Drop(log.Id);
        journal.PutSetting(log.Setting, null);
    }

    /// <summary>Deletes any object, and its logs if it is a group. A log's own id is ignored, because a peer's data can name any id.</summary>
    public static void DropWithLogs(IJournal journal, ContentHash id)
    {
        if (IsLog(id)) return;
        // The logs go first. After a crash, the object is then still listed, and can be deleted again.
        foreach (var log in Of(journal, id)) Drop(journal, log);
        journal.Drop(id);
    }

    /// <summary>Returns the size of an object together with the given logs.</summary>
    public static long BytesOf(IJournal journal, ContentHash id, IEnumerable<Listed> logs) => journal.BytesOf(id) + logs.Sum(log => journal.BytesOf(log.Id));

    private static List<Listed> Read(IJournal journal, string prefix)
    {
        List<Listed> logs = [];
        foreach (var (setting, _) in journal.Settings(prefix))
        {
            string text = setting[StoreKeys.GroupLog.Length..];
            if (text.Length <= ContentHash.TextLength || !ContentHash.TryParse(text.AsSpan(0, ContentHash.TextLength), out var group)) continue;
            if (text[ContentHash.TextLength..].Split('/', 3) is not ["", var number, var name]) continue;
            if (long.TryParse(number, CultureInfo.InvariantCulture, out long generation)) logs.Add(new(group, generation, name));
        }
        return logs;
    }

    private static string SettingOf(ContentHash group, long generation, string name) =>
        string.Create(CultureInfo.InvariantCulture, $"{StoreKeys.GroupLog}{group}/{generation}/{name}");

    private static ContentHash IdOf(string setting)
    {
        byte[] bytes = ContentHash.Of(Encoding.UTF8.GetBytes(setting)).ToBytes();
        Mark.CopyTo(bytes);
        return ContentHash.FromDigest(bytes);
    }

    // Finding a create entry whose hash starts with these 96 bits is infeasible.
    private static ReadOnlySpan<byte> Mark => "hhs-grouplog"u8;
}
