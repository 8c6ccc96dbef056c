using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests.Node;

/// <summary>A node with a listener leaves the program that it lives in as it is: how it ends, its configuration, its ports.</summary>
public sealed class HostProgramTests
{
    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData("TERM", "wait")]
    [InlineData("TERM", "read")]
    [InlineData("INT", "wait")]
    [InlineData("INT", "read")]
    public async Task A_program_that_hosts_a_node_exits_on_the_first_signal(string signal, string waits)
    {
        Platform.NeedsUnix("signals");
        using var program = await HostProgram.StartAsync(waits);
        program.Signal(signal);
        Assert.NotEqual(0, await program.EndAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_program_that_hosts_a_node_exits_when_its_main_method_returns()
    {
        using var program = await HostProgram.StartAsync("read");
        program.Input.WriteLine();
        Assert.Equal(0, await program.EndAsync());
    }

    /// <summary>The port in the program's configuration is taken here, so that a node that wanted it could not start.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_ignores_the_web_server_configuration_of_its_host_program()
    {
        using var own = new TcpListener(IPAddress.Loopback, 0);
        own.Start();
        string url = $"http://{own.LocalEndpoint}";
        using var program = await HostProgram.StartAsync("read", $$"""{ "AllowedHosts": "app.example", "Kestrel": { "Endpoints": { "Http": { "Url": "{{url}}" } } } }""", new()
        {
            ["ASPNETCORE_URLS"] = url, ["DOTNET_URLS"] = url, ["URLS"] = url, ["ASPNETCORE_HTTP_PORTS"] = $"{((IPEndPoint)own.LocalEndpoint).Port}",
            ["Kestrel__Endpoints__Other__Url"] = url, ["ASPNETCORE_Kestrel__Endpoints__Third__Url"] = url, ["AllowedHosts"] = "app.example",
            ["ASPNETCORE_HOSTINGSTARTUPASSEMBLIES"] = "No.Such.Assembly", ["ASPNETCORE_CONTENTROOT"] = "/no/such/folder", ["DOTNET_CONTENTROOT"] = "/no/such/folder",
        });

        await using var peer = await HhsNode.StartAsync(new HhsSettings { Peers = [program.Address] });
        var copy = await peer.OpenAsync<SetHandle>(program.Set);
        await Eventually.Holds(async () => await copy.ContainsAsync("bread") && await copy.ContainsAsync(-1.5), "the peer has what the program wrote");
    }

    private sealed class HostProgram : IDisposable
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-host-");
        private readonly Process _process;

        private HostProgram(string waits, string settings, Dictionary<string, string> environment)
        {
            File.WriteAllText(Path.Combine(_folder.FullName, "appsettings.json"), settings);
            string program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "Hhs.HostProgram.exe" : "Hhs.HostProgram");
            var start = new ProcessStartInfo(program, waits) { RedirectStandardInput = true, RedirectStandardOutput = true, WorkingDirectory = _folder.FullName };
            foreach (var (name, value) in environment) start.Environment[name] = value;
            _process = Process.Start(start)!;
        }

        public StreamWriter Input => _process.StandardInput;

        public PeerAddress Address { get; private set; } = null!;

        public ContentHash Set { get; private set; }

        /// <summary>Answers once the node in it listens.</summary>
        public static async Task<HostProgram> StartAsync(string waits, string settings = "{}", Dictionary<string, string>? environment = null)
        {
            var program = new HostProgram(waits, settings, environment ?? []);
            string? ready = await program._process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
            Assert.NotNull(ready);
            string[] words = ready.Split(' ');
            var address = PeerAddress.Parse(words[0]);
            (program.Address, program.Set) = (address, ContentHash.Parse(words[1]));
            return program;
        }

        public void Signal(string name)
        {
            using var kill = Process.Start("kill", [$"-{name}", $"{_process.Id}"]);
            kill.WaitForExit();
        }

        public async Task<int> EndAsync()
        {
            await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
            return _process.ExitCode;
        }

        public void Dispose()
        {
            if (!_process.HasExited) _process.Kill();
            _process.WaitForExit();
            _process.Dispose();
            _folder.Delete(recursive: true);
        }
    }
}
