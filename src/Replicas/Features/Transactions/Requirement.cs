using Hhs.Replicas;

namespace Hhs.Actors.Spaces;

/// <summary>A condition that must hold in a space for a transaction to take effect.</summary>
/// <param name="Literal">The condition in the format of the space's entries (docs/protocol/types.md).</param>
public sealed record Requirement(Literal Literal)
{
    /// <summary>
    /// Annotations from <see cref="EqualValues.Annotate"/> that mark the decimals and times in this condition.
    /// Those are compared by value, so that 0 equals 0.00. Null if there are none.
    /// </summary>
    internal Literal.Array? ByValue { get; init; }

    /// <summary>Returns the condition that all given conditions hold.</summary>
    public static Requirement AllOf(params IReadOnlyList<Requirement> parts) => Composed("allOf", parts);

    /// <summary>Returns the condition that at least one of the given conditions holds.</summary>
    public static Requirement AnyOf(params IReadOnlyList<Requirement> parts) => Composed("anyOf", parts);

    /// <summary>Returns a condition of the given kind on one member.</summary>
    public static Requirement On(ContentHash member, string kind, Literal argument) => new(SpacePayloads.Condition(member.ToString(), kind, argument));

    /// <summary>Returns the condition that an identity holds a permission of the space.</summary>
    public static Requirement Holds(KeyId who, string capability) =>
        new(SpacePayloads.Condition(SpacePayloads.Capabilities, "holds", Literal.Map.Of(("keyId", who.ToString()), ("capability", capability))));

    private static Requirement Composed(string kind, IReadOnlyList<Requirement> parts)
    {
        var whole = new Requirement(Literal.Map.Of((kind, new Literal.Array([.. ArgumentChecks.CopyNotNull(parts).Select(part => part.Literal)]))));
        Literal[] notes = [.. parts.SelectMany(part => part.ByValue?.Items.ToArray() ?? [])];
        return notes.Length == 0 ? whole : whole with { ByValue = new(notes) };
    }
}
