using System.Text;
using System.Text.Unicode;

namespace Hhs.Protocols;

/// <summary>
/// A control message between a node and a blind relay. The relay forwards encrypted connections (calls) to the nodes that have registered with it.
/// </summary>
/// <remarks>
/// The first byte is the message kind, and the content follows. Messages of an unknown kind are ignored.
/// Source: docs/protocol/relayed-connections.md.
/// </remarks>
internal closed record BlindRelayMessage
{
    /// <summary>
    /// The relay tells the node that another peer wants to connect.
    /// The node accepts by dialling the relay at <see cref="RelayedAddress.AnswerPath"/> with the ticket, a one-time token.
    /// </summary>
    public sealed record Call(string Ticket) : BlindRelayMessage;

    /// <summary>The relay refuses the node's registration, or has evicted the node.</summary>
    public sealed record Refused(string Why) : BlindRelayMessage;

    /// <summary>
    /// The node asks the relay to forward incoming connections to it. The node's address at the relay is derived from its key and this secret.
    /// </summary>
    public sealed record Stand(ReadOnlyMemory<byte> Secret) : BlindRelayMessage;

    /// <summary>The relay confirms the registration, so callers can now reach the node.</summary>
    public sealed record Standing : BlindRelayMessage;

    /// <summary>Parses a received message. Returns false if the bytes are invalid. An unknown kind gives true and a null message.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out BlindRelayMessage? message, out Reject why)
    {
        (message, why) = (null, default);
        if (bytes.Length is 0 or > BytesMax) return Reject.Refuse(RejectCode.Malformed, $"a blind relay message cannot have {bytes.Length} bytes", out why);
        var rest = bytes[1..];
        if ((bytes[0] == StandKind && rest.Length != RelayedAddress.SecretBytes) || (bytes[0] == CallKind && !IsTicket(rest)))
            return Reject.Refuse(RejectCode.Malformed, "a blind relay message has an invalid secret or ticket", out why);
        if (bytes[0] == RefusedKind && !Utf8.IsValid(rest))
            return Reject.Refuse(RejectCode.Malformed, "the relay's reason for its refusal is not UTF-8", out why);
        // A relay's confirmation is exactly one byte. A longer message with the same first byte is a frame of the ordinary sync protocol,
        // so the other side is not a relay.
        if (bytes[0] == StandingKind && rest.Length > 0)
            return Reject.Refuse(RejectCode.Declined, "this node relays no connections, since it is no relay", out why);
        message = bytes[0] switch
        {
            CallKind => new Call(Encoding.ASCII.GetString(rest)),
            RefusedKind => new Refused(string.Concat(Encoding.UTF8.GetString(rest).Where(c => !char.IsControl(c)))),
            StandKind => new Stand(rest.ToArray()),
            StandingKind => new Standing(),
            _ => null,
        };
        return true;
    }

    /// <summary>Returns the encoded message.</summary>
    public byte[] Write() => this switch
    {
        Call m => [CallKind, .. Encoding.ASCII.GetBytes(m.Ticket)],
        Refused m => [RefusedKind, .. Encoding.UTF8.GetBytes(m.Why)],
        Stand m => [StandKind, .. m.Secret.Span],
        _ => [StandingKind],
    };

    // Only URL-safe characters are allowed, because the ticket becomes part of a URL.
    private static bool IsTicket(ReadOnlySpan<byte> text)
    {
        foreach (byte c in text) if (!char.IsAsciiLetterOrDigit((char)c) && c is not ((byte)'-' or (byte)'_')) return false;
        return text.Length == TicketChars;
    }

    private const byte StandKind = 1, StandingKind = 2, RefusedKind = 3, CallKind = 4;
    private const int TicketChars = 22;
    private const int BytesMax = 1024;
}
