using Hhs.Actors.Mesh;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Parses peer addresses and listening addresses from the command line.</summary>
internal static class Peers
{
    public static IReadOnlyList<PeerAddress> Parse(IEnumerable<string> texts) => [.. texts.Select(Parse)];

    public static Uri ParseListenAddress(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || !Schemes.Contains(address.Scheme))
        {
            throw CommandException.BadInput(
                $"'{text}' is not an address to listen on: expected ws://HOST:PORT, such as ws://127.0.0.1:4000 (port 0 takes a free one), wss:// or tcp://");
        }
        return address;
    }

    private static PeerAddress Parse(string text)
    {
        if (!PeerAddress.TryParse(NameNormalizer.Clean(text), out var address, out string error))
            throw CommandException.BadInput(text.Contains('@', StringComparison.Ordinal) ? error : $"{error}, as 'hhs serve' or 'hhs relay' prints it");
        if (!Schemes.Contains(address.Endpoint.Scheme)) throw CommandException.BadInput($"'{text}' is not a peer address: expected KEYID@ws://HOST:PORT");
        return address;
    }

    private static readonly string[] Schemes = ["ws", "wss", "tcp"];
}
