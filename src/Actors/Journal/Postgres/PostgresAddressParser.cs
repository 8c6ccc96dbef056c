using System.Data.Common;
using System.Text.RegularExpressions;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Parser of PostgreSQL addresses: libpq's URIs and <c>host=db dbname=shop</c>, and Npgsql's <c>Host=db;Database=shop</c>.</summary>
/// <remarks>
/// No error message contains any part of a password, even if the address is malformed.
/// <see cref="Uri"/> is not used, because it rejects several hosts and rewrites the characters of a password. See PostgreSQL's manual, "Connection Strings".
/// </remarks>
internal static partial class PostgresAddressParser
{
    /// <summary>Parses an address into Npgsql's connection settings.</summary>
    /// <param name="address">A libpq URI, a libpq keyword string, or an Npgsql connection string.</param>
    /// <param name="mayQuoteOptions">Whether an error message may quote an unknown option. Pass false if no part of the address may be shown.</param>
    /// <param name="environment">The defaults for omitted options, or null for the environment of this process.</param>
    /// <exception cref="ArgumentException">The address is malformed or has an unknown option.</exception>
    public static NpgsqlConnectionStringBuilder Read(string address, bool mayQuoteOptions = false, LibpqEnvironment? environment = null)
    {
        address = address.Trim();
        var options = address switch
        {
            _ when IsUri(address) => ParseUri(address),
            _ when IsKeywords(address) => ParseKeywords(address),
            _ => ParseNpgsql(address),
        };
        environment ??= new(Environment.GetEnvironmentVariable);
        var settings = LibpqOptions.Read(options, mayQuoteOptions, environment, isLibpq: IsUri(address) || IsKeywords(address));
        // Refuse a host that contains '@' or '='. The address was then misparsed, and the "host" may include the password, which later messages would print.
        return settings.Host is [_, .. var rest] && rest.AsSpan().ContainsAny('@', '=') ? throw new ArgumentException(FormatHint) : settings;
    }

    /// <summary>Returns whether an address begins with a PostgreSQL URI scheme.</summary>
    public static bool IsUri(string address) =>
        address.StartsWith("postgresql://", StringComparison.OrdinalIgnoreCase) || address.StartsWith("postgres://", StringComparison.OrdinalIgnoreCase);

    /// <summary>Removes all passwords from a URI that <see cref="Read"/> accepts.</summary>
    public static string WithoutPasswords(string uri)
    {
        var (scheme, user, location, query) = SplitUri(uri);
        string[] options = [.. query.Where(option => !LibpqOptions.IsSecret(Uri.UnescapeDataString(option.Split('=')[0])))];
        string login = user is null ? "" : user.Split(':')[0] + "@";
        string shownQuery = options.Length == 0 ? "" : "?" + string.Join('&', options);
        return scheme + login + location + shownQuery;
    }

    private static (string Scheme, string? User, string Place, string[] Query) SplitUri(string uri)
    {
        int begin = uri.IndexOf("//", StringComparison.Ordinal) + 2;
        string rest = uri[begin..];
        // Find the end of the user and host part: the first '/' or "?name=".
        // Splitting at the first '?' or the last '@' would fail, because a password can contain '?' and an option's value can contain '@'.
        string server = rest[..ServerEnd().Match(rest).Index];
        int at = server.LastIndexOf('@');
        string[] parts = rest[(at + 1)..].Split('?', 2);
        string? user = at < 0 ? null : rest[..at];
        string[] query = parts.Length < 2 ? [] : parts[1].Split('&', StringSplitOptions.RemoveEmptyEntries);
        return (uri[..begin], user, parts[0], query);
    }

    private static List<(string, string)> ParseUri(string uri)
    {
        var (_, user, location, query) = SplitUri(uri);
        string[] where = location.Split('/', 2);
        bool hasUnescapedPassword = location.Contains('@', StringComparison.Ordinal) && (user is null || user.Contains(':', StringComparison.Ordinal));
        if (hasUnescapedPassword || !Hosts().IsMatch(where[0]))
            throw new ArgumentException($"{FormatHint}, with %2F for a '/' and %3F for a '?' in a password");
        var options = new List<(string Name, string Value)>();
        if (OneHost().Match(where[0]) is { Success: true } one) options.AddRange(("host", one.Groups["host"].Value), ("port", one.Groups["port"].Value));
        else options.Add(("host", where[0]));
        if (where.Length > 1) options.Add(("dbname", where[1].Trim('/')));
        if (user?.Split(':', 2) is [var name, .. var password]) options.AddRange(("user", name), ("password", password.FirstOrDefault("")));
        options.RemoveAll(option => option.Value.Length == 0);
        options.AddRange(query.Select(option => option.Split('=', 2)).Select(parts => (parts[0], parts.ElementAtOrDefault(1) ?? "")));
        return [.. options.Select(option => (Uri.UnescapeDataString(option.Name), Uri.UnescapeDataString(option.Value)))];
    }

    private static bool IsKeywords(string address) =>
        TwoKeywords().Match(address) is { Success: true } two && LibpqOptions.IsName(two.Groups["second"].Value);

    private static List<(string, string)> ParseKeywords(string address)
    {
        var all = Keywords().Match(address);
        if (!all.Success) throw new ArgumentException("write its options as host=HOST dbname=DATABASE, and a value with blanks in single quotes");
        var values = all.Groups["value"].Captures.Select(value => Escaped().Replace(value.Value, "${sign}"));
        return [.. all.Groups["name"].Captures.Select(name => name.Value).Zip(values)];
    }

    private static List<(string, string)> ParseNpgsql(string address)
    {
        try
        {
            var pairs = new DbConnectionStringBuilder { ConnectionString = address };
            return [.. pairs.Keys.Cast<string>().Select(name => (name, (string)pairs[name]))];
        }
        catch (ArgumentException)
        {
            throw new ArgumentException($"{FormatHint}, or Host=HOST;Database=DATABASE");
        }
    }

    /// <summary>The error message for a malformed address.</summary>
    public const string FormatHint = "an address of PostgreSQL is postgresql://USER@HOST:PORT/DATABASE";

    private const RegexOptions PatternOptions = RegexOptions.ExplicitCapture;

    [GeneratedRegex(@"/|\?[\w%]+=|\z", PatternOptions)]
    private static partial Regex ServerEnd();

    [GeneratedRegex(@"^(\[[^\]]+\]|[^:,\[\]]*)(:[0-9]*)?(,(\[[^\]]+\]|[^:,\[\]]+)(:[0-9]+)?)*\z", PatternOptions)]
    private static partial Regex Hosts();

    [GeneratedRegex(@"^(\[(?<host>[^\]]+)\]|(?<host>[^:,]*))(:(?<port>[0-9]*))?\z", PatternOptions)]
    private static partial Regex OneHost();

    [GeneratedRegex(@"^\w+\s*=\s*('(\\.|[^'\\])*'|[^\s;']+)\s+(?<second>\w+)\s*=", PatternOptions)]
    private static partial Regex TwoKeywords();

    [GeneratedRegex(@"^(?>(?<name>\w+)\s*=\s*('(?<value>(\\.|[^'\\])*)'|(?<value>(\\.|[^\s'\\])(\\.|[^\s\\])*))\s*)+\z", PatternOptions)]
    private static partial Regex Keywords();

    [GeneratedRegex(@"\\(?<sign>.)", PatternOptions)]
    private static partial Regex Escaped();
}
