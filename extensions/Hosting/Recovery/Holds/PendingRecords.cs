using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stores the changes of one user's rights that wait for the end of a recovery. The caller holds the user's lock.</summary>
internal sealed class PendingRecords(IJournal journal, ContentHash user)
{
    /// <summary>Whether the access callback must be asked again about all the user's rights.</summary>
    public bool NeedsRefresh
    {
        get => journal.TryGetSetting(RefreshKey, out _);
        set => new SettingsBuffer(journal).Put(RefreshKey, value ? "1"u8.ToArray() : null);
    }

    /// <summary>The keys to revoke, each as a right with that key as its only writer.</summary>
    public List<DeviceRight> Revocations => [.. journal.Settings(RevocationPrefix).Select(setting => Parse(Encoding.UTF8.GetString(setting.Value.Span)))];

    private string RefreshKey => $"{ServerKeys.PendingRights}{user}/refresh";

    private string RevocationPrefix => $"{ServerKeys.PendingRights}{user}/revoke/";

    /// <summary>Returns the users who have any record.</summary>
    public static List<ContentHash> ReadUsers(IJournal journal) => [.. journal.Settings(ServerKeys.PendingRights)
        .Select(setting => ContentHash.Parse(setting.Key.AsSpan(ServerKeys.PendingRights.Length, ContentHash.TextLength))).Distinct()];

    public bool IsRevoked(string name, KeyId writer) => journal.TryGetSetting(KeyOf(name, writer), out _);

    public void AddRevocation(DeviceRight right, KeyId writer) =>
        journal.PutSetting(KeyOf(right.Name, writer), Encoding.UTF8.GetBytes($"{right.Device} {right.Object} {writer} {right.DeferredKey} {right.Name}"));

    /// <summary>Deletes one of the <see cref="Revocations"/>.</summary>
    public void DeleteRevocation(DeviceRight right) => journal.PutSetting(KeyOf(right.Name, right.Writer!.Value), null);

    private string KeyOf(string name, KeyId writer) => $"{RevocationPrefix}{name}\t{writer}";

    private static DeviceRight Parse(string text)
    {
        string[] parts = text.Split(' ', 5);
        return new(KeyId.Parse(parts[0]), parts[4], ContentHash.Parse(parts[1]), KeyId.Parse(parts[2])) { DeferredKey = parts[3] is "" ? null : parts[3] };
    }
}
