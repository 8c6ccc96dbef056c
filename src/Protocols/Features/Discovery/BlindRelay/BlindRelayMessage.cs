using System.Text;
using System.Text.Unicode;
using Hhs.Model;

namespace Hhs.Protocols.Doors;

/// <summary>Message between a relay and a node that stands by there.</summary>
/// <remarks>
/// A byte that says which it is, then what is in it. One that is not known here is passed over.
/// Source: docs/protocol/relayed-connections.md.
/// </remarks>
internal abstract record BlindRelayMessage
{
    private BlindRelayMessage() { }   // closed: a message is one of those below

    /// <summary>From the relay: somebody calls. Whoever dials <see cref="RelayedAddress.AnswerPath"/> with the ticket is connected to him.</summary>
    public sealed record Call(string Ticket) : BlindRelayMessage;

    /// <summary>From the relay: there is no place, or not any more.</summary>
    public sealed record Refused(string Why) : BlindRelayMessage;

    /// <summary>From the node: callers at the door of its key and this secret are for it.</summary>
    public sealed record Stand(ReadOnlyMemory<byte> Secret) : BlindRelayMessage;

    /// <summary>From the relay: callers get through from now on.</summary>
    public sealed record Standing : BlindRelayMessage;

    /// <summary>Reads what the other side has sent; null for what is not known here. False if it is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out BlindRelayMessage? message, out Reject why)
    {
        (message, why) = (null, default);
        if (bytes.Length is 0 or > BytesMax) return Reject.Refuse(RejectCode.Malformed, $"a message of {bytes.Length} bytes to or from a door", out why);
        var rest = bytes[1..];
        if ((bytes[0] == StandKind && rest.Length != RelayedAddress.SecretBytes) || (bytes[0] == CallKind && !IsTicket(rest)))
            return Reject.Refuse(RejectCode.Malformed, "a secret or a ticket of another length", out why);
        if (bytes[0] == RefusedKind && !Utf8.IsValid(rest))
            return Reject.Refuse(RejectCode.Malformed, "the relay's reason for its refusal is not UTF-8", out why);
        if (bytes[0] == StandingKind && rest.Length > 0)   // frames between peers begin so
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

    /// <summary>Writes it.</summary>
    public byte[] Write() => this switch
    {
        Call m => [CallKind, .. Encoding.ASCII.GetBytes(m.Ticket)],
        Refused m => [RefusedKind, .. Encoding.UTF8.GetBytes(m.Why)],
        Stand m => [StandKind, .. m.Secret.Span],
        _ => [StandingKind],
    };

    // It becomes part of an address.
    private static bool IsTicket(ReadOnlySpan<byte> text)
    {
        foreach (byte c in text) if (!char.IsAsciiLetterOrDigit((char)c) && c is not ((byte)'-' or (byte)'_')) return false;
        return text.Length == TicketChars;
    }

    private const byte StandKind = 1, StandingKind = 2, RefusedKind = 3, CallKind = 4;
    private const int TicketChars = 22;
    private const int BytesMax = 1024;
}
