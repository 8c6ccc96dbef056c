using System.Globalization;
using System.Numerics;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Node.Commands;

/// <summary>Parses conditions and operations written as words, such as <c>add 5</c>, using the syntax in a type's description.</summary>
/// <param name="value">Parses a value.</param>
/// <param name="text">The complete text that the user typed, for error messages.</param>
internal sealed class TypeWords(Func<string, Literal> value, string text)
{
    /// <summary>Parses a condition. Returns null if the type has no condition of that name, or the argument is missing or not expected.</summary>
    public Requirement? Condition(SpaceMember member, string word, string? argument)
    {
        string kind = word == "equals" ? "is" : word;
        string? words = Kinds.Types.Describe(member.TypeId)?.Conditions.FirstOrDefault(one => one.Split(' ')[0] == kind);
        if (words is null) return null;
        string takes = words[kind.Length..].TrimStart();
        if (Read(takes, argument, isOperation: false) is not { } given) return null;
        return member.Condition(kind == "is" ? "equals" : kind, takes switch
        {
            "" => true,
            "FIELD=VALUE" => Literal.Map.Of((((Literal.String)given[0]).Value, given[1])),
            "INDEX=VALUE" => Literal.Map.Of(("index", given[0]), ("value", given[1])),
            "MIN..MAX" => Literal.Map.Of(("min", given[0]), ("max", given[1])),
            _ => given[0],
        });
    }

    /// <summary>
    /// Parses an operation and its arguments. Returns null if the type has no operation of that name, or the argument is missing or not expected.
    /// </summary>
    public (TypeOperation Operation, Literal[] Arguments)? Operation(string typeId, string word, string? argument) =>
        Kinds.Types.Describe(typeId)?.Operation(word) is { } operation && Read(operation.Takes, argument, isOperation: true) is { } given
            ? (operation, given) : null;

    /// <summary>Returns the conditions of a type, as a list for error messages.</summary>
    public static string ConditionsOf(string typeId) =>
        Kinds.Types.Describe(typeId) is { Conditions: { Count: > 0 } all } ? string.Join(", ", all) : "none in words";

    /// <summary>Returns the operations of a type, as a list for error messages.</summary>
    public static string OperationsOf(string typeId) =>
        Kinds.Types.Describe(typeId) is { Operations: { Count: > 0 } all } ? string.Join(", ", all.Select(WordsOf)) : "none in words";

    private static string WordsOf(TypeOperation operation) =>
        operation.Takes.StartsWith("INDEX", StringComparison.Ordinal) ? $"{operation.Words} (-1 is the end)" : operation.Words;

    // Parses an argument according to a pattern such as FIELD=VALUE. Returns null if the argument is missing, or is given although none is expected.
    private Literal[]? Read(string takes, string? given, bool isOperation)
    {
        if (takes.Length == 0) return given is null ? [] : null;
        if (given is null) return null;
        string[] parts = takes.Split('=');
        if (parts.Length == 2)
        {
            int at = given.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0) throw CommandException.BadInput($"'{text}': expected {takes} after the word");
            return [One(parts[0], given[..at], isOperation), One(parts[1], given[(at + 1)..], isOperation)];
        }
        if (!takes.Contains("..", StringComparison.Ordinal)) return [One(takes, given, isOperation)];
        string word = isOperation ? "delete" : "length";
        if (given.Split("..") is not [var from, var to])
            throw CommandException.BadInput($"'{text}': expected {word} {takes}, such as {word} 0..{(isOperation ? 5 : 10)}");
        var (first, last) = (Index(from), Index(to));
        if (!isOperation) return [first, last];
        if (first >= last) throw CommandException.BadInput($"'{text}': there is nothing from {first} to before {last}");
        return [first, last - first];
    }

    private Literal One(string kind, string given, bool isOperation) => kind switch
    {
        "N" => Whole(given, isOperation),
        "INDEX" or "FROM" or "BEFORE" => isOperation && given == "-1" ? -1 : Index(given),
        "FIELD" or "TEXT" => given,
        _ => value(given),
    };

    // Parses a whole number. In an operation it must fit into 64 bits, and in a condition it may be larger.
    private string Whole(string given, bool isOperation)
    {
        if (given.Length <= DigitsMax && BigInteger.TryParse(given, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            bool fits64Bits = number >= long.MinValue && number <= long.MaxValue;
            if (fits64Bits || !isOperation) return number.ToString(CultureInfo.InvariantCulture);
        }
        throw CommandException.BadInput($"'{text}': '{given}' is not a whole number such as 5 or -3");
    }

    private int Index(string given) => int.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
        ? number : throw CommandException.BadInput($"'{text}': '{given}' is not an index: 0, 1, 2 and so on");

    private const int DigitsMax = 1000;
}
