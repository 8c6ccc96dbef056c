namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>A kind of value that a job's notes do not take.</summary>
/// <param name="Mark">The last character of such a value.</param>
/// <param name="Reason">The text that the user must get.</param>
internal sealed record BadValue(char Mark, string Reason)
{
    public static BadValue? Of(string? value) => Array.Find(All, bad => value?.EndsWith(bad.Mark) == true);

    public static readonly BadValue ForConstraint = new('!', "The database does not allow this change.");
    public static readonly BadValue ForRaisingTrigger = new('#', "The database does not allow this change.");
    public static readonly BadValue ForKeepingTrigger = new('?', "Notes cannot be changed to this value.");
    public static readonly BadValue ForSetter = new('*', "Notes cannot end with a star.");
    public static readonly BadValue[] All = [ForConstraint, ForRaisingTrigger, ForKeepingTrigger, ForSetter];
}
