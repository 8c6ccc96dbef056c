using System.Diagnostics;

namespace Hhs.Peer.Tests.App;

/// <summary>The console app of tests/Support/DeviceProgram, as a process.</summary>
internal sealed class AppProcess(string program, string folder, params string[] relays) : IAsyncDisposable
{
    private readonly Process _process =
        Process.Start(new ProcessStartInfo(program, [folder, .. relays]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    /// <summary>The program of the ordinary build.</summary>
    public static string Built { get; } = Path.Join(AppContext.BaseDirectory, FileName);

    public static string FileName => OperatingSystem.IsWindows() ? "Hhs.DeviceProgram.exe" : "Hhs.DeviceProgram";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Sends a command, and returns the first line of its answer.</summary>
    public async Task<string> AskAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        return await ReadAsync();
    }

    public async Task<string> ReadAsync() => await _process.StandardOutput.ReadLineAsync(Cancel) ?? throw new EndOfStreamException("the app has ended");

    /// <summary>Kills it, and returns the whole lines that were not read yet.</summary>
    public async Task<string[]> KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(Cancel);
        return (await _process.StandardOutput.ReadToEndAsync(Cancel)).Split(Environment.NewLine)[..^1];
    }

    public async Task SignalAsync(string signal) => Assert.Equal(0, (await RunAsync("sh", "-c", $"kill -{signal} {_process.Id}")).Code);

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }

    /// <summary>Runs a tool to its end.</summary>
    public static async Task<(int Code, string Output)> RunAsync(string tool, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(tool, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        await using var ending = Cancel.Register(() => process.Kill(entireProcessTree: true));
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }
}
