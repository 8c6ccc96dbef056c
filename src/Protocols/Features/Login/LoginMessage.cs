using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Protocols.Login;

/// <summary>A control message between a device and an app's login server. It shares the WebSocket with the frames of the sync session.</summary>
/// <remarks>Format: the byte <see cref="Mark"/>, then a JSON array of strings. Source: docs/protocol/login.md.</remarks>
internal abstract record LoginMessage
{
    /// <summary>
    /// The server's first message. <paramref name="User"/> is a hash of the user's id, and <paramref name="Server"/> is the server's key id.
    /// </summary>
    public sealed record Welcome(string User, KeyId Server) : LoginMessage;

    /// <summary>
    /// The device requests a collection. It signs its writes to the collection with <paramref name="Writer"/>, or with its own key if that is null.
    /// </summary>
    public sealed record Open(string Name, PublicKey? Writer = null, string Proof = "") : LoginMessage
    {
        public static Open By(string name, SecretKey writer, KeyId device) =>
            writer.KeyId == device ? new(name) : new(name, writer.PublicKey, Convert.ToHexString(writer.Sign(Claim(device))));

        public bool IsProvedFor(KeyId device) => Writer is null || Writer.TryVerify(Claim(device), Convert.FromHexString(Proof), out _);

        private static byte[] Claim(KeyId device) => Encoding.UTF8.GetBytes($"hhs-actors/writer of {device}");
    }

    /// <summary>
    /// The server reports the device's current access to a collection.
    /// <c>Objects</c> has the ids of the objects that hold the collection's data and permissions. That list is empty if the device has no access.
    /// </summary>
    public sealed record Opened(string Name, Access Access, string Kind, IReadOnlyList<ContentHash> Objects) : LoginMessage;

    /// <summary>
    /// The server reports that the key which signs the device's writes to a collection has permanently lost its permission.
    /// The device must switch to a new key and request the collection again.
    /// </summary>
    public sealed record Retired(string Name, KeyId Writer) : LoginMessage;

    /// <summary>
    /// The server cannot decide the request for the named collection at present, so the device keeps the access that it had.
    /// An empty <paramref name="Name"/> means that the server refuses the device altogether.
    /// </summary>
    public sealed record Trouble(string Name, string Why) : LoginMessage;

    /// <summary>The device has lost all access. The server sends this when a login is revoked, and the device sends it when the user signs out.</summary>
    public sealed record Ended : LoginMessage;

    public byte[] ToBytes() => [Mark, .. JsonText.Write(new Literal.Array([.. Parts().Select(part => (Literal)part)]))];

    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out LoginMessage? message)
    {
        message = null;
        if (bytes is not [Mark, .. { Length: <= BytesMax } json] || !LiteralReader.TryRead(json, out var read, out _)) return false;
        if (read is not Literal.Array list || !Array.TrueForAll(list.Items.ToArray(), part => part is Literal.String)) return false;
        message = Array.ConvertAll(list.Items.ToArray(), part => ((Literal.String)part).Value) switch
        {
            ["welcome", var user, var key, ..] when KeyId.TryParse(key, out var server) => new Welcome(user, server),
            ["open", var name] => new Open(name),
            ["open", var name, var key, { Length: ProofUnits } proof, ..]
                when proof.All(char.IsAsciiHexDigit) && PublicKey.TryDecodeBase64(key, out var writer, out _) => new Open(name, writer, proof),
            ["opened", var name, "0", ..] => new Opened(name, Access.None, "", []),
            ["opened", var name, ("1" or "2") and var access, var kind, .. { Length: > 0 } ids] when ids.All(id => ContentHash.TryParse(id, out _)) =>
                new Opened(name, access == "1" ? Access.Read : Access.Write, kind, Array.ConvertAll(ids, id => ContentHash.Parse(id))),
            ["retired", var name, var key, ..] when KeyId.TryParse(key, out var writer) => new Retired(name, writer),
            ["trouble", var name, var why, ..] => new Trouble(name, why),
            ["ended", ..] => new Ended(),
            _ => null,
        };
        return message is not null;
    }

    private string[] Parts() => this switch
    {
        Welcome(var user, var server) => ["welcome", user, $"{server}"],
        Open(var name, var writer, var proof) => writer is null ? ["open", name] : ["open", name, writer.ToBase64(), proof],
        Opened(var name, var access, var kind, var ids) => ["opened", name, $"{(int)access}", kind, .. ids.Select(id => $"{id}")],
        Retired(var name, var writer) => ["retired", name, $"{writer}"],
        Trouble(var name, var why) => ["trouble", name, why],
        _ => ["ended"],
    };

    /// <summary>The first byte of a WebSocket message, which distinguishes a login message from a frame of the sync session.</summary>
    public const byte Mark = 1, FrameMark = 0;

    private const int BytesMax = 4096, ProofUnits = 128;
}
