using System.Security.Cryptography;
using Hhs.Actors;
using Hhs.Files;

namespace Hhs.Node;

/// <summary>
/// A temporary file that holds a copy of standard input or a pipe, and is deleted on disposal.
/// An import needs a seekable file, because it reads tables twice, and reads Excel workbooks from the end.
/// </summary>
internal sealed class SpooledInput : IDisposable
{
    private readonly FileStream _file;

    private SpooledInput(FileStream file) => _file = file;

    /// <summary>The path of the temporary file.</summary>
    public string Path => _file.Name;

    /// <summary>Copies standard input, a pipe or a device into a temporary file. Returns null for a regular file, which needs no copy.</summary>
    /// <param name="name">The path of the input, or - for standard input.</param>
    /// <param name="folder">The data folder, which gets the temporary file. The system's temporary folder may be too small, or not writable.</param>
    /// <param name="cancel">Cancels the wait for input.</param>
    public static async Task<SpooledInput?> ReadAsync(string name, string folder, CancellationToken cancel)
    {
        // Run the blocking calls on other threads, so that Ctrl-C can end the wait.
        // Opening a pipe blocks until it has a writer, and a read from a terminal cannot be cancelled.
        if (await Task.Run(() => Open(name), CancellationToken.None).WaitAsync(cancel) is not { } from) return null;
        DataFolder.Prepare(folder);
        foreach (string old in Directory.GetFiles(folder, Prefix + "*").Where(IsSpoolFile)) DeleteUnused(old);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Read };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        string path = System.IO.Path.Combine(folder, Prefix + RandomNumberGenerator.GetHexString(Digits, lowercase: true));
        await using var to = new FileStream(path, options);
        try
        {
            await Task.Run(() => from.CopyTo(to), CancellationToken.None).WaitAsync(cancel);
            await to.FlushAsync(cancel);
            return new(new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));   // Keep the file open, so that DeleteUnused spares it.
        }
        catch
        {
            await to.DisposeAsync();
            File.Delete(path);
            throw;
        }
    }

    private static Stream? Open(string name)
    {
        if (name == "-") return InheritedFiles.OpenInput();
        // A device such as /dev/stdin must be copied here. In a running node, that name would mean the node's own input.
        bool isDevice = AtomicFile.IsDevice(name);
        if (!File.Exists(name) || (!isDevice && new FileInfo(name).Length > 0)) return null;
        var file = File.OpenRead(name);
        if (isDevice || !file.CanSeek) return file;
        file.Dispose();
        return null;
    }

    public void Dispose()
    {
        _file.Dispose();
        File.Delete(_file.Name);
    }

    // Match the exact name pattern, because the folder may also contain the user's own files.
    private static bool IsSpoolFile(string path) =>
        System.IO.Path.GetFileName(path)[Prefix.Length..] is { Length: Digits } digits && digits.All(char.IsAsciiHexDigitLower);

    // Deletes a temporary file that a killed process left behind. Opening it exclusively fails if another process still uses it.
    private static void DeleteUnused(string path)
    {
        try
        {
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            File.Delete(path);
        }
        catch (IOException)
        {
            // Another process still uses the file.
        }
    }

    private const string Prefix = "hhs-input-";
    private const int Digits = 32;
}
