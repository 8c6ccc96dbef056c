namespace Hhs.Groups;

/// <summary>A new reader in a request: her card, and an envelope that stays in the roster, so that her phrase opens it years later.</summary>
/// <param name="Card">The reader's card.</param>
/// <param name="Envelope">The group's secret. In a <c>join</c>, it is the link's secret, which leads to the link's envelope, boxes and welcomes.</param>
internal sealed record Admission(ReaderCard Card, ReadOnlyMemory<byte> Envelope)
{
    public static Admission Create(MemberSecret author, ReaderCard card, ReadOnlySpan<byte> secret) =>
        new(card, Groups.Envelope.Create(author, card.ReaderId, card.Boxes.Span, secret));

    public static Admission Read(FieldReader reader) => new(ReaderCard.Read(reader), reader.Fixed(Groups.Envelope.Bytes));

    /// <summary>Reads the admissions of one person's different readers.</summary>
    public static Admission[] ReadList(FieldReader reader, int min)
    {
        var all = reader.List(min, GroupLimits.DevicesMax + 1, "the number of cards", () => Read(reader));
        reader.Require(all.All(each => each.Card.Person.Equals(all[0].Card.Person)), "the cards are of different people");
        reader.Require(all.DistinctBy(each => each.Card.ReaderId).Count() == all.Length, "a reader has two cards");
        return all;
    }

    public static void WriteList(FieldWriter writer, Admission[] all) => writer.List(all, each => each.Write(writer));

    public void Write(FieldWriter writer)
    {
        Card.Write(writer);
        writer.Fixed(Envelope.Span);
    }
}
