using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The file that stores the second half of the user's recovery phrase, separately from the database. Only the file's owner may read it.</summary>
/// <param name="path">The file's path.</param>
internal sealed class KeyFile(string path) : IKeyFile
{
    /// <summary>The name of the key file in a data folder.</summary>
    public const string FileName = "recovery.key";

    /// <summary>The name of a node's SQLite store in a data folder.</summary>
    public const string NodeStore = "store.db";

    /// <summary>Returns the key file of a data folder, or null if the folder is null.</summary>
    public static KeyFile? In(string? directory) => directory is null ? null : new(Path.GetFullPath(Path.Combine(directory, FileName)));

    /// <summary>
    /// Returns the recovery key file that belongs to a SQLite store. Each store has its own key file, because an app can have several stores in one folder.
    /// </summary>
    public static KeyFile ForStore(string store) => Path.GetFileName(store) == NodeStore ? In(Path.GetDirectoryName(store))! : new(store + ".key");

    public string Name => path;

    public byte[] Read()
    {
        try
        {
            if (!File.Exists(path)) return [];
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] bytes = new byte[BytesMax];
            return bytes[..file.ReadAtLeast(bytes, BytesMax, throwOnEndOfStream: false)];
        }
        catch (FileNotFoundException)
        {
            return [];   // The file was deleted after the File.Exists check, so treat it as missing.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Failed("read", failure);
        }
    }

    public void Write(byte[] key) => Change("written", () =>
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.ReadWrite };
        using var file = OwnerAccess.Open(path, options);
        file.Write(key);
        FileFlush.Flush(file);
        FolderFlush.Flush(Path.GetDirectoryName(file.Name)!);
    });

    public void Erase() => Change("erased", () =>
    {
        if (!File.Exists(path)) return;
        // Overwrite the file first, because deleting it would leave its bytes on the disk.
        using (var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Write(new byte[Math.Min(file.Length, BytesMax)]);
            FileFlush.Flush(file);
        }
        File.Delete(path);
    });

    private void Change(string action, Action change)
    {
        try
        {
            change();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Failed(action, failure);
        }
    }

    private JournalException Failed(string action, Exception failure) => new(
        failure is IOException ? JournalFault.InputOutput : JournalFault.Unwritable,
        $"The file {path} has half of your recovery phrase, and cannot be {action}: {failure.Message}", failure);

    private const int BytesMax = 4096;
}
