using System.Diagnostics;

namespace Hhs.Network.Tests;

/// <summary>The real executable on a host of its own, run as a person would.</summary>
internal sealed class NetworkCommand : IAsyncDisposable
{
    private readonly Process _process;

    private NetworkCommand(Process process) => _process = process;

    public static NetworkCommand Start(NetworkHost host, string data, params string[] arguments)
    {
        // 'ip netns exec' becomes the command: its process is the command's.
        // It also gives the command mounts of its own, so nobody else sees the list of names.
        string[] names = host.HostsFile is { } file ? ["sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", file] : [];
        string[] all = ["netns", "exec", host.Name, .. names, NetworkHost.Hhs, .. arguments, "--data", data];
        var start = new ProcessStartInfo("ip", all) { RedirectStandardOutput = true };
        if (host.HasLan) start.Environment["HHS_LAN"] = "on";
        return new(Process.Start(start)!);
    }

    /// <summary>Runs a command to its end, and answers what it says.</summary>
    public static async Task<string> RunAsync(NetworkHost host, string data, params string[] arguments)
    {
        await using var command = Start(host, data, arguments);
        string output = await command._process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await command._process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(command._process.ExitCode == 0, $"hhs {string.Join(' ', arguments)}: {output}");
        return output;
    }

    /// <summary>The rest of the next line that begins with a text.</summary>
    public async Task<string> AfterAsync(string start) =>
        (await UntilAsync(line => line.StartsWith(start, StringComparison.Ordinal)))[start.Length..].Trim();

    /// <summary>The next line of which something holds.</summary>
    public async Task<string> UntilAsync(Predicate<string> isIt) =>
        await _process.StandardOutput.FirstLineAsync(isIt) ?? throw new InvalidOperationException("the command has ended without the line that is waited for");

    public async Task StopAsync()
    {
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _process.Dispose();
    }
}
