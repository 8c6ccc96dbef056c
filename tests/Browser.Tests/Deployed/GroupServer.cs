using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>An empty server in a temporary folder, and a developer's project with the files of deploy/.</summary>
/// <remarks>Only the paths and ports in those files are changed. stubs.sh replaces the commands that a test cannot run.</remarks>
internal sealed class GroupServer : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-server-").FullName;
    private readonly X509Certificate2 _certificate = Deployment.SelfSigned(LongDomain);
    private readonly Dictionary<string, int> _ports = [];

    private GroupServer()
    {
        int port = Random.Shared.Next(19_100, 19_900);
        foreach (string shown in new[] { "80", "443", "4100", "4101" }) _ports[shown] = port = Deployment.FreePort(above: port);
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { _certificate }, RevocationMode = X509RevocationMode.NoCheck,
        };
        Http = new(handler) { Timeout = Hang.Wait, BaseAddress = new(Address) };
    }

    public HttpClient Http { get; }

    public string Address => $"https://127.0.0.1:{_ports["443"]}";

    public string PlainAddress => $"http://127.0.0.1:{_ports["80"]}";

    /// <summary>The address at which nginx expects the app.</summary>
    public string AppAddress => $"http://127.0.0.1:{_ports["4100"]}";

    /// <summary>The answers that nginx has sent, without WebSockets.</summary>
    public (string Status, long Bytes, string Path)[] Answers =>
    [
        .. File.ReadLines(At("sent")).Select(line => line.Split(' ')).Where(words => words is [not "101", _, _])
            .Select(words => (words[0], long.Parse(words[1], CultureInfo.InvariantCulture), words[2])),
    ];

    /// <summary>The manual's command that restores the newest backup.</summary>
    public string RestoreCommand =>
        Command("restore").Replace("DATE.tar.gz", Path.GetFileName(Backups.Max(StringComparer.Ordinal)), StringComparison.Ordinal);

    private string[] Backups => Directory.GetFiles(At("hhs-backups/127.0.0.1"));

    /// <summary>A domain that the certificate also has. It is too long for nginx's default hash table on any processor.</summary>
    public static string LongDomain { get; } = $"{new string('a', 60)}.{new string('b', 60)}.{new string('c', 60)}.example";

    /// <summary>Returns the manual's line with a command of site.sh.</summary>
    public static string Command(string name, string domain = "127.0.0.1") => Checkout.Samples("docs/peer-to-peer/deploy.md", "sh")
        .SelectMany(block => block.Split('\n')).Single(line => line.Contains($"site.sh {name} ", StringComparison.Ordinal))
        .Replace("forum.example", domain, StringComparison.Ordinal);

    public static async Task<GroupServer> CreateAsync()
    {
        Assert.SkipWhen(Deployment.Nginx is null, "no nginx is installed (Debian: apt-get install nginx-light)");
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        var server = new GroupServer();
        server.WriteFiles();
        await server.RunAsync($"""cp -R "$CLONE"/samples/Coop/wwwroot "$CLONE"/samples/Coop/appsettings.json .; cp -R "{Site.Folder}" ../runtime""");
        server.CompressRuntime();
        await server.LoseDiskAsync();
        return server;
    }

    public string At(string path) => Path.Combine(_folder, path);

    /// <summary>Starts a browser that trusts the certificate.</summary>
    public Task<IBrowser> LaunchBrowserAsync()
    {
        string hash = Convert.ToBase64String(SHA256.HashData(_certificate.PublicKey.ExportSubjectPublicKeyInfo()));
        return SharedChromium.LaunchAsync(null, $"--ignore-certificate-errors-spki-list={hash}");
    }

    /// <summary>Returns the relay's key id and address, as the site names them.</summary>
    public async Task<string> RelayAsync() => Regex.Match(await Http.GetStringAsync("relay.js"), @"[\w+/]{43}=@wss://[\d.:]+/relay").Value;

    /// <summary>Checks that a browser which has a file that nginx has compressed does not get it again.</summary>
    public async Task AssertRevalidatedAsync(string path)
    {
        using HttpRequestMessage first = new(HttpMethod.Get, path), second = new(HttpMethod.Get, path);
        foreach (var request in new[] { first, second }) request.Headers.Add("Accept-Encoding", "gzip");
        using var full = await Http.SendAsync(first);
        Assert.True(full.Headers.ETag?.IsWeak);
        second.Headers.IfNoneMatch.Add(full.Headers.ETag!);
        second.Headers.IfModifiedSince = full.Content.Headers.LastModified;
        using var again = await Http.SendAsync(second);
        Assert.Equal(HttpStatusCode.NotModified, again.StatusCode);
    }

    public Task LoseDiskAsync() =>
        RunAsync("""systemctl stop hhs-group; systemctl stop nginx; rm -rf "$DISK"; mkdir -p "$DISK"/{etc/systemd/system,opt,var/lib}""");

    /// <summary>Runs commands in the project's folder, and returns their output.</summary>
    public async Task<string> RunAsync(string commands, int exitCode = 0)
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        string bin = $"bin/{built.Parent!.Name}/{built.Name}";
        using var shell = Process.Start(new ProcessStartInfo("bash", ["--norc", "-euc", $"exec 2>&1 </dev/null; declare -F ssh >/dev/null; {commands}"])
        {
            WorkingDirectory = At("project"),
            RedirectStandardOutput = true,
            Environment =
            {
                ["BASH_ENV"] = Checkout.At("tests/Browser.Tests/Deployed/stubs.sh"), ["CLONE"] = Checkout.At(""),
                ["TEST"] = _folder, ["HOME"] = _folder, ["DISK"] = At("disk"), ["NGINX_PROGRAM"] = Deployment.Nginx,
                ["BUILT"] = Checkout.At($"samples/Coop/{bin}"), ["HHS_PROGRAM"] = Checkout.At($"src/Node/{bin}/hhs"),
                ["CURL_CA_BUNDLE"] = At("fullchain.pem"), ["SSL_CERT_FILE"] = At("fullchain.pem"), ["no_proxy"] = "127.0.0.1", ["HHS_LAN"] = "off",
            },
        })!;
        try
        {
            string output = await shell.StandardOutput.ReadToEndAsync().WaitAsync(Hang.Wait);
            await shell.WaitForExitAsync();
            Assert.True(shell.ExitCode == exitCode, $"'{commands}' has ended with {shell.ExitCode}: {output}");
            return output;
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("stop_service hhs-group; stop_service nginx");
        foreach (string log in Directory.GetFiles(_folder, "*.log")) TestContext.Current.TestOutputHelper?.WriteLine(await File.ReadAllTextAsync(log));
        Http.Dispose();
        _certificate.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Copies files of deploy/ into a folder of the project, with this server's paths and ports.</summary>
    private void AddScripts(string folder, IEnumerable<string> files)
    {
        Directory.CreateDirectory(At($"project/{folder}"));
        foreach (string file in files) File.WriteAllText(At($"project/{folder}/{Path.GetFileName(file)}"), Relocate(File.ReadAllText(file)));
    }

    // Like Debian's, this nginx has a default site on port 80.
    private void WriteFiles()
    {
        AddScripts("deploy", Directory.GetFiles(Checkout.At("deploy/group")));
        AddScripts("sites", Directory.GetFiles(Checkout.At("deploy"), "*.conf"));

        using var key = _certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(At("fullchain.pem"), _certificate.ExportCertificatePem());
        File.WriteAllText(At("privkey.pem"), key.ExportPkcs8PrivateKeyPem());
        string folders = string.Concat("client_body proxy fastcgi uwsgi scgi".Split(' ').Select(kind => $"{kind}_temp_path {At(kind)};"));
        File.WriteAllText(At("nginx.conf"), $$"""
            daemon off; master_process off; pid {{At("pid")}}; error_log stderr; events {}
            http {
                log_format sent '$status $bytes_sent $request_uri'; access_log {{At("sent")}} sent; {{folders}}
                include /etc/nginx/mime.types; include {{At("disk/etc/nginx/conf.d/*.conf")}};
                server { listen 127.0.0.1:{{_ports["80"]}} default_server; server_name _; return 404; }
            }
            """);
    }

    private string Relocate(string text)
    {
        text = Regex.Replace(text, @"listen \[::\].*", "");
        text = Regex.Replace(text, @"listen (?=\d)", "listen 127.0.0.1:");
        text = Regex.Replace(text, @"(?<=:)(80|443|4100|4101)\b", port => $"{_ports[port.Value]}");
        return Regex.Replace(text, "/(etc|opt|var)/", path => At("disk") + path.Value);
    }

    // CI publishes without the SDK's compressed copies, which take half a minute. These take a second, and are a little larger.
    private void CompressRuntime()
    {
        foreach (string file in Directory.GetFiles(At("runtime/_framework"), "*.wasm").Where(file => !File.Exists($"{file}.br")))
        {
            using var copy = new BrotliStream(File.Create($"{file}.br"), new BrotliCompressionOptions { Quality = 5 });
            copy.Write(File.ReadAllBytes(file));
        }
    }
}
