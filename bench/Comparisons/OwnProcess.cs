using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Hhs.Bench.Runner;

namespace Hhs.Bench.Peers;

/// <summary>Our own programs as processes by themselves.</summary>
internal static class OwnProcess
{
    /// <summary>A program that stands beside this one.</summary>
    public static ProcessStartInfo Of(string program, params string[] arguments)
    {
        bool isManaged = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet";
        string path = Path.Combine(AppContext.BaseDirectory, program);
        return isManaged
            ? new(Environment.ProcessPath!, [$"{path}.dll", .. arguments]) { RedirectStandardOutput = true }
            : new(OperatingSystem.IsWindows() ? $"{path}.exe" : path, arguments) { RedirectStandardOutput = true };
    }

    /// <summary>Makes all further processes optimize each method at its first call. Tiered compilation would go on in bursts for minutes.</summary>
    public static void OptimizeAtOnce()
    {
        Environment.SetEnvironmentVariable("DOTNET_TieredCompilation", "0");
        Environment.SetEnvironmentVariable("DOTNET_ReadyToRun", "0");
    }

    /// <summary>This program with an app's default runtime settings, instead of those in its project file.</summary>
    public static ProcessStartInfo WithDefaultSettings(params string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Hhs.Bench");
        var config = JsonNode.Parse(File.ReadAllText($"{program}.runtimeconfig.json"))!;
        var settings = config["runtimeOptions"]!["configProperties"]!.AsObject();
        foreach (string name in Conditions.Switches) settings.Remove(name);
        string configFile = Path.Combine(Path.GetTempPath(), "Hhs.Bench.defaults.runtimeconfig.json");
        File.WriteAllText(configFile, config.ToJsonString());

        string host = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");
        var start = new ProcessStartInfo(host, ["exec", "--runtimeconfig", configFile, $"{program}.dll", .. arguments]) { RedirectStandardOutput = true };
        foreach (string name in Conditions.RuntimeVariables) start.Environment.Remove(name);
        return start;
    }
}
