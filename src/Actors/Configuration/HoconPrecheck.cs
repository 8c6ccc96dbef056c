using System.Buffers;

namespace Hhs.Actors;

/// <summary>Checks HOCON text from users before Akka's parser gets it.</summary>
/// <remarks>That parser loops forever and uses ever more memory if a list contains a character that is allowed only inside quotes.</remarks>
internal static class HoconPrecheck
{
    /// <summary>Returns the line and the description of an error that would hang the parser, or null if there is none.</summary>
    public static string? FindError(string text)
    {
        var open = new Stack<char>();
        int line = 1;
        char previous = ' ';
        for (int at = 0; at < text.Length; previous = text[at++])
        {
            char character = text[at];
            int end = character switch
            {
                '#' => EndOf(text, at, "\n"),
                '/' when text.AsSpan(at).StartsWith("//") => EndOf(text, at, "\n"),
                '"' => EndOfQuoted(text, at),
                '$' when text.AsSpan(at).StartsWith("${") => EndOf(text, at, "}"),
                _ => at,
            };
            bool isInList = open.TryPeek(out char last) && last == '[';
            bool isSubstitution = character == '$' && end > at;
            if (isSubstitution && (end == text.Length || (isInList && text[at + 2] == '?')))
                return $"line {line}: a '${{' that is not closed, or is optional in a list";
            if (isInList && end == at)
            {
                bool isSeparator = character is ':' or '=' && !IsInWord(previous);
                if (isSeparator || NeedsQuotes.Contains(character))
                    return $"line {line}: '{character}' in a list: put values with special characters in quotes, and end the list with ']'";
            }
            if (character == '}' && end == at && open.Count == 0 && text.AsSpan(at + 1).TrimStart() is [':' or '=', ..])
                return $"line {line}: a '}}' that closes nothing";
            line += text.AsSpan(at, Math.Min(end + 1, text.Length) - at).Count('\n');
            if (end >= text.Length) return null;
            if (end > at) at = end;
            else if (character is '[' or '{') open.Push(character);
            else if (open.TryPeek(out last) && (last, character) is ('[', ']') or ('{', '}')) open.Pop();
        }
        return null;
    }

    private static bool IsInWord(char previous) => !char.IsWhiteSpace(previous) && !"[]{},\"".Contains(previous, StringComparison.Ordinal);

    // Finds the next `terminator` at or after `at`, and returns the index of its last character. Returns the text's length if there is none.
    private static int EndOf(string text, int at, string terminator) =>
        text.IndexOf(terminator, at, StringComparison.Ordinal) is >= 0 and var found ? found + terminator.Length - 1 : text.Length;

    private static int EndOfQuoted(string text, int at)
    {
        if (text.AsSpan(at).StartsWith("\"\"\"")) return EndOf(text, at + 3, "\"\"\"");
        for (at++; at < text.Length && text[at] != '"'; at++) if (text[at] == '\\') at++;
        return Math.Min(at, text.Length);
    }

    private static readonly SearchValues<char> NeedsQuotes = SearchValues.Create("$}`^?!@*&\\");
}
