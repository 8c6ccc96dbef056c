using System.Diagnostics;

namespace Hhs.Repository.Tests;

/// <summary>A temporary checkout that has only some scripts of <c>.ci</c>, and the files that a test writes.</summary>
internal sealed class ScriptCheckout : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-scripts-");

    public ScriptCheckout(params string[] scripts)
    {
        foreach (string script in scripts) Write($".ci/{script}", File.ReadAllText(Repository.At($".ci/{script}")));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    public void Write(string path, string text)
    {
        var file = new FileInfo(Path.Combine(_folder.FullName, path));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
    }

    /// <summary>Runs shell commands that must succeed, and returns the lines of their output.</summary>
    public string[] Run(string script)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the script is for a Unix shell");
        var start = new ProcessStartInfo("bash", ["-ec", script])
        {
            WorkingDirectory = _folder.FullName, RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        string output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
