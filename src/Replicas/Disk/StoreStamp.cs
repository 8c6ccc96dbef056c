using System.Globalization;
using System.Security.Cryptography;

namespace Hhs.Replicas;

/// <summary>An empty file beside a store's file. The store keeps its name and its birth time, which no copy of the file has.</summary>
/// <remarks>The change time would not do, because <c>chown</c> alters it. Nor would the disk's number, which a reboot can alter.</remarks>
/// <param name="store">The path of the store's file.</param>
internal sealed class StoreStamp(string store) : IStoreStamp
{
    public bool Exists => List().Length > 0;

    public bool IsMarkedAsRestored => File.Exists(store + RestoredSuffix);

    /// <summary>Makes the store's next start wait. Unlike a stamp, this works for a backup of any release.</summary>
    public void MarkAsRestored()
    {
        File.WriteAllBytes(store + RestoredSuffix, []);
        FolderFlush.FlushFolderOf(store);
    }

    public bool Matches(string stamp)
    {
        if (stamp.Split(' ') is not [var name, var birth, var inode] || FileBirth.Of(PathOf(name)) is not { } found) return false;

        // Some file systems number their files anew at each mount.
        if (birth != Unknown && found.Time != 0) return birth == Text(found.Time);
        return inode == Unknown || found.Inode == 0 || inode == Text(found.Inode);
    }

    public string? TryCreate()
    {
        string name = RandomNumberGenerator.GetHexString(12, lowercase: true);
        try
        {
            TempFiles.CreateForOwner(PathOf(name));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        // After a power cut, the store must not name a file that is lost.
        FolderFlush.FlushFolderOf(store);
        return FileBirth.Of(PathOf(name)) is { } made ? $"{name} {Text(made.Time)} {Text(made.Inode)}" : null;
    }

    public void DeleteAllExcept(string stamp)
    {
        string kept = Path.GetFileName(PathOf(stamp.Split(' ')[0]));
        try
        {
            File.Delete(store + RestoredSuffix);
            foreach (string file in List().Where(file => Path.GetFileName(file) != kept)) File.Delete(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A backup program on Windows may have the file open. The next stamp deletes it.
        }
    }

    private string PathOf(string name) => store + Suffix + name;

    private string[] List() => Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(store))!, Path.GetFileName(store) + Suffix + "*");

    private static string Text(ulong number) => number.ToString(CultureInfo.InvariantCulture);

    private const string Suffix = ".stamp-", RestoredSuffix = ".restored", Unknown = "0";
}
