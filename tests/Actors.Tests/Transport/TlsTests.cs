using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Tests.Contracts;

namespace Hhs.Actors.Tests.Transport;

public sealed class TlsTransportTests : TransportContract, IClassFixture<TestCertificates>
{
    private readonly TestCertificates _certificates;

    public TlsTransportTests(TestCertificates certificates) => _certificates = certificates;

    protected override (Uri Free, Uri Nobody) Addresses { get; } = (new("wss://127.0.0.1:0"), new("wss://127.0.0.1:1"));

    protected override ITransport Create(ConnectionLimits limits) => new WebSocketTransport(limits, _certificates.Tls);

    [Fact]
    public async Task A_self_signed_certificate_is_refused_with_advice()
    {
        await using var server = await Listen(_certificates.SelfSigned("own"));
        string message = await Refusal(server, new TlsSettings());
        Assert.Contains("self-signed", message, StringComparison.Ordinal);
        Assert.Contains("--tls-ca", message, StringComparison.Ordinal);
        Assert.Contains("self-signed", await Refusal(server, _certificates.Tls), StringComparison.Ordinal);   // another authority does not help
    }

    [Fact]
    public async Task A_self_signed_certificate_is_trusted_when_configured_as_the_CA()
    {
        var tls = _certificates.SelfSigned("named");
        await using var server = await Listen(tls);
        await Connects(server, tls with { Ca = tls.Certificate });
    }

