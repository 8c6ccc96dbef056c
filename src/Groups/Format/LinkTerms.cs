namespace Hhs.Groups;

/// <summary>The right that a link gives, the number of its guests, and its end in seconds since 1970.</summary>
internal sealed record LinkTerms(Right Right, int Uses, long Ends)
{
    public bool IsForSeveral => Uses > 1;

    public static LinkTerms Read(FieldReader reader) =>
        new(Rights.Read(reader, Right.Read, Right.Write), reader.Int(1, GroupLimits.LinkUsesMax, "the uses of an invitation"), reader.Long());

    public FieldWriter Write(FieldWriter writer) => writer.Byte((int)Right).Int(Uses).Long(Ends);

    /// <summary>The end of a link that does not expire.</summary>
    public const long Never = FieldReader.LongMax;
}
