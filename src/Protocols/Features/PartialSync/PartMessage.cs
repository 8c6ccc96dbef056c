using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A partial sync message between a node with a partial copy of an object and a node with a full copy.</summary>
/// <remarks>These messages are sent only to peers whose hello message announces support for them. Source: docs/protocol/part-messages.md.</remarks>
internal closed record PartMessage
{
    /// <summary>The response to a range request: the items and their proofs, in the format of <see cref="StateAnswer"/>.</summary>
    public sealed record Answer(int Number, ReadOnlyMemory<byte> Proofs) : PartMessage;

    /// <summary>Requests a range of a collection from a snapshot.</summary>
    public sealed record Ask(int Number, ContentHash State, string Collection, StateRange Range) : PartMessage;

    /// <summary>
    /// Requests only the changes to a range of items. The sender already has that range as of the earlier version <paramref name="Since"/>.
    /// </summary>
    /// <remarks>The response has the format of <see cref="StateChanges"/>.</remarks>
    public sealed record AskChanges(int Number, ContentHash State, string Collection, StateRange Range, Position Since) : PartMessage;

    /// <summary>Announces a snapshot of the object, signed by the sender.</summary>
    public sealed record Claim(SignedSnapshot Snapshot) : PartMessage;

    /// <summary>
    /// The response to <see cref="Covers"/>. Each queried entry has one bit, lowest bit first, which is set if the snapshot includes the entry.
    /// </summary>
    public sealed record Covered(int Number, ulong Entries) : PartMessage;

    /// <summary>Asks which of the given entries are in the history of a snapshot.</summary>
    public sealed record Covers(int Number, ContentHash State, IReadOnlyList<ContentHash> Entries) : PartMessage;

    /// <summary>Refuses a request. No other response follows.</summary>
    public sealed record Decline(int Number, DeclineReason Why) : PartMessage;

    /// <summary>Subscribes to the receiver's signed snapshots: the current one, and each new one until the connection ends.</summary>
    public sealed record Follow : PartMessage;

    /// <summary>
    /// Announces that the sender has a partial copy with these heads. The sender accepts entries that descend from the heads, but serves no requests.
    /// </summary>
    public sealed record Stands(Position Tips) : PartMessage;

    /// <summary>Returns true if the bytes start like a partial sync message.</summary>
    public static bool IsPartMessage(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] == PartCodec.FirstByte;

    /// <summary>Returns true if the bytes are a response or a signed snapshot, which only the holder of a partial copy should receive.</summary>
    public static bool IsForPart(ReadOnlySpan<byte> message) => IsPartMessage(message) && message.Length > 1 && PartCodec.IsForPart(message[1]);

    /// <summary>Parses a received message. Returns false and the reason if the message is invalid. Never throws.</summary>
    /// <remarks>
    /// The errors are <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>, and <see cref="RejectCode.BadSignature"/> for a snapshot.
    /// </remarks>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PartMessage? message, out Reject why) =>
        PartCodec.TryRead(bytes, out message, out why);

    /// <summary>Appends the message's bytes.</summary>
    public void Write(JsonBuffer to) => PartCodec.Write(this, to);

    /// <summary>The maximum number of entries in a <see cref="Covers"/> request, because the response has one bit for each.</summary>
    public const int EntriesMax = 64;

    /// <summary>The maximum size of a response's proofs, in bytes: twice the largest payload. A request that needs more is declined.</summary>
    public const int ProofBytesMax = 2 * Limits.PayloadBytesMax;

    /// <summary>
    /// The maximum length of a collection's name, in bytes. In a nested object, the name is prefixed with object ids, and this limit leaves room for them.
    /// </summary>
    public const int NameBytesMax = StateLimits.KeyBytesMax;

    /// <summary>The maximum number of heads in a <see cref="Stands"/> message.</summary>
    public const int TipsMax = WireLimits.HashesMax;
}

/// <summary>The reason why a full replica declines a partial sync request.</summary>
internal enum DeclineReason : byte
{
    /// <summary>The peer does not have the snapshot, or no longer has it.</summary>
    NotKept,
    /// <summary>The requested data exceeds the maximum size of a response.</summary>
    TooLong,
}
