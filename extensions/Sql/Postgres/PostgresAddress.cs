using System.Text.RegularExpressions;
using Hhs.Actors;

namespace Hhs.Sql;

/// <summary>Parses and displays PostgreSQL addresses in the URI format of PostgreSQL's own tools.</summary>
internal static partial class PostgresAddress
{
    /// <summary>
    /// Returns whether the target is meant as a database address and not as a file path. A malformed address counts as an address too.
    /// File paths are displayed unredacted, so treating it as a path would reveal its password.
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
            return "the database";   // Show no part of a malformed address, because its password cannot be located reliably.
        }
    }

    /// <summary>
    /// Returns the database's path or address without passwords, quoted for the shell if necessary. Error messages use it in the commands that they suggest.
    /// </summary>
    public static string Argument(string target) =>
        Redact(target) is var redacted && redacted.AsSpan().ContainsAny(" &?;()'\\") ? $"\"{redacted}\"" : redacted;

    /// <summary>Removes the passwords from all addresses in a message that repeats the user's input.</summary>
    public static string RedactIn(string message) => InMessage().Replace(message, found => Redact(found.Value));

    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    [GeneratedRegex(@"^\s*(postgres(ql)?:|[a-z][\w+:]+://|(host|server)=)|(^|[;\s])(password|pwd)\s*=", AnyCase)]
    private static partial Regex Database();

    // Matches a PostgreSQL address in a message, if the address contains a password.
    // It recognizes three forms: user:password@host, user:passw... (cut off), and the option password=.
    // Quotes and punctuation after the address are not matched.
    [GeneratedRegex(@"postgres(ql)?(\+\w+)?://([^\s:/@]*:\S*(@|\.\.\.)|\S*(password|pwd)=)\S*?(?=['""]?[.,:]?(\s|\z))", AnyCase)]
    private static partial Regex InMessage();
}
