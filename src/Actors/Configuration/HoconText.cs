using System.Buffers;

namespace Hhs.Actors.Configuration;

/// <summary>Checks HOCON text from users before Akka's parser gets it.</summary>
/// <remarks>That parser loops forever and uses ever more memory if a list contains a character that is allowed only inside quotes.</remarks>
internal static class HoconText
{
    /// <summary>Returns the line and the description of an error that would hang the parser, or null if there is none.</summary>
    public static string? WhyNot(string text)
    {
        var open = new Stack<char>();
        int line = 1;
        char before = ' ';
        for (int at = 0; at < text.Length; before = text[at++])
        {
            char unit = text[at];
            int end = unit switch
            {
                '#' => EndOf(text, at, "\n"),
                '/' when text.AsSpan(at).StartsWith("//") => EndOf(text, at, "\n"),
                '"' => EndOfQuoted(text, at),
                '$' when text.AsSpan(at).StartsWith("${") => EndOf(text, at, "}"),
                _ => at,
            };
            bool isInList = open.TryPeek(out char last) && last == '[';
            bool isSubstitution = unit == '$' && end > at;
            if (isSubstitution && (end == text.Length || (isInList && text[at + 2] == '?')))
                return $"line {line}: a '${{' that is not closed, or is optional in a list";
            if (isInList && end == at)
            {
                bool isSeparator = unit is ':' or '=' && !IsInWord(before);
                if (isSeparator || QuotedAlone.Contains(unit))
                    return $"line {line}: '{unit}' in a list: put values with special characters in quotes, and end the list with ']'";
            }
            if (unit == '}' && end == at && open.Count == 0 && text.AsSpan(at + 1).TrimStart() is [':' or '=', ..])
                return $"line {line}: a '}}' that closes nothing";
            line += text.AsSpan(at, Math.Min(end + 1, text.Length) - at).Count('\n');
            if (end >= text.Length) return null;
            if (end > at) at = end;
            else if (unit is '[' or '{') open.Push(unit);
            else if (open.TryPeek(out last) && (last, unit) is ('[', ']') or ('{', '}')) open.Pop();
        }
        return null;
    }

    private static bool IsInWord(char before) => !char.IsWhiteSpace(before) && !"[]{},\"".Contains(before, StringComparison.Ordinal);

    // Returns the index of the last character of the next occurrence of the mark, or the text's length if there is none.
    private static int EndOf(string text, int at, string mark) =>
        text.IndexOf(mark, at, StringComparison.Ordinal) is >= 0 and var found ? found + mark.Length - 1 : text.Length;

    private static int EndOfQuoted(string text, int at)
    {
        if (text.AsSpan(at).StartsWith("\"\"\"")) return EndOf(text, at + 3, "\"\"\"");
        for (at++; at < text.Length && text[at] != '"'; at++) if (text[at] == '\\') at++;
        return Math.Min(at, text.Length);
    }

    private static readonly SearchValues<char> QuotedAlone = SearchValues.Create("$}`^?!@*&\\");
}
