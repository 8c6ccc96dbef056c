using System.Buffers;
using System.Buffers.Text;

namespace Hhs.Replicas;

/// <summary>The public keys with which a user is named as an owner of a new private object.</summary>
/// <remarks>A device's card is not enough, because an owner's personal key gets the object's keys too.</remarks>
/// <param name="Card">The card of one of the user's devices.</param>
/// <param name="Owner">The user's entry for the list of owners.</param>
internal sealed record OwnerCard(Card Card, Literal.Map Owner)
{
    /// <summary>Returns the owner card of this device's user, after creating that user if there is none.</summary>
    public static OwnerCard Of(DeviceUser user)
    {
        var (card, owner) = user.GetOrCreate();
        return new(card, owner);
    }

    /// <summary>Parses an owner card, ignoring white space. Returns null if it is malformed, or a signature is invalid.</summary>
    public static OwnerCard? Read(string text)
    {
        string plain = string.Concat(text.Where(c => !char.IsWhiteSpace(c)));
        if (!plain.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)) return null;
        var bytes = new byte[plain.Length];
        if (Base64Url.DecodeFromChars(plain.AsSpan(Prefix.Length), bytes, out _, out int length) != OperationStatus.Done) return null;
        if (!LiteralReader.TryRead(bytes.AsSpan(0, length), out var literal, out _) || literal is not Literal.Map both) return null;
        if (Card.Read(both["card"]) is not { } card || both["owner"] is not Literal.Map owner) return null;
        return Hhs.Model.Owner.Read(owner)?.Person.Equals(card.Person) == true ? new(card, owner) : null;
    }

    /// <summary>Returns the text that a user sends to the creator of an object.</summary>
    public string Write() => Prefix + Base64Url.EncodeToString(JsonText.Write(Literal.Map.Of(("card", Card.Map), ("owner", Owner))));

    public const string Prefix = "hhs-owner:";
}
