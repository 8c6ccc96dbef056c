using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;

namespace Hhs.Node.Tests.Manual;

/// <summary>A reader's shell in an empty home folder, with the built <c>hhs</c> on its path. Every host is 127.0.0.1 there.</summary>
internal sealed partial class Terminal : IAsyncDisposable
{
    private static int _lastPort = PortFirst + Random.Shared.Next(PortCount);
    private readonly DataFolder _folder = new();
    private readonly Dictionary<string, int> _ports = [];
    private readonly Stack<(string Id, string Errors)> _staying = [];
    private readonly Process _shell;
    private int _typed;

    public Terminal()
    {
        string home = Directory.CreateDirectory(Path.Combine(_folder.Path, "home")).FullName;
        var start = new ProcessStartInfo("bash", ["-u", "-o", "pipefail"]) { WorkingDirectory = home, RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["PATH"] = $"{AppContext.BaseDirectory}:{start.Environment["PATH"]}";
        start.Environment["HOME"] = home;
        start.Environment.Remove("HHS_DATA");
        _shell = Process.Start(start)!;
        // Peers have as long as it takes, so that a slow machine fails no page.
        _shell.StandardInput.WriteLine($$"""
            hhs() { if [[ ($1 == join || $1 == sync) && $* != *--timeout* ]]; then command hhs "$@" --timeout {{Hang.Wait.TotalSeconds}}; else command hhs "$@"; fi; }
            """);
    }

    /// <summary>Types a line, and checks what its comment says.</summary>
    public async Task TypeAsync(ShellLine line)
    {
        string command = Address().Replace(line.Command, OnThisMachine);
        if (line.IsInterrupt) await InterruptAsync();
        else if (line.Stays) await StartAsync(command);
        else if (line.IsRepeated) await Eventually.Holds(async () => IsAsSaid(line, await RunAsync(command)), $"{command} # {line.Comment}");
        else await CheckAsync(line, command);
    }

    public async ValueTask DisposeAsync()
    {
        _shell.Kill(entireProcessTree: true);
        await _shell.WaitForExitAsync();
        _shell.Dispose();
        _folder.Dispose();
    }

    /// <summary>Stops the commands that still run, and checks that each ends well.</summary>
    public async Task InterruptAllAsync()
    {
        while (_staying.Count > 0) await InterruptAsync();
    }

    private async Task CheckAsync(ShellLine line, string command)
    {
        var outcome = await RunAsync(command);
        Assert.True(IsAsSaid(line, outcome), $"{command} # {line.Comment}\nended with {outcome.Code}:\n{outcome.Output}");
    }

    private static bool IsAsSaid(ShellLine line, (string Code, string Output) outcome) =>
        line.Fails == (outcome.Code != "0") && line.Expected.All(text => outcome.Output.Contains(text, StringComparison.Ordinal));

    private async Task<(string Code, string Output)> RunAsync(string command)
    {
        string output = NextFile();
        string? code = await AskAsync($"{{ {command}\n}} </dev/null >'{output}' 2>&1; echo $?");
        Assert.True(code is not null, $"{command}: the shell has ended: {Read(output)}");
        return (code, Read(output));
    }

    private async Task StartAsync(string command)
    {
        var (output, errors) = (NextFile(), NextFile());
        string id = (await AskAsync($"{{ exec env {command}\n}} </dev/null >'{output}' 2>'{errors}' & echo $!"))!;
        _staying.Push((id, errors));
        // A node prints its first line once it takes commands and peers.
        await Eventually.Holds(async () =>
        {
            Assert.True(await AskAsync($"kill -0 {id} 2>/dev/null; echo $?") == "0", $"{command} has ended: {Read(errors)}");
            return Read(output).Length > 0;
        }, $"{command} is ready");
    }

    // A shell without a terminal has its background commands ignore SIGINT. SIGTERM means the same to hhs.
    private async Task InterruptAsync()
    {
        var (id, errors) = _staying.Pop();
        string? code = await AskAsync($"kill {id}; wait {id}; echo $?");
        Assert.True(code == "0", $"ended with {code}: {Read(errors)}");
    }

    private async Task<string?> AskAsync(string script)
    {
        await _shell.StandardInput.WriteLineAsync(script);
        return await _shell.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
    }

    private string NextFile() => _folder.Write($"output-{++_typed}", "");

    private static string Read(string file)
    {
        using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }

    private string OnThisMachine(Match address)
    {
        string port = address.Groups["port"].Value;
        if (port is "" or "0") return port == "" ? "127.0.0.1" : "127.0.0.1:0";
        if (!_ports.ContainsKey(port)) _ports[port] = FreePort();
        return string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_ports[port]}");
    }

    // Below the ports that the system gives out, so no other test takes one between this look and its use.
    private static int FreePort()
    {
        while (true)
        {
            int port = PortFirst + (Interlocked.Increment(ref _lastPort) % PortCount);
            using var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another program has it: try the next.
            }
        }
    }

    private const int PortFirst = 10_000;
    private const int PortCount = 12_000;

    [GeneratedRegex(@"(?<![\w.-])(127\.0\.0\.1|0\.0\.0\.0|localhost|192\.0\.2\.7|[a-z][\w.-]*\.example)\b(:(?<port>\d+))?")]
    private static partial Regex Address();
}
