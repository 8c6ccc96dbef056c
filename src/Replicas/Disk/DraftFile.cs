using System.Security.Cryptography;

namespace Hhs.Actors.Journal;

/// <summary>Temporary name under which a file is written until it is complete.</summary>
internal static class DraftFile
{
    /// <summary>A new name beside the file. A fixed one could be somebody's own file, a link, or the draft of another command.</summary>
    public static string Beside(string path) => $"{path}.{RandomNumberGenerator.GetHexString(12, lowercase: true)}.part";

    /// <summary>Makes an empty file that only its owner can read. Rights that are taken away later would come too late.</summary>
    public static void CreateForOwner(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = OwnerOnly;
        new FileStream(path, options).Dispose();
    }

    /// <summary>The mode 600.</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
}
