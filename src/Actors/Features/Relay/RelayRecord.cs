using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Persistent record of a hosted object: the store setting <c>relay/ID</c>, which holds the owner's key id and the time of last use.</summary>
internal static class RelayRecord
{
    /// <summary>
    /// Returns the hosted objects that the store records. An object with zero bytes is being fetched, or its fetch was unfinished when the relay stopped.
    /// </summary>
    public static IReadOnlyList<HostedObject> Load(IJournal journal)
    {
        var hosted = new List<HostedObject>();
        var attachments = AttachmentIndex.All(journal);
        var logs = GroupLogs.All(journal);
        foreach (var (name, text) in journal.Settings(StoreKeys.Relay))
        {
            if (TryRead(name, text) is not { } parsed) continue;
            if (attachments.TryGetValue(parsed.Id, out int pieces)) parsed = parsed with { Pieces = pieces };
            hosted.Add(parsed.WithStoredBytes(GroupLogs.BytesOf(journal, parsed.Id, logs[parsed.Id])));
        }
        return hosted;
    }

    /// <summary>Removes the relay records that cannot be parsed.</summary>
    public static void RemoveUnreadable(IJournal journal)
    {
        foreach (var (name, text) in journal.Settings(StoreKeys.Relay)) if (TryRead(name, text) is null) journal.PutSetting(name, null);
    }

    /// <summary>Returns whether the object is hosted or being fetched.</summary>
    public static bool Exists(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.Relay + id, out _);

    public static void Save(IJournal journal, HostedObject hosted)
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{hosted.Owner} {hosted.LastUsed.ToUnixTimeSeconds()}");
        journal.PutSetting(StoreKeys.Relay + hosted.Id, Encoding.UTF8.GetBytes(text));
    }

    public static void Remove(IJournal journal, ContentHash id) => journal.PutSetting(StoreKeys.Relay + id, null);

    private static HostedObject? TryRead(string name, ReadOnlyMemory<byte> text)
    {
        if (!ContentHash.TryParse(name.AsSpan(StoreKeys.Relay.Length), out var id)) return null;
        if (Encoding.UTF8.GetString(text.Span).Split(' ') is not [var key, var seconds]) return null;
        if (!KeyId.TryParse(key, out var owner)) return null;
        if (!long.TryParse(seconds, CultureInfo.InvariantCulture, out long unixSeconds) || unixSeconds is < 0 or >= SecondsMax) return null;
        return new(id, owner, DateTimeOffset.FromUnixTimeSeconds(unixSeconds));
    }

    private const long SecondsMax = 253_402_300_799;   // This is the end of the year 9999, in Unix seconds.
}
