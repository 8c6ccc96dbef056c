namespace Hhs.Groups;

/// <summary>An owner's decision to go on after a certain seal, with a certain sealer. It is its own seal, and ends the chapter.</summary>
/// <remarks>
/// Her phrase writes it with a higher term. Stored groups can also have repairs, which keep the sealer and the term, and prove a fork.
/// Source: docs/protocol/groups.md#takeovers.
/// </remarks>
internal sealed record Takeover(int Number, ContentHash After, long Time, ChapterPlace Last, KeyId Sealer, long Term, Fork? Proof)
    : LineSeal(EntryKind.Takeover, Number, After, Time, Last)
{
    public bool IsRepair => Proof is not null;

    public static Takeover Read(FieldReader reader, ContentHash group)
    {
        var (number, after, time, last) = (ReadNumber(reader), reader.Hash(), reader.Long(), ChapterPlace.Read(reader));
        return new(number, after, time, last, reader.KeyId(), reader.Long(), reader.Flag() ? Fork.Read(reader, group) : null);
    }

    public override void Write(FieldWriter writer)
    {
        Last.Write(WritePlace(writer)).KeyId(Sealer).Long(Term).Flag(IsRepair);
        Proof?.Write(writer);
    }

    public override IEnumerable<SignatureCheck> InnerSignatures(ContentHash group, KeyId author) =>
        Proof is null ? [] : [.. Proof.One.Signatures, .. Proof.Other.Signatures];
}
