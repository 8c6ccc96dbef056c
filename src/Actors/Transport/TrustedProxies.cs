using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Overrides = Microsoft.AspNetCore.HttpOverrides;

namespace Hhs.Actors;

/// <summary>The reverse proxies whose <c>X-Forwarded-For</c> header is trusted: the configured proxies, and proxies on this machine.</summary>
internal sealed class TrustedProxies
{
    private readonly IReadOnlyList<IPNetwork> _listed;
    private readonly Overrides.ForwardedHeadersMiddleware _headers;

    public TrustedProxies(IReadOnlyList<IPNetwork> listed)
    {
        // Each proxy appends an address to the X-Forwarded-For header.
        // So the header is read from its end, and the first address that is not a trusted proxy is the client.
        // Addresses further to the left are ignored, because the client may have forged them.
        var options = new ForwardedHeadersOptions { ForwardedHeaders = Overrides.ForwardedHeaders.XForwardedFor, ForwardLimit = listed.Count == 0 ? 1 : null };
        foreach (var network in listed) options.KnownIPNetworks.Add(network);
        (_listed, _headers) = (listed, new(_ => Task.CompletedTask, NullLoggerFactory.Instance, Options.Create(options)));
    }

    /// <summary>Returns whether the address belongs to a configured proxy.</summary>
    public bool IsListed(IPAddress remote) => _listed.Any(network => network.Contains(remote));

    /// <summary>Replaces the remote address of a request from a trusted proxy with the address of the proxy's client.</summary>
    public void ApplyForwardedFor(HttpContext context) => _headers.ApplyForwarders(context);
}
