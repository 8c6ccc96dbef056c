using System.Diagnostics;
using System.Text;
using Hhs.Actors.Tests;

namespace Hhs.Packages.Tests;

/// <summary>An app of samples/, built on the packages, that runs until it is told to stop.</summary>
internal sealed class SampleApp : IAsyncDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly Task _reading;

    public SampleApp(Process process)
    {
        _process = process;
        _reading = Task.WhenAll(ReadAsync(process.StandardOutput), ReadAsync(process.StandardError));
    }

    public StreamWriter Input => _process.StandardInput;

    public bool HasEnded => _process.HasExited;

    public string Output { get { lock (_output) return _output.ToString(); } }

    /// <summary>Builds a sample in a folder of its own, with the package in place of the sources.</summary>
    public static async Task BuildAsync(Packed packed, string sample)
    {
        string prefix = $"samples/{sample}/", version = packed.Packages["Hhs.Hosting"].Text("version");
        foreach (string file in Repository.Tests.Repository.Files.Where(file => file.StartsWith(prefix, StringComparison.Ordinal)))
            packed.Outside.Write(file, Repository.Tests.Repository.Read(file).Replace("""<ProjectReference Include="../../extensions/Hosting/Hhs.Hosting.csproj" />""", $"""<PackageReference Include="Hhs.Hosting" Version="{version}" />""", StringComparison.Ordinal));
        packed.Outside.Write("samples/Directory.Build.props", """
            <Project>
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
            </Project>
            """);
        await packed.Outside.DotnetAsync($"samples/{sample}", "build", "-o", packed.Outside.At($"apps/{sample}"));
    }

    public static SampleApp Start(Packed packed, string sample, params string[] arguments) =>
        new(packed.Outside.Start(packed.Outside.At($"apps/{sample}/Hhs.Samples.{sample}{(OperatingSystem.IsWindows() ? ".exe" : "")}"), packed.Outside.At($"apps/{sample}"), arguments));

    /// <summary>What stands behind a text up to the end of its line, as soon as the app has written that.</summary>
    public async Task<string> ReadBehindAsync(string text)
    {
        string found = "";
        await Eventually.Holds(() =>
        {
            string output = Output;
            int at = output.IndexOf(text, StringComparison.Ordinal);
            int end = at < 0 ? -1 : output.IndexOf('\n', at);
            if (end >= 0) found = output[(at + text.Length)..end].Trim();
            return end >= 0 || _process.HasExited;
        }, text);
        Assert.True(found.Length > 0, $"no '{text}' in:\n{Output}");
        return found;
    }

    /// <summary>Ends it as a supervisor does; answers its exit code.</summary>
    public async Task<int> StopAsync()
    {
        Platform.NeedsUnix("signals");
        using (var kill = Process.Start("kill", ["-TERM", $"{_process.Id}"])) await kill.WaitForExitAsync(TestContext.Current.CancellationToken);
        return await EndAsync();
    }

    /// <summary>Waits until it has ended; answers its exit code.</summary>
    public async Task<int> EndAsync()
    {
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
        await _reading;
        return _process.ExitCode;
    }

    public Task KillAsync()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        return _reading;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private async Task ReadAsync(StreamReader reader)
    {
        while (await reader.ReadLineAsync() is { } line) lock (_output) _output.Append(line).Append('\n');
    }
}
