using System.Security.Cryptography;

namespace Hhs.Actors.Journal;

/// <summary>Temporary name under which a file is written until it is complete.</summary>
internal static class DraftFile
{
    /// <summary>A new name beside the file. A fixed one could be somebody's own file, a link, or the draft of another command.</summary>
    public static string Beside(string path) => $"{path}.{RandomNumberGenerator.GetHexString(12, lowercase: true)}.part";
}
