namespace Hhs.Actors;

/// <summary>Path without symbolic links, as the system follows them.</summary>
/// <remarks>.NET takes <c>..</c> in a link by its text. That leads elsewhere if the link's own folder was reached by a link.</remarks>
internal static class RealPath
{
    /// <summary>Follows all links. The file need not be there.</summary>
    /// <exception cref="IOException">The links go round in a circle.</exception>
    public static string Of(string path)
    {
        var ahead = new Stack<string>();
        string real = Enter(Path.GetFullPath(path), "");
        for (int links = 0; ahead.TryPop(out string? name);)
        {
            string next = name == ".." ? Path.GetDirectoryName(real) ?? real : Path.Join(real, name);
            if (new FileInfo(next).LinkTarget is not { } target) real = next;
            else if (++links > LinksMax) throw new IOException($"{path} leads through more than {LinksMax} links: they may go round in a circle");
            else real = Enter(target, real);
        }
        return real;

        // Answers the folder that the names of a path start from.
        string Enter(string text, string folder)
        {
            string root = Path.GetPathRoot(text) ?? "";
            string[] names = text[root.Length..].Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries);
            foreach (string name in names.Where(name => name != ".").Reverse()) ahead.Push(name);
            return root.Length > 0 ? root : folder;
        }
    }

    private const int LinksMax = 40;   // as in Linux
}
