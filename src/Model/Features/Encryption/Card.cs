namespace Hhs.Model;

/// <summary>
/// A device certificate, called a card. It names the person who owns the device, and the public keys with which others send encryption keys to the device.
/// </summary>
/// <remarks>Both the person and the device sign the card, so nobody else can forge it.</remarks>
internal sealed class Card
{
    private Card(Literal.Map map, PublicKey person, PublicKey device, BoxKeys boxes) => (Map, Person, Device, Boxes) = (map, person, device, boxes);

    public Literal.Map Map { get; }

    public PublicKey Person { get; }

    public PublicKey Device { get; }

    public BoxKeys Boxes { get; }

    public static Card Create(MemberSecret person, MemberSecret device)
    {
        var statement = Literal.Map.Of(("boxes", device.Boxes.ToString()), ("device", device.Signing.PublicKey.ToBase64()),
            ("person", person.Signing.PublicKey.ToBase64()));
        var signed = statement.With("byDevice", SignedStatement.Sign(statement, Protocol, device.Signing))
            .With("byPerson", SignedStatement.Sign(statement, Protocol, person.Signing));
        return new(signed, person.Signing.PublicKey, device.Signing.PublicKey, device.Boxes);
    }

    /// <summary>Parses a signed certificate that a peer sent. Returns null if it is malformed or a signature is invalid.</summary>
    /// <param name="literal">The received value.</param>
    /// <param name="isVerified">True if the value is already in the log, so that its signatures need no second check.</param>
    public static Card? Read(Literal? literal, bool isVerified = false)
    {
        if (literal is not Literal.Map { Count: 5 } map || BoxKeys.Read(map.Text("boxes")) is not { } boxes) return null;
        if (SignedStatement.ReadKey(map.Text("person")) is not { } person || SignedStatement.ReadKey(map.Text("device")) is not { } device
            || person.Equals(device)) return null;
        var card = new Card(map, person, device, boxes);
        return isVerified || card.IsSigned() ? card : null;
    }

    private bool IsSigned()
    {
        var statement = Map.Without("byDevice").Without("byPerson");
        return statement.Count == 3 && SignedStatement.IsSigned(statement, Protocol, Map.Text("byPerson"), Person)
            && SignedStatement.IsSigned(statement, Protocol, Map.Text("byDevice"), Device);
    }

    private const string Protocol = "hhs-actors/card/v1";
}

/// <summary>
/// An owner of an end-to-end encrypted object, as listed in the object's first entry.
/// The object's encryption keys are also sent to the owner's personal key, which comes from a recovery phrase.
/// So that phrase alone can decrypt everything.
/// </summary>
internal sealed record Owner(PublicKey Person, BoxKeys Boxes)
{
    public static Literal.Map Create(MemberSecret person)
    {
        var statement = Literal.Map.Of(("boxes", person.Boxes.ToString()), ("person", person.Signing.PublicKey.ToBase64()));
        return statement.With("byPerson", SignedStatement.Sign(statement, Protocol, person.Signing));
    }

    /// <inheritdoc cref="Card.Read"/>
    public static Owner? Read(Literal? literal, bool isVerified = false)
    {
        if (literal is not Literal.Map { Count: 3 } map || BoxKeys.Read(map.Text("boxes")) is not { } boxes
            || SignedStatement.ReadKey(map.Text("person")) is not { } person) return null;
        return isVerified || SignedStatement.IsSigned(map.Without("byPerson"), Protocol, map.Text("byPerson"), person) ? new(person, boxes) : null;
    }

    private const string Protocol = "hhs-actors/owner/v1";
}
