namespace Hhs.Node;

/// <summary>The running program, for commands that start it again.</summary>
internal static class OwnProgram
{
    /// <summary>The executable, followed by the assembly if the executable is <c>dotnet</c>.</summary>
    public static IReadOnlyList<string> Words => Path.GetFileNameWithoutExtension(Environment.ProcessPath!) == "dotnet"
        ? [Environment.ProcessPath!, typeof(OwnProgram).Assembly.Location]
        : [Environment.ProcessPath!];
}
