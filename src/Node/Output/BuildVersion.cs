using System.CommandLine.Invocation;
using System.Reflection;

namespace Hhs.Node.Output;

/// <summary>Action of <c>--version</c>: the version, and the commit if the build knew it, as in <c>0.1.1364+52a02d3c91e7</c>.</summary>
internal sealed class BuildVersion : SynchronousCommandLineAction
{
    /// <summary>The version of the package. The build puts it into hhs.runtimeconfig.json, with the commit.</summary>
    public static string Number => AppContext.GetData("Hhs.Version") as string
        ?? typeof(BuildVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        string commit = $"{AppContext.GetData("Hhs.Commit")}";
        parseResult.InvocationConfiguration.Output.WriteLine(commit.Length == 0 ? Number : $"{Number}+{commit[..Math.Min(commit.Length, ShownMax)]}");
        return ExitCode.Ok;
    }

    private const int ShownMax = 12;
}
