namespace Hhs.Groups;

/// <summary>The forms of a right: one byte in entries, and a word for the rules.</summary>
internal static class Rights
{
    public static Right Read(FieldReader reader, Right min, Right max) => (Right)reader.Byte((int)min, (int)max, "a right");

    public static string NameOf(Right right) => right switch
    {
        Right.Own => "own",
        Right.Manage => "manage",
        Right.Write => "write",
        Right.Read => "read",
        _ => "none",
    };
}
