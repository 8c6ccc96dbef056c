using System.Security.Cryptography;

namespace Hhs.Replicas;

/// <summary>Temporary files, which get their final name only when they are complete.</summary>
internal static class TempFiles
{
    /// <summary>
    /// Returns a random temporary path next to a file. A fixed name could collide with a user's file, a symbolic link, or another command's temporary file.
    /// </summary>
    public static string PathNextTo(string path) => $"{path}.{RandomNumberGenerator.GetHexString(12, lowercase: true)}.part";

    /// <summary>Creates an empty file that only its owner can read.</summary>
    public static void CreateForOwner(string path) => OwnerAccess.Open(path, new() { Mode = FileMode.CreateNew, Access = FileAccess.Write }).Dispose();

    /// <summary>The Unix file mode 600.</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
}
