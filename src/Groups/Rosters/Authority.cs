namespace Hhs.Groups;

/// <summary>Says who may give a right, or take from a person who has it.</summary>
internal static class Authority
{
    /// <summary>Returns the reason why a key may not decide about a right, or null if it may.</summary>
    public static Reject? WhyNot(Roster roster, KeyId author, Right right) => right switch
    {
        // A stolen device must not be able to replace the owners.
        Right.Own when roster.RightOf(author) < Right.Own => Ruling.No("changing the owners needs an owner's recovery phrase"),
        Right.Manage when roster.PowerOf(author) < Right.Own => Ruling.No("only an owner appoints or removes a manager"),
        _ when roster.PowerOf(author) < Right.Manage => Ruling.No("only a manager changes members and invitations"),
        _ => null,
    };
}
