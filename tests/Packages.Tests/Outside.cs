using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Hhs.Packages.Tests;

/// <summary>A folder outside the checkout, where programs run as on somebody else's machine. It is gone after the test.</summary>
/// <param name="prefix">The start of its name. By default it has a space and a letter beyond ASCII, as people's folders do.</param>
internal sealed class Outside(string prefix = "hhs gäste ") : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory(prefix).FullName;

    public static string Dotnet => System.IO.Path.Combine(DotnetRoot, "dotnet");

    public string At(string path) => System.IO.Path.Combine(Path, path);

    /// <summary>Writes a file, and the folders above it.</summary>
    public void Write(string path, string text)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(At(path))!);
        File.WriteAllText(At(path), text);
    }

    /// <summary>Makes a folder for packages, <c>feed</c>, which all programs here take theirs from. The sources of the machine stay, and what it has of their packages is not fetched again.</summary>
    public void MakeFeed()
    {
        Directory.CreateDirectory(At("feed"));
        Write("NuGet.config", $"""
            <configuration>
              <packageSources><add key="hhs" value="feed" /></packageSources>
              <fallbackPackageFolders><add key="machine" value="{MachinePackages()}" /></fallbackPackageFolders>
            </configuration>
            """);
    }

    /// <summary>Runs the SDK in a folder of this one to its end; answers what it printed.</summary>
    public Task<string> DotnetAsync(string folder, params string[] arguments) => RunAsync(Dotnet, At(folder), arguments);

    /// <summary>Runs a program to its end; answers what it printed. The test fails if the program does.</summary>
    public async Task<string> RunAsync(string program, string folder, params string[] arguments)
    {
        using var process = Start(program, folder, arguments);
        process.StandardInput.Close();
        var cancel = TestContext.Current.CancellationToken;
        await using var ending = cancel.Register(() => process.Kill(entireProcessTree: true));
        var errors = process.StandardError.ReadToEndAsync(cancel);
        string output = await process.StandardOutput.ReadToEndAsync(cancel);
        await process.WaitForExitAsync(cancel);
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}:\n{output}\n{await errors}");
        return output;
    }

    /// <summary>Starts a program as somebody would on a machine of their own.</summary>
    public Process Start(string program, string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (string name in start.Environment.Keys.Where(IsOfThisRun).ToArray()) start.Environment.Remove(name);
        start.Environment["HHS_LAN"] = "off";
        start.Environment["DOTNET_ROOT"] = DotnetRoot;
        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "1";
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";                  // what it starts ends with it
        start.Environment["NUGET_PACKAGES"] = At("packages");                // nothing of these tests stays on the machine
        foreach (var (name, value) in ShortRunSettings) start.Environment[name] = value;
        return Process.Start(start)!;
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);

    private static string MachinePackages() => Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } folder
        ? folder : System.IO.Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    // "dotnet test" tells its children by variables which SDK and which build they are in.
    private static bool IsOfThisRun(string name) => Prefixes.Any(each => name.StartsWith(each, StringComparison.OrdinalIgnoreCase));

    private static readonly string[] Prefixes = ["COREHOST_", "DOTNET_", "HHS_", "MSBUILD", "VSTEST_"];

    // The SDK's processes run for seconds. With these settings, which .ci/run also builds with, they take less processor time.
    private static readonly (string Name, string Value)[] ShortRunSettings =
    [
        ("DOTNET_TieredPGO", "0"), ("DOTNET_TC_CallCountThreshold", "400"), ("DOTNET_EnableWriteXorExecute", "0"),
        ("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0"), ("DOTNET_gcServer", "0"), ("DOTNET_gcConcurrent", "0"), ("DOTNET_GCgen0size", "4000000"),
    ];

    // The runtime lies in shared/Microsoft.NETCore.App/VERSION.
    private static readonly string DotnetRoot = System.IO.Path.GetFullPath(System.IO.Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
}
