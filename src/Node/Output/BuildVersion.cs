using System.CommandLine.Invocation;
using System.Reflection;

namespace Hhs.Node;

/// <summary>The action of <c>--version</c>. It prints the version and, if known, the commit, as in <c>0.1.1364+52a02d3c91e7</c>.</summary>
internal sealed class BuildVersion : SynchronousCommandLineAction
{
    /// <summary>The package version. The build writes the version and the commit into hhs.runtimeconfig.json.</summary>
    public static string Number => AppContext.GetData("Hhs.Version") as string
        ?? typeof(BuildVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        string commit = $"{AppContext.GetData("Hhs.Commit")}";
        parseResult.InvocationConfiguration.Output.WriteLine(commit.Length == 0 ? Number : $"{Number}+{commit[..Math.Min(commit.Length, CommitLengthMax)]}");
        return ExitCode.Ok;
    }

    private const int CommitLengthMax = 12;
}
