using System.Net;
using System.Net.WebSockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Microsoft.AspNetCore.Http;

namespace Hhs.Actors.Tests.Transport;

/// <summary>The test stands for the proxy. Its address counts like that of another machine.</summary>
public sealed class TrustedProxyTests : IDisposable
{
    private readonly List<ClientWebSocket> _clients = [];
    private readonly Channel<string> _remotes = Channel.CreateUnbounded<string>();

    public void Dispose() => _clients.ForEach(client => client.Dispose());

    [Fact(Timeout = Hang.Test)]
    public async Task Each_client_behind_a_trusted_proxy_has_its_own_connection_quota()
    {
        await using var listener = await ListenAsync("\"127.0.0.1\"");
        for (int i = 1; i <= 5; i++)
        {
            Assert.Equal(101, await AskAsync(listener, $"192.0.2.{i}"));
            // Trackers and relays count by this.
            Assert.Equal($"192.0.2.{i}", SourceAddress.Of(await _remotes.Reader.ReadAsync(TestContext.Current.CancellationToken)).Host);
        }
        Assert.Equal(429, await AskAsync(listener, "192.0.2.1"));
        Assert.Equal(429, await AskAsync(listener, "192.0.2.99, 192.0.2.1"));

        _clients[0].Abort();
        await Eventually.Holds(async () => await AskAsync(listener, "192.0.2.1") == 101, "its place is free again");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requests_without_a_forwarded_address_share_the_quota_of_the_proxy()
    {
        await using var listener = await ListenAsync("\"127.0.0.1\"");
        Assert.Equal(101, await AskAsync(listener, null));
        Assert.Equal(429, await AskAsync(listener, "unknown"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Clients_behind_an_untrusted_proxy_share_one_quota()
    {
        await using var listener = await ListenAsync("\"192.0.2.7\"");
        Assert.Equal(101, await AskAsync(listener, "192.0.2.1"));
        Assert.NotEqual(101, await AskAsync(listener, "192.0.2.2"));
    }

    [Theory]
    [InlineData("172.17.0.1", "172.17.0.1", "192.0.2.7", "192.0.2.7")]
    [InlineData("172.17.0.1", "::ffff:172.17.0.1", "192.0.2.7:5000", "192.0.2.7")]
    [InlineData("172.17.0.1", "172.17.0.1", "192.0.2.8, 192.0.2.7", "192.0.2.7")]
    [InlineData("10.0.0.0/8", "10.0.0.1", "192.0.2.8, 192.0.2.7, 10.1.1.1", "192.0.2.7")]
    [InlineData("fd00::/8", "fd00::1", "2001:db8::7", "2001:db8::7")]
    [InlineData("fd00::1", "fd00::2", "2001:db8::7", "fd00::2")]
    [InlineData("172.17.0.1", "172.17.0.2", "192.0.2.7", "172.17.0.2")]
    [InlineData(null, "172.17.0.1", "192.0.2.7", "172.17.0.1")]
    [InlineData(null, "127.0.0.1", "192.0.2.8, 192.0.2.7", "192.0.2.7")]
    [InlineData(null, "127.0.0.1", "192.0.2.8, 127.0.0.2", "127.0.0.2")]
    public void The_client_address_is_the_last_one_in_X_Forwarded_For_that_is_not_a_trusted_proxy(string? listed, string sender, string header, string client)
    {
        var proxies = new TrustedProxies(Limits(listed is null ? "" : $"\"{listed}\"").TrustedProxies);
        var request = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(sender) } };
        request.Request.Headers["X-Forwarded-For"] = header;
        proxies.ApplyForwardedFor(request);
        Assert.Equal(IPAddress.Parse(client), request.Connection.RemoteIpAddress);
        Assert.Equal(listed is not null && client != sender, proxies.IsListed(IPAddress.Parse(sender)));
    }

    [Theory]
    [InlineData("proxy.example")]
    [InlineData("172.17/16")]
    [InlineData("10.0.0.0/33")]
    [InlineData("*")]
    public void A_trusted_proxy_that_is_not_an_IP_address_or_network_is_refused(string listed) =>
        Assert.Contains("trusted-proxies", Assert.Throws<ConfigurationException>(() => Limits($"\"{listed}\"")).Message, StringComparison.Ordinal);

    private static ConnectionLimits Limits(string listed) =>
        HhsSettings.FromConfig(ConfigurationFactory.ParseString($"hhs.transport.trusted-proxies = [{listed}]")).Transport;

    private Task<ITransportListener> ListenAsync(string listed)
    {
        var limits = Limits(listed) with { InboundPerAddressMax = 1, InboundPerAddressCountsLoopback = true, RequestTimeout = Hang.Wait, KeepAlive = Hang.Wait };
        return new WebSocketTransport(limits).ListenAsync(new("ws://127.0.0.1:0"), connection =>
        {
            connection.Start(ActorRefs.Nobody);
            _remotes.Writer.TryWrite(connection.Remote);
        });
    }

    private async Task<int> AskAsync(ITransportListener listener, string? forwardedFor)
    {
        var client = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, Proxy = null } };
        _clients.Add(client);
        if (forwardedFor is not null) client.Options.SetRequestHeader("X-Forwarded-For", forwardedFor);
        await client.ConnectAsync(listener.Address, TestContext.Current.CancellationToken).ContinueWith(_ => { }, TaskScheduler.Default);
        return (int)client.HttpStatusCode;
    }
}
