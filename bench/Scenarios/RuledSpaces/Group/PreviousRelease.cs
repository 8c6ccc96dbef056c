using System.Diagnostics;
using Hhs.Bench.Runner;
using Hhs.Browser.Tests;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The output of .ci/released, as the baseline for a page and an app.</summary>
internal static class PreviousRelease
{
    public static string Folder => Checkout.At("artifacts/released");

    public static string PageFiles => Path.Combine(Folder, "tab", "wwwroot");

    /// <summary>Copies this program, and gives the copy the release's libraries. They are compiled ahead if this program's are.</summary>
    public static async Task<string> CopyProgramAsync(string target)
    {
        string own = AppContext.BaseDirectory, released = Path.Combine(Folder, "app");
        Directory.CreateDirectory(target);
        foreach (string file in Directory.EnumerateFiles(own)) File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
        Directory.CreateSymbolicLink(Path.Combine(target, "runtimes"), Path.Combine(own, "runtimes"));
        string[]? compiler = Conditions.IsReadyToRun(Path.Combine(own, Libraries[0])) ? await FindCompilerAsync() : null;
        foreach (string library in Libraries)
        {
            string from = Path.Combine(released, library), to = Path.Combine(target, library);
            if (compiler is null) File.Copy(from, to, overwrite: true);
            else await RunAsync([.. compiler, "-r", Path.Combine(released, "*.dll"), "-o", to, from]);
        }
        return target;
    }

    private static async Task<string[]> FindCompilerAsync()
    {
        string project = Checkout.At(".ci/crossgen/crossgen.proj");
        await RunAsync("dotnet", "restore", project);
        string command = await RunAsync("dotnet", "msbuild", project, "-getProperty:Command");
        return command.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    private static async Task<string> RunAsync(params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true })!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{command[0]} has failed: {output}");
    }

    private static readonly string[] Libraries = ["Hhs.Model.dll", "Hhs.Protocols.dll", "Hhs.Replicas.dll", "Hhs.Sqlite.dll", "Hhs.Peer.dll"];
}
