using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Hhs.Node.Tests;

/// <summary>The commands that a page of docs/operations gives, as they stand there.</summary>
internal static class Procedure
{
    /// <summary>A file of the repository.</summary>
    public static string PathOf(string path)
    {
        string? root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "Hhs.Actors.sln"))) root = Path.GetDirectoryName(root)!;
        return Path.Combine(root, path);
    }

    /// <summary>Its text.</summary>
    public static string Read(string path) => File.ReadAllText(PathOf(path));

    /// <summary>What is to be typed under a heading, the first block there unless another is asked for.</summary>
    public static string Of(string page, string heading, int block = 0)
    {
        var section = Regex.Match(Read($"docs/operations/{page}"), $"\n###? {heading}\n(?<text>.*?)(\n## |$)", RegexOptions.Singleline);
        var blocks = Regex.Matches(section.Groups["text"].Value, "\n```(sh)?\n(?<commands>.*?)```", RegexOptions.Singleline);
        Assert.True(blocks.Count > block, $"{page}, {heading}");
        return blocks[block].Groups["commands"].Value;
    }

    /// <summary>Runs commands in a shell that finds hhs; answers what they printed.</summary>
    public static async Task<string> RunAsync(DataFolder work, string commands, params (string Name, string Value)[] variables)
    {
        Platform.NeedsLinux("the pages are for bash and the GNU tools");
        var start = new ProcessStartInfo("bash", ["-e", "-c", commands]) { WorkingDirectory = work.Path, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["PATH"] = $"{AppContext.BaseDirectory}:{start.Environment["PATH"]}";
        start.Environment.Remove("HHS_DATA");
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var shell = Process.Start(start)!;
        var errors = shell.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        string output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(shell.ExitCode == 0, $"{commands}: {await errors}");
        return output;
    }
}
