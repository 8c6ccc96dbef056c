using System.Text.RegularExpressions;
using Hhs.Actors.Journal.Postgres;

namespace Hhs.Sql.Postgres;

/// <summary>Parses and displays PostgreSQL addresses in the URI format of PostgreSQL's own tools.</summary>
internal static partial class PostgresAddress
{
    /// <summary>
    /// Returns whether the target is meant as a database address and not as a file.
    /// Malformed addresses count too, because treating one as a file name would reveal its password.
    /// </summary>
    public static bool IsAddress(string target) => Database().IsMatch(target);

    /// <summary>Converts the address to an Npgsql connection string.</summary>
    /// <exception cref="ArgumentException">The address is malformed, or has an unknown option.</exception>
    public static string ToConnectionString(string target)
    {
        var settings = PostgresAddressParser.IsUri(target) ? PostgresAddressParser.Read(target, mayQuoteOptions: true) : null;
        if (settings?.Host is not { Length: > 0 } host) throw new ArgumentException(PostgresAddressParser.FormatHint);
        if (host.Contains(',', StringComparison.Ordinal)) settings.TargetSessionAttributes ??= "primary";
        return settings.ToString();
    }

    /// <summary>Returns the target for display, without passwords.</summary>
    public static string Redact(string target)
    {
        if (!IsAddress(target)) return target;
        try
        {
            ToConnectionString(target);
            return PostgresAddressParser.WithoutPasswords(target);
        }
        catch (ArgumentException)
        {
            return "the database";   // A malformed address can have a password anywhere.
        }
    }

    /// <summary>Returns the target without passwords, quoted as one argument for a command that a message suggests.</summary>
    public static string Argument(string target) =>
        Redact(target) is var redacted && redacted.AsSpan().ContainsAny(" &?;()'\\") ? $"\"{redacted}\"" : redacted;

    /// <summary>Removes the passwords from all addresses in a message that repeats the user's input.</summary>
    public static string RedactIn(string message) => InMessage().Replace(message, found => Redact(found.Value));

    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    [GeneratedRegex(@"^\s*(postgres(ql)?:|[a-z][\w+:]+://|(host|server)=)|(^|[;\s])(password|pwd)\s*=", AnyCase)]
    private static partial Regex Database();

    // Matches an address with a password before its '@', before the end of a truncated excerpt, or in its options.
    // Trailing quotes and punctuation belong to the message.
    [GeneratedRegex(@"postgres(ql)?(\+\w+)?://([^\s:/@]*:\S*(@|\.\.\.)|\S*(password|pwd)=)\S*?(?=['""]?[.,:]?(\s|\z))", AnyCase)]
    private static partial Regex InMessage();
}
