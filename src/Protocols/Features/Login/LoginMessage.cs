using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Dag;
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
    public sealed record Welcome(string User, KeyId Server) : LoginMessage
    {
        /// <summary>The server's protocol version. Equality ignores it, because a store keeps its owner when the server is updated.</summary>
        public int Version { get; init; } = FirstVersion;

        public bool Equals(Welcome? other) => other is not null && User == other.User && Server == other.Server;

        public override int GetHashCode() => HashCode.Combine(User, Server);
    }

    /// <summary>The device's protocol version, in response to the welcome. A server of the first version closes the socket if it gets this message.</summary>
    public sealed record Hello(int Version) : LoginMessage;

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
    public sealed record Retired(string Name, KeyId Writer) : LoginMessage
    {
        /// <summary>True if the user never lost the right to write, so that the device may repeat the key's unsaved writes with its new key.</summary>
        public bool MayReplay { get; init; }
    }

    /// <summary>The server has refused a write, and will never store its entry.</summary>
    /// <param name="Name">The collection.</param>
    /// <param name="Entry">The refused entry.</param>
    /// <param name="Key">The key of the refused item, or an empty string for the whole entry. A key that no item can have is sent as empty.</param>
    /// <param name="Reason">The text for the user. It is cut to <see cref="ReasonUnitsMax"/> when it is sent.</param>
    /// <param name="More">True if further refusals of the same round follow. The device replays its writes after the last one.</param>
    public sealed record Refused(string Name, ContentHash Entry, string Key, string Reason, bool More) : LoginMessage;

    /// <summary>
    /// Proof that the server has accepted <paramref name="Heads"/> and all their ancestors. The device stores it, and sends it back before
    /// <see cref="Open"/>. A server that was restored from a backup then accepts those entries again without checking them.
    /// </summary>
    public sealed record Receipt(string Name, string Mac, Position Heads) : LoginMessage
    {
        /// <summary>The maximum number of heads in one receipt.</summary>
        public const int HeadsMax = 1024;

        /// <summary>The maximum number of receipts that a device may send before one <see cref="Open"/>.</summary>
        public const int CountMax = 16;
    }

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
        if (bytes is not [Mark, .. { Length: <= ReceiptBytesMax } json] || !LiteralReader.TryRead(json, out var read, out _)) return false;
        if (read is not Literal.Array list || !Array.TrueForAll(list.Items.ToArray(), part => part is Literal.String)) return false;
        message = Array.ConvertAll(list.Items.ToArray(), part => ((Literal.String)part).Value) switch
        {
            ["welcome", var user, var key, .. var rest] when KeyId.TryParse(key, out var server) =>
                new Welcome(user, server) { Version = ReadVersion(rest) ?? FirstVersion },
            ["hello", .. var rest] when ReadVersion(rest) is { } version => new Hello(version),
            ["open", var name] => new Open(name),
            ["open", var name, var key, { Length: ProofUnits } proof, ..]
                when proof.All(char.IsAsciiHexDigit) && PublicKey.TryDecodeBase64(key, out var writer, out _) => new Open(name, writer, proof),
            ["opened", var name, "0", ..] => new Opened(name, Access.None, "", []),
            ["opened", var name, ("1" or "2") and var access, var kind, .. { Length: > 0 } ids] when ReadHashes(ids) is { } objects =>
                new Opened(name, access == "1" ? Access.Read : Access.Write, kind, objects),
            ["retired", var name, var key, .. var rest] when KeyId.TryParse(key, out var writer) =>
                new Retired(name, writer) { MayReplay = rest is ["1", ..] },
            ["refused", var name, var hash, var key, var reason, ("0" or "1") and var more, ..] when ContentHash.TryParse(hash, out var entry) =>
                new Refused(name, entry, key, reason, more == "1"),
            ["receipt", var name, { Length: MacUnits } mac, .. { Length: > 0 and <= Receipt.HeadsMax } heads] when ReadHashes(heads) is { } hashes =>
                new Receipt(name, mac, Position.Of(hashes)),
            ["trouble", var name, var why, ..] => new Trouble(name, why),
            ["ended", ..] => new Ended(),
            _ => null,
        };
        if (json.Length > BytesMax && message is not Receipt) message = null;
        return message is not null;
    }

    private static int? ReadVersion(string[] parts) =>
        parts is [var text, ..] && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int version) ? version : null;

    private static ContentHash[]? ReadHashes(string[] texts) =>
        texts.All(text => ContentHash.TryParse(text, out _)) ? Array.ConvertAll(texts, text => ContentHash.Parse(text)) : null;

    private static string Shorten(string reason)
    {
        if (reason.Length <= ReasonUnitsMax) return reason;
        int end = ReasonUnitsMax - "...".Length;
        if (char.IsHighSurrogate(reason[end - 1])) end--;
        return reason[..end] + "...";
    }

    private string[] Parts() => this switch
    {
        Welcome(var user, var server) { Version: FirstVersion } => ["welcome", user, $"{server}"],
        Welcome(var user, var server) { Version: var version } => ["welcome", user, $"{server}", $"{version}"],
        Hello(var version) => ["hello", $"{version}"],
        Open(var name, var writer, var proof) => writer is null ? ["open", name] : ["open", name, writer.ToBase64(), proof],
        Opened(var name, var access, var kind, var ids) => ["opened", name, $"{(int)access}", kind, .. ids.Select(id => $"{id}")],
        Retired(var name, var writer) { MayReplay: true } => ["retired", name, $"{writer}", "1"],
        Retired(var name, var writer) => ["retired", name, $"{writer}"],
        Refused(var name, var entry, var key, var reason, var more) =>
            ["refused", name, $"{entry}", key.Length <= KeyUnitsMax ? key : "", Shorten(reason), more ? "1" : "0"],
        Receipt(var name, var mac, var heads) => ["receipt", name, mac, .. heads.Select(head => $"{head}")],
        Trouble(var name, var why) => ["trouble", name, Shorten(why)],
        _ => ["ended"],
    };

    /// <summary>The first byte of a WebSocket message, which distinguishes a login message from a frame of the sync session.</summary>
    public const byte Mark = 1, FrameMark = 0;

    /// <summary>The protocol version of a peer that names none.</summary>
    public const int FirstVersion = 1;

    /// <summary>The protocol version of this release. It adds <see cref="Hello"/>, <see cref="Refused"/> and <see cref="Receipt"/>.</summary>
    public const int CurrentVersion = 2;

    /// <summary>The maximum length of a reason. With the longest name and key, a message fits its size limit even if every character is escaped.</summary>
    public const int ReasonUnitsMax = 400;

    private const int BytesMax = 4096, ReceiptBytesMax = 52 << 10;
    private const int ProofUnits = 128, MacUnits = 44, KeyUnitsMax = Model.Types.Record.RecordPayloads.NameUnitsMax;
}
