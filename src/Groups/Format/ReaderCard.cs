namespace Hhs.Groups;

/// <summary>A person's signed statement that certain box keys are hers: those of a device, or those of her recovery phrase.</summary>
/// <remarks>These are the statements of <see cref="Card"/> and <see cref="Owner"/> in binary form, so a device needs no phrase to show them.</remarks>
/// <param name="Person">The person's own key.</param>
/// <param name="Device">The device's key, or null for the card of the phrase.</param>
/// <param name="Boxes">The reader's <see cref="BoxKeys"/>.</param>
/// <param name="ByPerson">The person's signature.</param>
/// <param name="ByDevice">The device's signature. Empty for the card of the phrase.</param>
internal sealed record ReaderCard(PublicKey Person, PublicKey? Device, ReadOnlyMemory<byte> Boxes, ReadOnlyMemory<byte> ByPerson, ReadOnlyMemory<byte> ByDevice)
{
    /// <summary>The key id under which the roster lists this reader.</summary>
    public KeyId ReaderId => (Device ?? Person).KeyId;

    public static ReaderCard Of(Card card) =>
        new(card.Person, card.Device, card.Boxes.Bytes, SignatureIn(card.Map, "byPerson"), SignatureIn(card.Map, "byDevice"));

    /// <summary>Returns the card of a phrase, from a valid result of <see cref="Owner.Create"/>.</summary>
    public static ReaderCard OfPhrase(Literal.Map statement)
    {
        var owner = Owner.Read(statement, isVerified: true)!;
        return new(owner.Person, null, owner.Boxes.Bytes, SignatureIn(statement, "byPerson"), default);
    }

    public static ReaderCard Read(FieldReader reader)
    {
        var person = reader.Key();
        var device = reader.Flag() ? reader.Key() : null;
        reader.Require(!person.Equals(device), "a card's person and device are the same key");
        var boxes = reader.Fixed(BoxKeyRules.Bytes);
        return new(person, device, boxes, reader.Fixed(SignatureCheck.Bytes), device is null ? default : reader.Fixed(SignatureCheck.Bytes));
    }

    public void Write(FieldWriter writer)
    {
        writer.Key(Person).Flag(Device is not null);
        if (Device is not null) writer.Key(Device);
        writer.Fixed(Boxes.Span).Fixed(ByPerson.Span).Fixed(ByDevice.Span);
    }

    public IEnumerable<SignatureCheck> Signatures()
    {
        var statement = Literal.Map.Of(("boxes", Convert.ToBase64String(Boxes.Span)), ("person", Person.ToBase64()));
        if (Device is null) return [new(Person, CanonicalJson.Write(statement.With("protocol", "hhs-actors/owner/v1")), ByPerson)];
        byte[] message = CanonicalJson.Write(statement.With("device", Device.ToBase64()).With("protocol", "hhs-actors/card/v1"));
        return [new(Person, message, ByPerson), new(Device, message, ByDevice)];
    }

    private static byte[] SignatureIn(Literal.Map statement, string field) => Convert.FromBase64String(statement.Text(field)!);
}
