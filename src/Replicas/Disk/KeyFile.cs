namespace Hhs.Actors.Journal;

/// <summary>The second half of a recovery phrase, in a file that only its owner may read.</summary>
/// <param name="path">The file.</param>
internal sealed class KeyFile(string path) : IKeyFile
{
    /// <summary>Its name in a data folder.</summary>
    public const string FileName = "recovery.key";

    /// <summary>The name of a node's SQLite store there.</summary>
    public const string NodeStore = "store.db";

    /// <summary>The file of a data folder; null without one.</summary>
    public static KeyFile? In(string? directory) => directory is null ? null : new(Path.GetFullPath(Path.Combine(directory, FileName)));

    /// <summary>The file of a SQLite store. An app can have several stores in one folder.</summary>
    public static KeyFile Beside(string store) => Path.GetFileName(store) == NodeStore ? In(Path.GetDirectoryName(store))! : new(store + ".key");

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
            return [];   // erased meanwhile
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Failed("read", failure);
        }
    }

    public void Write(byte[] key) => Change("written", () =>
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.ReadWrite };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var file = new FileStream(path, options);
        file.Write(key);
        FileFlush.Flush(file);
        FolderFlush.Flush(Path.GetDirectoryName(file.Name)!);
    });

    public void Erase() => Change("erased", () =>
    {
        if (!File.Exists(path)) return;
        // In place: the blocks of a file that is only deleted keep their bytes.
        using (var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Write(new byte[Math.Min(file.Length, BytesMax)]);
            FileFlush.Flush(file);
        }
        File.Delete(path);
    });

    private void Change(string how, Action change)
    {
        try
        {
            change();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Failed(how, failure);
        }
    }

    private JournalException Failed(string how, Exception failure) => new(
        failure is IOException ? JournalFault.InputOutput : JournalFault.Unwritable,
        $"The file {path} has half of your recovery phrase, and cannot be {how}: {failure.Message}", failure);

    private const int BytesMax = 4096;
}
