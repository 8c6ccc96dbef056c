using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Replicas;

/// <summary>
/// Converts a device's card (a certificate that the device belongs to a user) to and from text.
/// A user sends this text to a manager of a private object in order to be added as a member.
/// </summary>
internal static class CardText
{
    public static string Write(Card card) => Prefix + Base64Url.EncodeToString(JsonText.Write(card.Map));

    /// <summary>Parses a card, ignoring white space. On failure, returns false and a message for the user.</summary>
    public static bool TryRead(string text, [NotNullWhen(true)] out Card? card, out Reject why)
    {
        (card, why) = (null, default);
        string plain = string.Concat(text.Where(c => !char.IsWhiteSpace(c)));
        if (!plain.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
        {
            string begins = string.Concat(plain.Take(20).Select(c => char.IsControl(c) ? '?' : c));
            return Reject.Refuse(RejectCode.Malformed, $"'{begins}' is not a card: {MessageHints.ExpectedCard} ({Prefix}...)", out why);
        }
        var bytes = new byte[plain.Length];
        // TryDecodeFromChars is not used, because it throws on invalid input.
        if (Base64Url.DecodeFromChars(plain.AsSpan(Prefix.Length), bytes, out _, out int length) == OperationStatus.Done
            && LiteralReader.TryRead(bytes.AsSpan(0, length), out var literal, out _)) card = Card.Read(literal);
        if (card is null) why = new(RejectCode.Malformed, "the card is mistyped or incomplete");
        return card is not null;
    }

    private const string Prefix = "hhs-card:";
}
