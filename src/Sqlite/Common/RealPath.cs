namespace Hhs.Sqlite;

/// <summary>Resolves the symbolic links in a path in the same way as the operating system.</summary>
/// <remarks>.NET resolves <c>..</c> in a link's target as text. That gives a wrong path if the link's own folder was reached through a link.</remarks>
internal static class RealPath
{
    /// <summary>Returns the path with all links resolved. The file does not have to exist.</summary>
    /// <exception cref="IOException">The path has too many links, probably because they form a cycle.</exception>
    public static string Resolve(string path)
    {
        var remaining = new Stack<string>();
        string real = PushSegments(Path.GetFullPath(path), "");
        for (int links = 0; remaining.TryPop(out string? name);)
        {
            string next = name == ".." ? Path.GetDirectoryName(real) ?? real : Path.Join(real, name);
            if (new FileInfo(next).LinkTarget is not { } target) real = next;
            else if (++links > LinksMax) throw new IOException($"{path} leads through more than {LinksMax} symbolic links: they may form a cycle");
            else real = PushSegments(target, real);
        }
        return real;

        // Pushes the segments of a path onto the stack, and returns the folder that they are relative to.
        string PushSegments(string text, string folder)
        {
            string root = Path.GetPathRoot(text) ?? "";
            string[] names = text[root.Length..].Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries);
            foreach (string name in names.Where(name => name != ".").Reverse()) remaining.Push(name);
            return root.Length > 0 ? root : folder;
        }
    }

    private const int LinksMax = 40;   // Linux has the same limit.
}
