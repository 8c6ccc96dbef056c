using System.Globalization;
using Akka.Configuration;

namespace Hhs.Cluster;

/// <summary>Address of a cluster node: <c>HOST:PORT</c> or <c>[IPv6]:PORT</c>.</summary>
/// <param name="Host">A host name or IP address at which the other nodes can reach the node.</param>
/// <param name="Port">The port, or 0 to choose a free port.</param>
internal readonly record struct ClusterAddress(string Host, int Port)
{
    /// <summary>Parses the address in <paramref name="text"/>, which is the value of the configuration key <paramref name="key"/>.</summary>
    /// <exception cref="ConfigurationException">The text is not a valid address. The message names the configuration key.</exception>
    public static ClusterAddress Parse(string text, string key)
    {
        int colon = text.LastIndexOf(':');
        string host = colon > 0 ? text[..colon] : "";
        if (host is ['[', .., ']']) host = host[1..^1];
        else if (host.Contains(':', StringComparison.Ordinal)) host = "";
        bool isHost = Uri.CheckHostName(host) != UriHostNameType.Unknown;
        if (!isHost || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
            throw new ConfigurationException($"{key}: '{text}' is not HOST:PORT, such as 10.0.0.1:4053 or [fd00::1]:4053");
        return new(host, port);
    }

    public override string ToString()
    {
        string host = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
        return string.Create(CultureInfo.InvariantCulture, $"{host}:{Port}");
    }
}
