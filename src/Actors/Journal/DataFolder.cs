namespace Hhs.Actors.Journal;

/// <summary>Creates the folder for a node's store and identity. Git must ignore both, because anyone with the identity file can act as the node.</summary>
internal static class DataFolder
{
    /// <summary>Creates the folder and a .gitignore in it, if they do not exist.</summary>
    public static void Prepare(string folder)
    {
        try
        {
            // Only the owner may access a new folder, because most objects in a store are not encrypted.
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
        // Other files in the folder may be the user's own work, so git must still see them.
        string ignored = Directory.EnumerateFileSystemEntries(folder).Any() ? Ours : "*\n";
        try
        {
            using var file = new StreamWriter(new FileStream(list, FileMode.CreateNew));
            file.Write(ignored);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Another process has just created the file, or the folder is read-only. The store reports the latter with a better message.
        }
    }

    private const string Ours = "identity.json*\nstore.db*\nrecovery.key\ntracker.announcements*\ncontrol.sock\n";
}
