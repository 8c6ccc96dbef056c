using System.Security.Cryptography;
using Hhs.Actors.Journal;
using Hhs.Files;

namespace Hhs.Node.Commands.Files;

/// <summary>Standard input, or a pipe, as a file until this is disposed of: tables are read twice, and a workbook from its end.</summary>
internal sealed class KeptInput : IDisposable
{
    private readonly FileStream _file;

    private KeptInput(FileStream file) => _file = file;

    /// <summary>Where it is.</summary>
    public string Path => _file.Name;

    /// <summary>Reads to its end what only this process can read, and once; null for a file.</summary>
    /// <param name="name">Its path; - for standard input.</param>
    /// <param name="folder">Takes the file: the store's, where what it has is to go. A machine's folder for temporary files can be small, or closed.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<KeptInput?> ReadAsync(string name, string folder, CancellationToken cancel)
    {
        // Opening a pipe waits for whoever writes, and reading a terminal cannot be cancelled.
        if (await Task.Run(() => Open(name), CancellationToken.None).WaitAsync(cancel) is not { } from) return null;
        DataFolder.Prepare(folder);
        foreach (string old in Directory.GetFiles(folder, Prefix + "*").Where(IsKept)) DeleteUnused(old);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Read };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        string path = System.IO.Path.Combine(folder, Prefix + RandomNumberGenerator.GetHexString(Digits, lowercase: true));
        await using var to = new FileStream(path, options);
        try
        {
            await Task.Run(() => from.CopyTo(to), CancellationToken.None).WaitAsync(cancel);
            await to.FlushAsync(cancel);
            return new(new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));   // says that it is in use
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
        if (name == "-") return HandedFiles.OpenInput();
        bool isOurs = WholeFile.IsDevice(name);   // a running node has other files by these names
        if (!File.Exists(name) || (!isOurs && new FileInfo(name).Length > 0)) return null;
        var file = File.OpenRead(name);
        if (isOurs || !file.CanSeek) return file;
        file.Dispose();
        return null;
    }

    public void Dispose()
    {
        _file.Dispose();
        File.Delete(_file.Name);
    }

    // The folder can have people's own files.
    private static bool IsKept(string path) =>
        System.IO.Path.GetFileName(path)[Prefix.Length..] is { Length: Digits } digits && digits.All(char.IsAsciiHexDigitLower);

    // One that a process left behind when it was killed. What somebody has open cannot be had alone.
    private static void DeleteUnused(string path)
    {
        try
        {
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            File.Delete(path);
        }
        catch (IOException)
        {
            // In use.
        }
    }

    private const string Prefix = "hhs-input-";
    private const int Digits = 32;
}