    [Fact]
    public async Task A_certificate_for_another_name_is_refused()
    {
        await using var server = await Listen(_certificates.Issue("elsewhere", day: 0, IPAddress.Parse("192.0.2.7")));
        Assert.Contains("another name than 127.0.0.1", await Refusal(server, _certificates.Tls), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dialling_wss_to_a_server_without_TLS_fails_with_that_reason()
    {
        await using var plain = await new WebSocketTransport(new()).ListenAsync(new("ws://127.0.0.1:0"), _ => { });
        var dial = () => new WebSocketTransport(new(), _certificates.Tls).DialAsync(new($"wss://127.0.0.1:{plain.Address.Port}"), CancellationToken.None);
        Assert.Contains("speaks no TLS", (await Assert.ThrowsAsync<TransportException>(dial)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_certificate_is_refused()
    {
        await using var server = await Listen(_certificates.Issue("old", day: -5, IPAddress.Loopback));
        Assert.Contains("expired", await Refusal(server, _certificates.Tls), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_renewed_certificate_is_served_without_a_restart()
    {
        var tls = _certificates.Issue("renewed", day: -5, IPAddress.Loopback);
        await using var server = await Listen(tls);
        await Refusal(server, _certificates.Tls);
        _certificates.Issue("renewed", day: 0, IPAddress.Loopback);
        File.SetLastWriteTimeUtc(tls.Certificate!, DateTime.UtcNow.AddMinutes(1));   // file systems keep coarse times
        await Connects(server, _certificates.Tls);
    }

    [Fact]
    public async Task A_renewal_with_an_unreadable_key_is_logged_once_and_loaded_when_the_key_becomes_readable()
    {
        var told = new ConcurrentQueue<string>();
        var tls = _certificates.Issue("mended", day: -5, IPAddress.Loopback);
        await using var server = await new WebSocketTransport(new(), tls) { Warn = told.Enqueue }.ListenAsync(Addresses.Free, _ => { });
        _certificates.Issue("mended", day: 0, IPAddress.Loopback);
        var (key, renewed) = (File.ReadAllText(tls.Key!), DateTime.UtcNow.AddMinutes(1));

        WriteKey("not to be read");
        for (int i = 0; i < 2; i++) Assert.Contains("expired", await Refusal(server, _certificates.Tls), StringComparison.Ordinal);
        Assert.Contains(tls.Key!, Assert.Single(told), StringComparison.Ordinal);

        WriteKey(key);
        await Connects(server, _certificates.Tls);

        // Rights do not keep root out. As with mended rights, the time stays the same.
        void WriteKey(string text)
        {
            File.WriteAllText(tls.Key!, text);
            File.SetLastWriteTimeUtc(tls.Key!, renewed);
        }
    }

    [Fact]
    public async Task A_certificate_renewed_behind_symbolic_links_is_served_without_a_restart()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a link needs a privilege there");
        var tls = _certificates.Issue("linked", day: -5, IPAddress.Loopback);
        await using var server = await Listen(tls with { Certificate = LinkTo(tls.Certificate!), Key = LinkTo(tls.Key!) });
        _certificates.Issue("linked", day: 0, IPAddress.Loopback);
        File.SetLastWriteTimeUtc(tls.Certificate!, DateTime.UtcNow.AddMinutes(1));
        await Connects(server, _certificates.Tls);

        static string LinkTo(string file) => File.CreateSymbolicLink(file + ".link", Path.GetFileName(file)).FullName;
    }

    [Theory]
    [InlineData("etc/tls", "../../archive/{0}", "live/site")]   // certbot, behind a linked folder
    [InlineData("live/site", "../../archive/{0}", "live/site")]
    [InlineData("live/site", "..data", "live/site/..data")]     // Kubernetes
    public async Task A_symbolic_link_repointed_to_renewed_files_is_followed_even_with_unchanged_timestamps(string given, string target, string renewed)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a link needs a privilege there");
        string root = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(_certificates.Ca)!, Path.GetRandomFileName())).FullName;
        foreach (string folder in (string[])["etc", "live/site", "archive/old", "archive/new"]) Directory.CreateDirectory(In(folder));
        Directory.CreateSymbolicLink(In("etc/tls"), In("live/site"));
        Renew("old", _certificates.Issue("pointed", day: -5, IPAddress.Loopback));
        await using var server = await Listen(new() { Certificate = In($"{given}/crt"), Key = In($"{given}/key") });
        Assert.Contains("expired", await Refusal(server, _certificates.Tls), StringComparison.Ordinal);

        Renew("new", _certificates.Tls);
        await Connects(server, _certificates.Tls);

        string In(string path) => Path.Combine(root, path);

        void Renew(string version, TlsSettings issued)
        {
            if (renewed.EndsWith(target, StringComparison.Ordinal)) Point(renewed, $"../../archive/{version}");
            foreach (var (name, file) in (ReadOnlySpan<(string, string)>)[("crt", issued.Certificate!), ("key", issued.Key!)])
            {
                File.Copy(file, In($"archive/{version}/{name}"));
                File.SetLastWriteTimeUtc(In($"archive/{version}/{name}"), DateTime.UnixEpoch);
                Point($"live/site/{name}", $"{target.Replace("{0}", version, StringComparison.Ordinal)}/{name}");
            }
        }

        void Point(string link, string to)
        {
            File.Delete(In(link));
            File.CreateSymbolicLink(In(link), to);
        }
    }

    [Fact]
    public async Task A_renewal_that_is_half_written_leaves_the_old_certificate_in_use()
    {
        var tls = _certificates.Issue("half", day: 0, IPAddress.Loopback);
        await using var server = await Listen(tls);
        File.Copy(_certificates.Tls.Certificate!, tls.Certificate!, overwrite: true);
        File.SetLastWriteTimeUtc(tls.Certificate!, DateTime.UtcNow.AddMinutes(1));
        await Connects(server, _certificates.Tls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Listening_on_wss_fails_without_a_certificate_that_matches_its_key(bool given)
    {
        var tls = given ? _certificates.Tls with { Key = _certificates.SelfSigned("other").Key } : new();
        var failure = await Assert.ThrowsAsync<TransportException>(() => Listen(tls));
        Assert.Contains(given ? "match the certificate" : "--tls-cert", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_or_invalid_CA_file_is_reported()
    {
        await using var server = await Listen(_certificates.Tls);
        Assert.Contains("hhs.transport.tls.ca", await Refusal(server, new() { Ca = _certificates.Ca + ".none" }), StringComparison.Ordinal);
        Assert.Contains("no certificate", await Refusal(server, new() { Ca = _certificates.Tls.Key }), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_client_that_sends_no_TLS_handshake_or_no_request_is_closed_after_the_timeout()
    {
        await using var server = await new WebSocketTransport(new() { RequestTimeout = TimeSpan.FromSeconds(2) }, _certificates.Tls).ListenAsync(Addresses.Free, _ => { });
        using var silent = new TcpClient();
        await silent.ConnectAsync(IPAddress.Loopback, server.Address.Port, TestContext.Current.CancellationToken);
        Assert.Equal(0, await silent.GetStream().ReadAsync(new byte[1], TestContext.Current.CancellationToken).AsTask().WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken));

        using var mute = new TcpClient();
        await mute.ConnectAsync(IPAddress.Loopback, server.Address.Port, TestContext.Current.CancellationToken);
        await using var tls = new SslStream(mute.GetStream(), false, (_, _, _, _) => true);
        await tls.AuthenticateAsClientAsync("127.0.0.1");   // and then asks for nothing
        Assert.Equal(0, await tls.ReadAsync(new byte[1], TestContext.Current.CancellationToken).AsTask().WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken));
    }

    private Task<ITransportListener> Listen(TlsSettings tls) =>
        new WebSocketTransport(new(), tls).ListenAsync(Addresses.Free, connection => connection.Start(ActorRefs.Nobody));

    private static async Task<string> Refusal(ITransportListener server, TlsSettings tls) =>
        (await Assert.ThrowsAsync<TransportException>(() => new WebSocketTransport(new(), tls).DialAsync(server.Address, CancellationToken.None))).Message;

    private static async Task Connects(ITransportListener server, TlsSettings tls)
    {
        var connection = await new WebSocketTransport(new(), tls).DialAsync(server.Address, CancellationToken.None);
        connection.Start(ActorRefs.Nobody);
        connection.Close("done");
    }
}
