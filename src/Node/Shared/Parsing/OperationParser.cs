using System.Globalization;
using System.Numerics;
using Hhs.Actors.Spaces;

namespace Hhs.Node;

/// <summary>
/// Parses conditions and operations that the user types as words, such as <c>add 5</c>. Each data type declares its own syntax in its <c>TypeDescription</c>.
/// </summary>
/// <param name="value">Parses a value.</param>
/// <param name="text">The complete text that the user typed, for error messages.</param>
internal sealed class OperationParser(Func<string, Literal> value, string text)
{
    /// <summary>Parses a condition. Returns null if the type has no condition of that name, or the argument is missing or not expected.</summary>
    public Requirement? ParseCondition(SpaceMember member, string word, string? argument)
    {
        string kind = word == "equals" ? "is" : word;
        string? words = TypeNames.Types.Describe(member.TypeId)?.Conditions.FirstOrDefault(condition => condition.Split(' ')[0] == kind);
        if (words is null) return null;
        string pattern = words[kind.Length..].TrimStart();
        if (ParseArguments(pattern, argument, isOperation: false) is not { } given) return null;
        return member.Condition(kind == "is" ? "equals" : kind, pattern switch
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
        TypeNames.Types.Describe(typeId)?.Operation(word) is { } operation && ParseArguments(operation.Takes, argument, isOperation: true) is { } given
            ? (operation, given) : null;

    /// <summary>Returns the conditions of a type, as a list for error messages.</summary>
    public static string ConditionsOf(string typeId) =>
        TypeNames.Types.Describe(typeId) is { Conditions: { Count: > 0 } all } ? string.Join(", ", all) : "none in words";

    /// <summary>Returns the operations of a type, as a list for error messages.</summary>
    public static string OperationsOf(string typeId) =>
        TypeNames.Types.Describe(typeId) is { Operations: { Count: > 0 } all } ? string.Join(", ", all.Select(SyntaxOf)) : "none in words";

    private static string SyntaxOf(TypeOperation operation) =>
        operation.Takes.StartsWith("INDEX", StringComparison.Ordinal) ? $"{operation.Words} (-1 is the end)" : operation.Words;

    // Parses an argument according to a pattern such as FIELD=VALUE. Returns null if the argument is missing, or is given although none is expected.
    private Literal[]? ParseArguments(string pattern, string? argument, bool isOperation)
    {
        if (pattern.Length == 0) return argument is null ? [] : null;
        if (argument is null) return null;
        string[] parts = pattern.Split('=');
        if (parts.Length == 2)
        {
            int at = argument.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0) throw CommandException.BadInput($"'{text}': expected {pattern} after the word");
            return [ParseArgument(parts[0], argument[..at], isOperation), ParseArgument(parts[1], argument[(at + 1)..], isOperation)];
        }
        if (!pattern.Contains("..", StringComparison.Ordinal)) return [ParseArgument(pattern, argument, isOperation)];
        string word = isOperation ? "delete" : "length";
        if (argument.Split("..") is not [var from, var to])
            throw CommandException.BadInput($"'{text}': expected {word} {pattern}, such as {word} 0..{(isOperation ? 5 : 10)}");
        var (first, last) = (ParseIndex(from), ParseIndex(to));
        if (!isOperation) return [first, last];
        if (first >= last) throw CommandException.BadInput($"'{text}': there is nothing from {first} to before {last}");
        return [first, last - first];
    }

    private Literal ParseArgument(string kind, string argument, bool isOperation) => kind switch
    {
        "N" => ParseInteger(argument, isOperation),
        "INDEX" or "FROM" or "BEFORE" => isOperation && argument == "-1" ? -1 : ParseIndex(argument),
        "FIELD" or "TEXT" => argument,
        _ => value(argument),
    };

    // Parses a whole number. In an operation it must fit into 64 bits, and in a condition it may be larger.
    private string ParseInteger(string argument, bool isOperation)
    {
        if (argument.Length <= DigitsMax && BigInteger.TryParse(argument, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            bool fits64Bits = number >= long.MinValue && number <= long.MaxValue;
            if (fits64Bits || !isOperation) return number.ToString(CultureInfo.InvariantCulture);
        }
        throw CommandException.BadInput($"'{text}': '{argument}' is not a whole number such as 5 or -3");
    }

    private int ParseIndex(string argument) => int.TryParse(argument, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
        ? number : throw CommandException.BadInput($"'{text}': '{argument}' is not an index: 0, 1, 2 and so on");

    private const int DigitsMax = 1000;
}
