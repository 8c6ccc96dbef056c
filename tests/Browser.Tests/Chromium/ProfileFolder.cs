using System.Text;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The folder of a browser's profile, whose bytes a test searches.</summary>
internal sealed class ProfileFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("hhs-profile").FullName;

    public bool Contains(string text)
    {
        byte[][] spellings = [Encoding.UTF8.GetBytes(text), Encoding.Unicode.GetBytes(text)];
        var files = Directory.GetFiles(Path, "*", SearchOption.AllDirectories).Select(Read);
        return files.Any(bytes => spellings.Any(spelling => bytes.AsSpan().IndexOf(spelling) >= 0));
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);

    private static byte[] Read(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (IOException)
        {
            return [];   // The browser has deleted the file meanwhile, or it is a socket or a lock.
        }
    }
}
