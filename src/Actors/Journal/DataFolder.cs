namespace Hhs.Actors.Journal;

/// <summary>The folder of a node's store and identity. In a checkout, git is to leave them alone: whoever has the identity's file is the node.</summary>
internal static class DataFolder
{
    /// <summary>Makes the folder if it is not there, and a .gitignore in it if it has none.</summary>
    public static void Prepare(string folder)
    {
        try
        {
            // A new one is its owner's alone: most objects in a store are plain text.
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
            else Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            string why = $"The data folder {folder} (hhs.data-directory) cannot be made: {failure.Message}";
            throw failure is IOException ? new IOException(why, failure) : new UnauthorizedAccessException(why, failure);
        }
        string list = Path.Combine(folder, ".gitignore");
        if (File.Exists(list)) return;
        // What else is in the folder can be somebody's own work, which is to be seen.
        string ignored = Directory.EnumerateFileSystemEntries(folder).Any() ? Ours : "*\n";
        try
        {
            using var file = new StreamWriter(new FileStream(list, FileMode.CreateNew));
            file.Write(ignored);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Somebody has made one meanwhile, or the folder cannot be written to, which the store says better.
        }
    }

    private const string Ours = "identity.json*\nstore.db*\nrecovery.key\ntracker.announcements*\ncontrol.sock\n";
}
