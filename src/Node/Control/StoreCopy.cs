using Hhs.Actors;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <summary>Runs a read-only command on a temporary copy of a store that another process has locked.</summary>
/// <remarks>
/// This is needed when that process is an app that embeds the library.
/// Commands cannot be forwarded to such an app, because only the <c>hhs</c> tool implements them.
/// </remarks>
internal static class StoreCopy
{
    private static readonly AsyncLocal<(string Folder, string Of)?> Ambient = new();

    /// <summary>The folder of the copy that the current command uses instead of the data folder, or null if the command uses no copy.</summary>
    public static string? Folder => Ambient.Value?.Folder;

    /// <summary>
    /// The real data folder, if the current command runs on a temporary copy of the store; otherwise null.
    /// The identity file is read from there, because it is not copied.
    /// </summary>
    public static string? Original => Ambient.Value?.Of;

    /// <summary>Copies the store, runs the command on the copy, and deletes the copy. Returns the exit code.</summary>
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

    /// <summary>How long a read-only command waits for the store's lock before it reads a copy.</summary>
    public static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(5);
}
