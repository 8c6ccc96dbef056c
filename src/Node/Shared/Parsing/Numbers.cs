using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;

namespace Hhs.Node;

/// <summary>Parsers for whole numbers on the command line. They replace the built-in parser, whose error message names a .NET type.</summary>
internal static class Numbers
{
    /// <summary>Returns a parser for a whole number. Its error message gives examples and the allowed range.</summary>
    /// <param name="name">The argument or option, as the help shows it.</param>
    /// <param name="examples">Valid numbers for the error message, such as <c>5 or -3</c>.</param>
    /// <param name="min">The lowest allowed value.</param>
    /// <param name="max">The highest allowed value.</param>
    public static Func<ArgumentResult, T> Parser<T>(string name, string examples, T min, T max) where T : struct, IBinaryInteger<T> => result =>
    {
        string text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
        if (T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max) return number;
        result.AddError(string.Create(
            CultureInfo.InvariantCulture, $"{name} must be a whole number such as {examples}, from {min} to {max}: '{text}' is not."));
        return default;
    };

    /// <summary>Returns a parser for a whole number in an option that may be left out.</summary>
    public static Func<ArgumentResult, T?> OptionalParser<T>(string name, string examples, T min, T max) where T : struct, IBinaryInteger<T>
    {
        var parse = Parser(name, examples, min, max);
        return result => parse(result);
    }
}
