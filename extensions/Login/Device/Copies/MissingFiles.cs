using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The files on this device that the server still needs for one collection, after the user has lost all access to it.</summary>
/// <remarks>The list comes from the server. It is stored, because it keeps the files of a wiped copy from being freed.</remarks>
internal sealed class MissingFiles(string name, IJournal journal)
{
    /// <summary>The ids of the files, or null if the server has sent no list.</summary>
    public IReadOnlyList<ContentHash>? Ids { get; set; } =
        journal.TryGetSetting(RefusedReferences.MissingPrefix + name, out var stored) ? Parse(stored.Span) : null;

    /// <summary>Whether the server's last list was full, so that it may lack further files.</summary>
    public bool IsPartial { get; set; }

    public int Count => Ids?.Count ?? 0;

    public (string Name, byte[]? Value) Setting => (Removal.Name, Ids is null ? null : Encoding.ASCII.GetBytes(string.Join(' ', Ids)));

    public (string Name, byte[]? Value) Removal => (RefusedReferences.MissingPrefix + name, null);

    private static ContentHash[] Parse(ReadOnlySpan<byte> bytes) =>
        [.. Encoding.ASCII.GetString(bytes).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(id => ContentHash.Parse(id))];
}
