using Hhs.Actors.Journal;

namespace Hhs.Node.Control;

/// <summary>A copy of a store that another process holds, for commands that only read.</summary>
/// <remarks>An app with a node of its own takes no commands: those are this program's, and not the library's.</remarks>
internal static class StoreCopy
{
    private static readonly AsyncLocal<(string Folder, string Of)?> Ambient = new();

    /// <summary>The folder that takes the place of the data folder in the command that runs; null for none.</summary>
    public static string? Folder => Ambient.Value?.Folder;

    /// <summary>The data folder that the copy was taken from, which has the identity; null where there is no copy.</summary>
    public static string? Original => Ambient.Value?.Of;

    /// <summary>Runs a command on a copy of the store as it is now.</summary>
    public static async Task<int> ReadAsync(string dataDirectory, bool json, Func<Task<int>> command, CancellationToken cancel)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-copy-").FullName;
        try
        {
            SqliteBackup.Write(Path.Combine(dataDirectory, JournalStore.FileName), Path.Combine(folder, JournalStore.FileName), cancel);
            Failure.Warn(Console.Error, json, "another process has the store open, and takes no commands: this output is from a copy of it as it is now");
            Ambient.Value = (folder, dataDirectory);
            return await command();
        }
        finally
        {
            Ambient.Value = null;
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>How long such a command waits for the store itself.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
}
