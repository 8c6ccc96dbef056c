using System.Buffers.Text;

namespace Hhs.Protocols;

/// <summary>Builds and recognizes doors, which are addresses at a blind relay that lead to a node: <c>wss://relay.example/to/DOOR</c>.</summary>
/// <remarks>
/// A door's name is derived from the node's key, which the node proves to the relay, and from a secret that the node stores.
/// So no other node can register for the door, the relay needs no storage, and the address is stable. Source: docs/protocol/relayed-connections.md.
/// </remarks>
internal static class RelayedAddress
{
    /// <summary>The length in bytes of the secret from which a node's address at a relay is derived.</summary>
    public const int SecretBytes = 16;

    /// <summary>The path at which nodes register to receive calls.</summary>
    public const string RegisterPath = "stand";

    /// <summary>The path segment that marks a connection to a node behind a relay, as in <c>wss://relay.example/to/NAME</c>.</summary>
    public const string CallPath = "to";

    /// <summary>The path segment that a node dials at its relay to accept an incoming connection, as in <c>wss://relay.example/at/TICKET</c>.</summary>
    public const string AnswerPath = "at";

    /// <summary>Returns the last path segment of a node's address at a relay. It is a hash of the node's key id and secret.</summary>
    public static string NameOf(KeyId key, ReadOnlySpan<byte> secret) =>
        Base64Url.EncodeToString(ContentHash.Of([.. "hhs-actors/door/1\0"u8, .. key.Hash.ToBytes(), .. secret]).ToBytes().AsSpan(0, NameBytes));

    /// <summary>Generates an unguessable ticket for a call.</summary>
    public static string NewTicket(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[NameBytes];
        random.Fill(bytes);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>
    /// Returns the relay's URL with the given path segments appended. Any path in the relay's URL is kept, because a reverse proxy may route by that path.
    /// </summary>
    public static Uri At(Uri relay, params ReadOnlySpan<string> path) => new($"{relay.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{string.Join('/', path)}");

    /// <summary>
    /// Builds a node's address at another relay. For example, <paramref name="other"/> is <c>wss://a/to/ANN</c> and <paramref name="door"/>
    /// is <c>wss://b/to/BOB</c>. The result is then <c>wss://a/to/BOB</c>. Returns null if the node's name (here <c>BOB</c>) has invalid characters.
    /// </summary>
    public static string? AtSameRelay(string other, Uri door)
    {
        string name = door.Segments[^1];
        bool isName = name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        return isName ? other[..(other.LastIndexOf('/') + 1)] + name : null;
    }

    /// <summary>Returns true if the address leads through a blind relay.</summary>
    public static bool IsDoor(Uri address) => address.AbsolutePath.Split('/') is [.., CallPath, { Length: NameChars }];

    private const int NameBytes = 16;
    private const int NameChars = 22;
}
