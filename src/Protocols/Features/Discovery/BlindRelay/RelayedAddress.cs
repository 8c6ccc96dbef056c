using System.Buffers.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Doors;

/// <summary>Address at a relay that leads through to a node: <c>wss://relay.example/to/DOOR</c>.</summary>
/// <remarks>
/// Its name follows from the node's key, which the relay has seen proved, and a secret that the node keeps. So nobody else can stand there, the relay
/// remembers nothing, and the address stays the same. Source: docs/protocol/relayed-connections.md.
/// </remarks>
internal static class RelayedAddress
{
    /// <summary>Length of a secret, in bytes.</summary>
    public const int SecretBytes = 16;

    /// <summary>Where nodes ask to stand by.</summary>
    public const string StandPath = "stand";

    /// <summary>Before the name of a door.</summary>
    public const string CallPath = "to";

    /// <summary>Before the ticket of a call, which the node has got from the relay.</summary>
    public const string AnswerPath = "at";

    /// <summary>The name of the door where a key stands with a secret.</summary>
    public static string NameOf(KeyId key, ReadOnlySpan<byte> secret) =>
        Base64Url.EncodeToString(ContentHash.Of([.. "hhs-actors/door/1\0"u8, .. key.Hash.ToBytes(), .. secret]).ToBytes().AsSpan(0, NameBytes));

    /// <summary>A ticket that nobody can guess.</summary>
    public static string NewTicket(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[NameBytes];
        random.Fill(bytes);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>An address at a relay: below the path of the relay's own, which a proxy in front of it may need.</summary>
    public static Uri At(Uri relay, params ReadOnlySpan<string> path) => new($"{relay.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{string.Join('/', path)}");

    /// <summary>The address that a door has at the relay of another door; null if its name is none.</summary>
    public static string? Beside(string other, Uri door)
    {
        string name = door.Segments[^1];
        bool isName = name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        return isName ? other[..(other.LastIndexOf('/') + 1)] + name : null;
    }

    /// <summary>Whether an address leads through a relay.</summary>
    public static bool IsDoor(Uri address) => address.AbsolutePath.Split('/') is [.., CallPath, { Length: NameChars }];

    private const int NameBytes = 16;
    private const int NameChars = 22;
}
