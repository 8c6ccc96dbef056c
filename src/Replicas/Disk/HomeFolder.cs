namespace Hhs.Actors.Configuration;

/// <summary>Paths that no shell has read, in a configuration or a variable: <c>~</c> is the home folder there, too.</summary>
internal static class HomeFolder
{
    /// <summary>The path with the home folder in place of <c>~</c>; null where there is none, as for many services.</summary>
    public static string? Resolve(string path)
    {
        bool beginsAtHome = path == "~"
            || path.StartsWith("~/", StringComparison.Ordinal)
            || (OperatingSystem.IsWindows() && path.StartsWith(@"~\", StringComparison.Ordinal));
        if (!beginsAtHome) return path;
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);   // empty where the folder does not exist
        return home.Length == 0 ? null : Path.Join(home, path[1..]);
    }
}
