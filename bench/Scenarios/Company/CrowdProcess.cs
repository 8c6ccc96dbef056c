using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>A child process with one <see cref="DeviceCrowd"/>.</summary>
internal sealed class CrowdProcess : IAsyncDisposable
{
    private readonly Process _process;

    public CrowdProcess(CompanyOptions build, int[] numbers, int jobsPerDevice, IEnumerable<Uri> servers)
    {
        string folder = build.HasDevices ? build.ServerFolder : AppContext.BaseDirectory;
        string[] arguments = ["company-crowd", $"{numbers[0]}", $"{numbers.Length}", $"{jobsPerDevice}", .. servers.Select(server => $"{server}")];
        var start = OwnProcess.Of(Path.Combine(folder, "Hhs.Bench"), arguments);
        start.RedirectStandardInput = true;
        _process = Process.Start(start)!;
    }

    /// <summary>Waits for the start of the process. Call it once, before any command.</summary>
    public Task WhenStartedAsync() => ReadAnswerAsync();

    public async Task RunAsync(CrowdCommand command, params int[] arguments)
    {
        await _process.StandardInput.WriteLineAsync(string.Join(' ', [command, .. arguments.Cast<object>()]));
        await ReadAnswerAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task ReadAnswerAsync()
    {
        if (await _process.StandardOutput.ReadLineAsync() is null)
            throw new InvalidOperationException("the devices' process has ended. If it is of an older build, publish only its CompanyApp");
    }

    /// <summary>Each device has several open files, and a system limits their number for each process.</summary>
    public const int DevicesMax = 1_000;
}
