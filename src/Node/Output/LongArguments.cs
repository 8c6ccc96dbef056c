namespace Hhs.Node;

/// <summary>Shortens long arguments that an error message quotes, because they would push the reason off the screen.</summary>
internal static class LongArguments
{
    /// <summary>Replaces each long argument in the message with its beginning.</summary>
    public static string Shorten(string message, ParseResult parsed)
    {
        foreach (string argument in parsed.Tokens.Select(token => token.Value).Where(text =>
            text.Length > ArgumentLengthMax).OrderByDescending(text => text.Length))
        {
            string excerpt = Report.Visible(Reject.Excerpt(argument));
            message = message.Replace(argument, excerpt, StringComparison.Ordinal).Replace(Report.Visible(argument), excerpt, StringComparison.Ordinal);
        }
        return message;
    }

    private const int ArgumentLengthMax = 256;   // The limit is high enough that paths and addresses are not shortened.
}
