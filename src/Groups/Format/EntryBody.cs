namespace Hhs.Groups;

/// <summary>The first byte of an entry.</summary>
internal enum EntryKind
{
    Create = 1, Give, Card, Open, Join, Base, Contest, End, Take, Strike, Close, Takeover, RosterSeal, ChapterSeal, Key, Welcome, Transaction,
}

/// <summary>The fields of a <see cref="GroupEntry"/> between its author and its signature.</summary>
internal abstract record EntryBody(EntryKind Kind)
{
    public abstract void Write(FieldWriter writer);

    /// <summary>Returns the signatures inside the body, such as those of cards.</summary>
    public virtual IEnumerable<SignatureCheck> InnerSignatures(ContentHash group, KeyId author) => [];

    /// <summary>Parses a body. After an error of the reader, the result means nothing.</summary>
    public static EntryBody Read(EntryKind kind, FieldReader reader, ContentHash group) => kind switch
    {
        EntryKind.Create => Request.Create.Read(reader),
        EntryKind.Give => Request.Give.Read(reader),
        EntryKind.Card => Request.Card.Read(reader),
        EntryKind.Open => Request.Open.Read(reader),
        EntryKind.Join => Request.Join.Read(reader),
        EntryKind.Base => Request.Base.Read(reader),
        EntryKind.Contest => Request.Contest.Read(reader),
        EntryKind.End => Request.End.Read(reader),
        EntryKind.Take => Removal.Take.Read(reader),
        EntryKind.Strike => Removal.Strike.Read(reader),
        EntryKind.Close => Removal.Close.Read(reader),
        EntryKind.Takeover => Takeover.Read(reader, group),
        EntryKind.RosterSeal => RosterSeal.Read(reader),
        EntryKind.ChapterSeal => ChapterSeal.Read(reader),
        EntryKind.Key => ChapterEntry.Key.Read(reader),
        EntryKind.Welcome => ChapterEntry.Welcome.Read(reader),
        _ => ChapterEntry.Transaction.Read(reader),
    };
}
