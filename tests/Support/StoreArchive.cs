using System.IO.Compression;

namespace Hhs.Tests;

/// <summary>Unpacks the stores that a release has written. Their keys protect nothing.</summary>
internal static class StoreArchive
{
    /// <summary>
    /// The space with rules "town" in the folders "ann" and "bob" of two nodes, which know no address.
    /// Ann owns it, and has the final posts "first" and "taken".
    /// Bob has only "first", and has not sent his posts "taken" and "unsent".
    /// </summary>
    public const string TownOnNodes = "tests/Peer.Tests/Features/Groups/Released/town-nodes.zip";

    /// <param name="archive">The path in the repository.</param>
    /// <param name="folder">The folder that gets the files.</param>
    public static async Task ExtractAsync(string archive, string folder)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Join(root!.FullName, "Hhs.Actors.sln"))) root = root.Parent;
        await ZipFile.ExtractToDirectoryAsync(Path.Join(root.FullName, archive), folder);
        foreach (string path in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>Unpacks one folder of an archive.</summary>
    public static async Task ExtractAsync(string archive, string part, string folder)
    {
        var all = Directory.CreateTempSubdirectory("hhs-archive");
        await ExtractAsync(archive, all.FullName);
        Directory.CreateDirectory(folder);
        foreach (string file in Directory.GetFiles(Path.Join(all.FullName, part))) File.Move(file, Path.Join(folder, Path.GetFileName(file)));
        all.Delete(recursive: true);
    }
}
