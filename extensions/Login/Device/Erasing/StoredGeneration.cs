using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The server's encrypted record of a copy's generation. With it, the device can bring that generation back to a restored server.</summary>
internal static class StoredGeneration
{
    /// <summary>Returns the setting that stores a record, or that removes it if the record is null.</summary>
    public static (string Name, byte[]? Value) SettingFor(ContentHash id, string? record) =>
        (KeyOf(id), record is null ? null : Encoding.UTF8.GetBytes(record));

    /// <summary>Returns a copy's record, or an empty text.</summary>
    public static string Read(IJournal journal, ContentHash? id) =>
        id is { } copy && journal.TryGetSetting(KeyOf(copy), out var stored) ? Encoding.UTF8.GetString(stored.Span) : "";

    private static string KeyOf(ContentHash id) => $"{LoginDeviceKeys.GenerationRecord}{id}";
}
