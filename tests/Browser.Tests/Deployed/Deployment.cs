using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Node;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>Two processes of tests/Support/LoginApp as a cluster on PostgreSQL, and nginx as docs/server/hosting.md configures it.</summary>
internal sealed class Deployment : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-deployed-").FullName;
    private readonly List<Process> _started = [];
    private readonly ConcurrentQueue<string> _log = new();
    private readonly X509Certificate2 _certificate = SelfSigned();
    private PostgresServer? _database;

    public Deployment()
    {
        var handler = new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { _certificate }, RevocationMode = X509RevocationMode.NoCheck,
        };
        Http = new(handler) { Timeout = Hang.Wait };
    }

    public static string? Nginx { get; } = Array.Find(["/usr/sbin/nginx", "/usr/bin/nginx"], File.Exists);

    public HttpClient Http { get; }

    /// <summary>The instance that is killed. It is the older one, so it also runs the cluster's singletons.</summary>
    public Uri Victim { get; private set; } = null!;

    /// <summary>The instance that goes on alone.</summary>
    public Uri Survivor { get; private set; } = null!;

    /// <summary>The argument with which Chromium trusts the certificate.</summary>
    public string Trust =>
        $"--ignore-certificate-errors-spki-list={Convert.ToBase64String(SHA256.HashData(_certificate.PublicKey.ExportSubjectPublicKeyInfo()))}";

    /// <summary>Starts both instances. Ann and Eve are in team a, and Bob is in team b.</summary>
    public async Task StartAsync(string otherOrigin = "https://app.example")
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        _database = PostgresServer.Start();
        foreach (var (team, user) in new[] { ("a", "ann"), ("a", "eve"), ("b", "bob") }) SetMember(team, user, true);
        int lower = FreePort(above: Random.Shared.Next(20_000, 30_000)), higher = FreePort(above: lower);
        Victim = await StartInstanceAsync(higher, seed: higher, otherOrigin);
        Survivor = await StartInstanceAsync(lower, seed: higher, otherOrigin);
    }

    /// <summary>Starts nginx, and returns its address. It sends everything to the victim while that answers.</summary>
    public async Task<Uri> StartProxyAsync()
    {
        var address = new Uri($"https://127.0.0.1:{FreePort(above: Random.Shared.Next(10_000, 19_000))}");
        using var key = _certificate.GetECDsaPrivateKey()!;
        await File.WriteAllTextAsync(At("chain.pem"), _certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(At("key.pem"), key.ExportPkcs8PrivateKeyPem());
        string site = Checkout.Samples("docs/server/hosting.md", "nginx").Single();
        (string, string)[] local =
        [
            ("10.0.0.1:5000", Victim.Authority), ("10.0.0.2:5000", $"{Survivor.Authority} backup"), ("server 10.0.0.3:5000;", ""),
            ("listen 443", $"listen {address.Authority}"), ("/etc/ssl/team", _folder),
        ];
        foreach (var (shown, here) in local)
        {
            Assert.Contains(shown, site, StringComparison.Ordinal);
            site = site.Replace(shown, here, StringComparison.Ordinal);
        }
        string folders = string.Concat("client_body proxy fastcgi uwsgi scgi".Split(' ').Select(kind => $"{kind}_temp_path {At(kind)};"));
        await File.WriteAllTextAsync(At("nginx.conf"),
            $"daemon off; master_process off; pid {At("pid")}; error_log stderr; events {{}} http {{ access_log off; {folders} {site} }}");
        var nginx = Start("nginx", new(Nginx!, ["-p", _folder, "-c", At("nginx.conf")]), _ => { });
        await Eventually.Holds(() => File.Exists(At("pid")) || nginx.HasExited, "nginx listens");   // it binds before it writes the file
        Assert.False(nginx.HasExited, "nginx has ended");
        return address;
    }

    /// <summary>Changes the app's own table of members, and tells no instance.</summary>
    public void SetMember(string team, string user, bool isMember)
    {
        string file = Path.Combine(Directory.CreateDirectory(At($"members/boards/{team}")).FullName, user);
        if (isMember) File.WriteAllText(file, "");
        else File.Delete(file);
    }

    /// <summary>Makes the check of the family <c>notes</c> throw on all instances, or work again.</summary>
    public void SetCheckBroken(bool isBroken)
    {
        if (isBroken) File.WriteAllText(At("members/broken"), "");
        else File.Delete(At("members/broken"));
    }

    public async Task<string> TokenAsync(Uri at, string user) =>
        (await Http.GetFromJsonAsync<JsonElement>(new Uri(at, $"login/Token/{user}"))).GetProperty("accessToken").GetString()!;

    public async Task<string[]> TitlesAsync(string team) => (await Http.GetFromJsonAsync<string[]>(new Uri(Survivor, $"titles/{team}")))!;

    /// <summary>Sends SIGKILL to the victim.</summary>
    public Task KillAsync()
    {
        _started[0].Kill();
        return _started[0].WaitForExitAsync();
    }

    public void Dispose()
    {
        foreach (var process in _started) process.Kill();
        foreach (var process in _started) process.WaitForExit();
        foreach (var process in _started) process.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _log));
        _database?.Dispose();
        Http.Dispose();
        _certificate.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<Uri> StartInstanceAsync(int port, int seed, string otherOrigin)
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        string program = Checkout.At($"tests/Support/LoginApp/bin/{built.Parent!.Name}/{built.Name}/Hhs.LoginApp");
        string[] settings =
        [
            "urls=http://127.0.0.1:0", "Logging:LogLevel:Default=Warning", "Logging:Console:FormatterName=systemd", "Proxy=127.0.0.1",
            $"OtherOrigin={otherOrigin}", $"Keys={At("keys")}", $"Members={At("members")}", $"WebFolder={Site.Folder ?? _folder}",
            $"Hhs:DataDirectory={At($"data-{port}")}", $"Hhs:IdentityFile={At("identity.json")}",
            "Hhs:Journal:Provider=postgresql", $"Hhs:Journal:PostgreSql:ConnectionString={_database!.ConnectionString}",
            $"Hhs:cluster:listen=127.0.0.1:{port}", $"Hhs:cluster:seeds:0=127.0.0.1:{seed}",
        ];
        var told = new TaskCompletionSource<Uri>(TaskCreationOptions.RunContinuationsAsynchronously);
        Start(port == seed ? "victim" : "survivor", new(program, settings) { WorkingDirectory = _folder }, line =>
        {
            if (line is null) told.TrySetException(new InvalidOperationException("the instance has ended"));
            else if (line.Split(' ') is ["address", var url]) told.TrySetResult(new(url));
        });
        var address = await told.Task.WaitAsync(Hang.Wait);
        await Eventually.Holds(async () =>
        {
            using var health = await Http.GetAsync(new Uri(address, "ready"));
            return health.IsSuccessStatusCode;
        }, "the instance is up in its cluster");
        return address;
    }

    private Process Start(string name, ProcessStartInfo start, Action<string?> hear)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        var process = Process.Start(start)!;
        _started.Add(process);
        process.OutputDataReceived += Note;
        process.ErrorDataReceived += Note;
        process.OutputDataReceived += (_, line) => hear(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;

        void Note(object _, DataReceivedEventArgs line) => _log.Enqueue($"{DateTime.UtcNow:mm:ss} {name}: {line.Data}");
    }

    private string At(string name) => Path.Combine(_folder, name);

    // Below the ports that the system gives out, so no other test is given it before it is used.
    internal static int FreePort(int above)
    {
        for (int port = above + 1; ; port++)
        {
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The next one may be free.
            }
        }
    }

    internal static X509Certificate2 SelfSigned(string? domain = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("CN=team", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Loopback);
        if (domain is not null) names.AddDnsName(domain);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
