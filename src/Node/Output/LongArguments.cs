using Hhs.Model;

namespace Hhs.Node.Output;

/// <summary>Long arguments in the message of a failure. Repeated whole, they would push the reason off the screen.</summary>
internal static class LongArguments
{
    /// <summary>Leaves only the beginning of each.</summary>
    public static string Shorten(string message, ParseResult parsed)
    {
        foreach (string argument in parsed.Tokens.Select(token => token.Value).Where(text => text.Length > WholeMax).OrderByDescending(text => text.Length))
        {
            string shown = Report.Visible(Reject.Excerpt(argument));
            message = message.Replace(argument, shown, StringComparison.Ordinal).Replace(Report.Visible(argument), shown, StringComparison.Ordinal);
        }
        return message;
    }

    private const int WholeMax = 256;   // paths and addresses stay whole
}
