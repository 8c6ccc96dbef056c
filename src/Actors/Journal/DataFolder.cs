using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Creates the folder for a node's store and identity. Git must ignore both, because anyone with the identity file can act as the node.</summary>
internal static class DataFolder
{
    /// <summary>Creates the folder and a .gitignore in it, if they do not exist.</summary>
    /// <exception cref="JournalException">The folder belongs to a device.</exception>
    public static void Prepare(string folder)
    {
        if (new DeviceFiles(folder).IsOnlyStore)
            throw new JournalException(JournalFault.ForeignSchema, $"{folder} is the folder of an app's HhsPeer: give the node a folder of its own.");
        try
        {
            // Only the owner may access a new folder, because most objects in a store are not encrypted.
            OwnerAccess.CreateFolder(folder);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            string message = $"The data folder {folder} (hhs.data-directory) cannot be made: {failure.Message}";
            throw failure is IOException ? new IOException(message, failure) : new UnauthorizedAccessException(message, failure);
        }
        string gitignore = Path.Combine(folder, ".gitignore");
        if (!File.Exists(gitignore)) WriteGitignore(folder, gitignore);
        if (OperatingSystem.IsWindows()) Repair(new(folder), gitignore);
    }

    // A folder that also has the user's own files keeps its permissions.
    [SupportedOSPlatform("windows")]
    private static void Repair(DirectoryInfo folder, string gitignore)
    {
        bool isOwn = new FileInfo(gitignore) is { Exists: true } file && file.Length == AllFiles.Length;
        if (isOwn && OwnerAccess.TryRepair(folder)) return;
        foreach (var own in NodeFilePatterns.Split('\n', StringSplitOptions.RemoveEmptyEntries).SelectMany(folder.GetFiles)) OwnerAccess.TryRepair(own);
    }

    private static void WriteGitignore(string folder, string gitignore)
    {
        // In an empty folder, git is told to ignore everything.
        // Otherwise it ignores only the node's files, because the other files may be the user's own work.
        string ignored = Directory.EnumerateFileSystemEntries(folder).Any() ? NodeFilePatterns : AllFiles;
        try
        {
            using var file = new StreamWriter(new FileStream(gitignore, FileMode.CreateNew));
            file.Write(ignored);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Ignored: either another process has just created the .gitignore, or the folder is read-only.
            // Opening the store reports a read-only folder with a better message.
        }
    }

    /// <summary>The name of the file with the passwords of the databases that have SQL copies.</summary>
    public const string SqlPasswordsName = "sql-passwords.json";

    private const string AllFiles = "*\n";

    private const string NodeFilePatterns =
        SqlPasswordsName + "*\nidentity.json*\nstore.db*\nrecovery.key\noperator-secret*\ntracker.announcements*\ncontrol.sock\nnode.snapshot-*\n";
}
