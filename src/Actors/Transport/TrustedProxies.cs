using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Overrides = Microsoft.AspNetCore.HttpOverrides;

namespace Hhs.Actors.Transport;

/// <summary>Reverse proxies whose <c>X-Forwarded-For</c> is believed: the listed ones, and those on this machine.</summary>
internal sealed class TrustedProxies
{
    private readonly IReadOnlyList<IPNetwork> _listed;
    private readonly Overrides.ForwardedHeadersMiddleware _headers;

    public TrustedProxies(IReadOnlyList<IPNetwork> listed)
    {
        // The header is read from its end, through all listed proxies. A client may have written what stands before the first other address.
        var options = new ForwardedHeadersOptions { ForwardedHeaders = Overrides.ForwardedHeaders.XForwardedFor, ForwardLimit = listed.Count == 0 ? 1 : null };
        foreach (var network in listed) options.KnownIPNetworks.Add(network);
        (_listed, _headers) = (listed, new(_ => Task.CompletedTask, NullLoggerFactory.Instance, Options.Create(options)));
    }

    /// <summary>Whether an address is a listed proxy's.</summary>
    public bool Lists(IPAddress remote) => _listed.Any(network => network.Contains(remote));

    /// <summary>Gives a request that came through a proxy the address of its client.</summary>
    public void Forward(HttpContext context) => _headers.ApplyForwarders(context);
}
