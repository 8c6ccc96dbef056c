namespace Hhs.Replicas;

/// <summary>Expands <c>~</c> to the home folder in paths that no shell has expanded, such as those in a configuration file or environment variable.</summary>
internal static class HomeFolder
{
    /// <summary>
    /// Returns the path with a leading <c>~</c> expanded. Returns null if that needs a home folder and there is none, as for many services.
    /// </summary>
    public static string? Resolve(string path)
    {
        bool beginsAtHome = path == "~"
            || path.StartsWith("~/", StringComparison.Ordinal)
            || (OperatingSystem.IsWindows() && path.StartsWith(@"~\", StringComparison.Ordinal));
        if (!beginsAtHome) return path;
        // GetFolderPath returns an empty string if the home folder does not exist.
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return home.Length == 0 ? null : Path.Join(home, path[1..]);
    }
}
