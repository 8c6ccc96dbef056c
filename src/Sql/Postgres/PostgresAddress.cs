using System.Text.RegularExpressions;
using Hhs.Actors.Journal.Postgres;

namespace Hhs.Sql.Postgres;

/// <summary>Address of a PostgreSQL database, as its own tools write it.</summary>
internal static partial class PostgresAddress
{
    /// <summary>Whether somebody means a database, and no file. It can be written wrong: as the name of a file, its password would be shown.</summary>
    public static bool IsOne(string target) => Database().IsMatch(target);

    /// <summary>What Npgsql takes.</summary>
    /// <exception cref="ArgumentException">It is written wrong, or has an option that is unknown.</exception>
    public static string Read(string target)
    {
        var settings = ConnectionText.IsUri(target) ? ConnectionText.Read(target, isShown: true) : null;
        if (settings?.Host is not { Length: > 0 } host) throw new ArgumentException(ConnectionText.Form);
        if (host.Contains(',', StringComparison.Ordinal)) settings.TargetSessionAttributes ??= "primary";
        return settings.ToString();
    }

    /// <summary>The same without passwords.</summary>
    public static string Shown(string target)
    {
        if (!IsOne(target)) return target;
        try
        {
            Read(target);
            return ConnectionText.WithoutPasswords(target);
        }
        catch (ArgumentException)
        {
            return "the database";   // there can be a password anywhere in it
        }
    }

    /// <summary>The same as one argument of a command that a message advises.</summary>
    public static string Argument(string target) =>
        Shown(target) is var shown && shown.AsSpan().ContainsAny(" &?;()'\\") ? $"\"{shown}\"" : shown;

    /// <summary>A message that repeats what somebody has typed, without the passwords of addresses in it.</summary>
    public static string ShownIn(string message) => InMessage().Replace(message, found => Shown(found.Value));

    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    [GeneratedRegex(@"^\s*(postgres(ql)?:|[a-z][\w+:]+://|(host|server)=)|(^|[;\s])(password|pwd)\s*=", AnyCase)]
    private static partial Regex Database();

    // With a password before its '@', before the end of an excerpt, or among its options. Quotes and punctuation behind it belong to the message.
    [GeneratedRegex(@"postgres(ql)?(\+\w+)?://([^\s:/@]*:\S*(@|\.\.\.)|\S*(password|pwd)=)\S*?(?=['""]?[.,:]?(\s|\z))", AnyCase)]
    private static partial Regex InMessage();
}
