using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Messages between a node that holds a part of an object and one that has all of it.</summary>
/// <remarks>Only to a peer whose hello says that it reads them. Source: docs/protocol/part-messages.md.</remarks>
internal abstract record PartMessage
{
    private PartMessage() { }   // closed: the kinds below are all there are

    /// <summary>An answer: the proofs of a range, as <see cref="StateAnswer"/> writes them.</summary>
    public sealed record Answer(int Number, ReadOnlyMemory<byte> Proofs) : PartMessage;

    /// <summary>Asks for a range of a collection as it is in a state.</summary>
    public sealed record Ask(int Number, ContentHash State, string Collection, StateRange Range) : PartMessage;

    /// <summary>Asks what has changed of a range since an earlier version, of which the sender has it.</summary>
    /// <remarks>The answer is that of <see cref="StateChanges"/>.</remarks>
    public sealed record AskChanges(int Number, ContentHash State, string Collection, StateRange Range, Position Since) : PartMessage;

    /// <summary>What a version comes to, by the sender's own word.</summary>
    public sealed record Claim(StateClaim Said) : PartMessage;

    /// <summary>An answer: of each entry that was asked about a bit, the first one's the lowest, that says whether the state has it in its history.</summary>
    public sealed record Covered(int Number, ulong Entries) : PartMessage;

    /// <summary>Asks which of some entries are in the history of a state.</summary>
    public sealed record Covers(int Number, ContentHash State, IReadOnlyList<ContentHash> Entries) : PartMessage;

    /// <summary>An answer: there will be no other.</summary>
    public sealed record Decline(int Number, DeclineReason Why) : PartMessage;

    /// <summary>Asks for the sender's claim, and for each new one until the connection ends.</summary>
    public sealed record Follow : PartMessage;

    /// <summary>The sender holds a part, and has followed the object up to these entries: it can be sent what stands on them, and asked for nothing.</summary>
    public sealed record Stands(Position Tips) : PartMessage;

    /// <summary>Whether the bytes are such a message.</summary>
    public static bool IsOne(ReadOnlySpan<byte> message) => message.Length > 0 && message[0] == PartCodec.FirstByte;

    /// <summary>Whether the bytes are an answer or a claim: for who holds a part, not for who is asked.</summary>
    public static bool IsForPart(ReadOnlySpan<byte> message) => IsOne(message) && message.Length > 1 && PartCodec.IsForPart(message[1]);

    /// <summary>Reads what a peer sent. Never throws.</summary>
    /// <remarks>
    /// Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>; of a claim <see cref="RejectCode.BadSignature"/>, too.
    /// </remarks>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out PartMessage? message, out Reject why) =>
        PartCodec.TryRead(bytes, out message, out why);

    /// <summary>Appends the message's bytes.</summary>
    public void Write(JsonBuffer to) => PartCodec.Write(this, to);

    /// <summary>Most entries that one message asks about: each has a bit in the answer.</summary>
    public const int EntriesMax = 64;

    /// <summary>Most bytes of an answer's proofs: the longest payload fits twice. More is declined.</summary>
    public const int ProofBytesMax = 2 * Limits.PayloadBytesMax;

    /// <summary>Longest name of a collection, in bytes: those of members and nested objects begin with ids.</summary>
    public const int NameBytesMax = StateLimits.KeyBytesMax;

    /// <summary>Most tips of a <see cref="Stands"/>.</summary>
    public const int TipsMax = WireLimits.HashesMax;
}

/// <summary>Reasons for declining a question.</summary>
internal enum DeclineReason : byte
{
    /// <summary>The state is not kept, or not any more.</summary>
    NotKept,
    /// <summary>What is asked for takes more than an answer can have.</summary>
    TooLong,
}
