using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>The parsed entries that only a space with rules has. Authors are empty, because <see cref="EntryAuthors"/> knows them.</summary>
internal abstract record RuledEntry() : SpaceEntry("")
{
    /// <summary>Replaces the rules, if the present rules allow it.</summary>
    public sealed record Amendment(RuleBook Rules, string? Key) : RuledEntry;

    /// <summary>A seal that names the next sealer.</summary>
    public sealed record Appointment(string Device) : RuledEntry;

    /// <summary>Stands for an entry of the private object that takes a right away. It changes no item.</summary>
    public sealed record Revocation : RuledEntry;
}
