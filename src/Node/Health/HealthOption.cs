using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;

namespace Hhs.Node;

/// <summary>The option <c>--health [ADDRESS:]PORT</c>. The default address is 127.0.0.1, because the endpoint has no password and no TLS.</summary>
internal static class HealthOption
{
    public static Option<IPEndPoint?> Make() => new("--health")
    {
        Description = "Port on 127.0.0.1 for /health/live, /health/ready and /metrics; 0 takes a free one. 0.0.0.0:4080 is for other machines, too",
        HelpName = "[ADDRESS:]PORT", CustomParser = Parse,
    };

    /// <summary>Parses a port, or an IP address with a port. Returns null for any other text.</summary>
    public static IPEndPoint? Read(string text)
    {
        int colon = text.LastIndexOf(':');
        if (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out ushort port)) return null;
        string host = colon < 0 ? "localhost" : text[..colon];
        if (host == "localhost") return new(IPAddress.Loopback, port);
        // Accept only a dotted IPv4 address, or an IPv6 address in brackets.
        // Otherwise "0:80" would mean all interfaces, and the "1" in "::1" would be mistaken for a port.
        bool isComplete = host is ['[', .., ']'] || host.Count('.') == 3;
        return isComplete && IPAddress.TryParse(host, out var address) ? new(address, port) : null;
    }

    private static IPEndPoint? Parse(ArgumentResult result)
    {
        string text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
        if (Read(text) is { } address) return address;
        result.AddError($"--health must be a whole number such as 8080, from 0 to 65535, or an IP address with it, such as 0.0.0.0:8080: '{text}' is not.");
        return null;
    }
}
