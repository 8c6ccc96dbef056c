using System.Globalization;
using System.Numerics;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Spaces;

/// <summary>A counter that is a member of a space.</summary>
public sealed record CounterMember(ContentHash Id, string Name) : SpaceMember(Id, Name, CounterType.Id)
{
    /// <summary>Returns the condition that the total is at least the given value.</summary>
    public Requirement AtLeast(BigInteger least) => Condition("atLeast", least.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns the condition that the total is at most the given value.</summary>
    public Requirement AtMost(BigInteger most) => Condition("atMost", most.ToString(CultureInfo.InvariantCulture));
}

/// <summary>A grow-only set that is a member of a space.</summary>
public sealed record GrowSetMember(ContentHash Id, string Name) : SpaceMember(Id, Name, GrowSetType.Id)
{
    /// <summary>Returns the condition that the set contains the element.</summary>
    public Requirement Has(Literal element) => Condition("has", element);

    /// <summary>Returns the condition that the set does not contain the element.</summary>
    public Requirement Lacks(Literal element) => Condition("lacks", element);
}

/// <summary>A list that is a member of a space.</summary>
public sealed record ListMember(ContentHash Id, string Name) : SpaceMember(Id, Name, SequenceType.Id)
{
    /// <summary>Returns the condition that the number of items is within the given bounds.</summary>
    public Requirement Length(int min, int max) => Condition("length", Literal.Map.Of(("min", min), ("max", max)));

    /// <summary>Returns the condition that the item at an index equals the value.</summary>
    public Requirement ElementAt(int index, Literal value) => Condition("elementAt", Literal.Map.Of(("index", index), ("value", value)));
}

/// <summary>An append-only log that is a member of a space.</summary>
public sealed record LogMember(ContentHash Id, string Name) : SpaceMember(Id, Name, LogType.Id)
{
    /// <summary>Returns the condition that the number of records is within the given bounds.</summary>
    public Requirement Length(int min, int max) => Condition("length", Literal.Map.Of(("min", min), ("max", max)));
}

/// <summary>
/// A record that is a member of a space.
/// Use its fields for things that only one person may get, such as seats, time slots or user names.
/// </summary>
public sealed record RecordMember(ContentHash Id, string Name) : SpaceMember(Id, Name, RecordType.Id)
{
    /// <summary>Returns the condition that the field equals the value.</summary>
    public Requirement Is(FieldName field, Literal value) => Condition("equals", Literal.Map.Of((field.Text, value)));

    /// <summary>Returns the condition that the field has a value.</summary>
    public Requirement IsPresent(FieldName field) => Condition("present", field.Text);

    /// <summary>Returns the condition that the field has no value.</summary>
    public Requirement IsAbsent(FieldName field) => Condition("absent", field.Text);

    /// <summary>
    /// Returns the condition that the field has no value.
    /// It is an alias of <see cref="IsAbsent"/> that reads better in booking code: <c>seats.IsFree(12)</c>.
    /// </summary>
    public Requirement IsFree(FieldName field) => IsAbsent(field);
}

/// <summary>A register (a single value) that is a member of a space.</summary>
public sealed record RegisterMember(ContentHash Id, string Name) : SpaceMember(Id, Name, RegisterType.Id)
{
    /// <summary>Returns the condition that the register equals the value.</summary>
    public Requirement Is(Literal value) => Condition("equals", value);

    /// <summary>Returns the condition that the register has a value.</summary>
    public Requirement IsPresent() => Condition("present", true);

    /// <summary>Returns the condition that the register has no value.</summary>
    public Requirement IsAbsent() => Condition("absent", true);
}

/// <summary>A set that is a member of a space.</summary>
public sealed record SetMember(ContentHash Id, string Name) : SpaceMember(Id, Name, SetType.Id)
{
    /// <summary>Returns the condition that the set contains the element.</summary>
    public Requirement Has(Literal element) => Condition("has", element);

    /// <summary>Returns the condition that the set does not contain the element.</summary>
    public Requirement Lacks(Literal element) => Condition("lacks", element);
}

/// <summary>A text that is a member of a space.</summary>
public sealed record TextMember(ContentHash Id, string Name) : SpaceMember(Id, Name, TextType.Id)
{
    /// <summary>Returns the condition that the length, in UTF-16 code units, is within the given bounds.</summary>
    public Requirement Length(int min, int max) => Condition("length", Literal.Map.Of(("min", min), ("max", max)));

    /// <summary>Returns the condition that the given text appears at an index.</summary>
    public Requirement GoesOn(int index, string text) => Condition("elementAt", Literal.Map.Of(("index", index), ("value", text)));
}
