using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Net.Sockets;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tells an error that a write's values have caused from an outage. The first is a refusal, and after the second the write waits.</summary>
/// <remarks>
/// A refusal is final, so an unknown error counts as an outage. A database's own message never reaches the user, because it can quote other rows.
/// The providers' error numbers are read by reflection, because the package refers to no provider.
/// </remarks>
internal static class DatabaseErrors
{
    /// <summary>Returns true if the transaction has lost against a concurrent one, so that it can be repeated at once.</summary>
    public static bool IsRace(Exception error) => ChainOf(error).Any(cause =>
        cause is DbUpdateConcurrencyException or DbException { SqlState: "40001" or "40P01" } || SqlServerNumberOf(cause) == SqlServerDeadlock);

    /// <summary>Returns the reason for the user, or null if the write must wait.</summary>
    public static string? ReasonOf(Exception error, Func<DbUpdateException, string?>? explain)
    {
        if (error is WriteRefusedException) return error.Message;
        if (IsRace(error) || ChainOf(error).Any(IsOutage)) return null;
        var database = ChainOf(error).OfType<DbException>().FirstOrDefault();
        // Any other exception comes from a rule, a merge function or a query.
        if (error is not DbUpdateException && database is null) return null;
        string? reason = database is null ? ReasonOfCode(error) : ReasonOfDatabase(database);
        if (reason is null && database is not null && IsKnownProvider(database)) return null;
        // A deferred constraint fails in the commit, where EF Core does not wrap the exception.
        return explain?.Invoke(error as DbUpdateException ?? new(error.Message, error)) ?? reason;
    }

    private static bool IsOutage(Exception error) =>
        error is DbException { IsTransient: true } or TimeoutException or IOException or SocketException or HttpRequestException or OperationCanceledException;

    // EF Core wraps the exceptions of value converters and of the provider's own conversions. Those of the app's SaveChanges may be bugs.
    private static string? ReasonOfCode(Exception error) => error.InnerException switch
    {
        ValidationException invalid => invalid.Message,
        OverflowException => Invalid,
        ArgumentException or FormatException or InvalidCastException when error is not SaveFailedException => Invalid,
        _ => null,
    };

    private static string? ReasonOfDatabase(DbException error)
    {
        if (SqliteCodeOf(error) is { } code) return ReasonOfSqlite(code);
        if (SqlServerNumberOf(error) is { } number) return ReasonOfSqlServer(number);
        return ReasonOfMySql(NumberOf(error, "MySqlException", "Number")) ?? ReasonOfSqlState(error.SqlState);
    }

    // See sqlite.org/rescode.html. The lowest byte is the primary code: 18 is "too big", 19 "constraint" and 20 "mismatch".
    private static string? ReasonOfSqlite(int code) => code switch
    {
        1555 or 2067 => Duplicate,
        787 => InUse,
        1299 => Required,
        _ => (code & 0xFF) switch { 18 => TooLong, 19 => Refused, 20 => Invalid, _ => null },
    };

    // Numbers from 50,000 are those of THROW and RAISERROR, as in a trigger.
    private static string? ReasonOfSqlServer(int number) => number switch
    {
        2601 or 2627 => Duplicate,
        515 => Required,
        511 or 1946 or 2628 or 8152 => TooLong,
        220 or 232 or 241 or 242 or 245 or 8114 or 8115 or 8134 => Invalid,
        547 or 550 or 3609 or 33504 or >= 50000 => Refused,
        _ => null,
    };

    private static string? ReasonOfMySql(int? number) => number switch
    {
        1062 => Duplicate,
        1451 or 1452 => InUse,
        1048 or 1364 => Required,
        1265 or 1366 => Invalid,
        3819 => Refused,
        _ => null,
    };

    // These are the SQL standard's classes, as in postgresql.org/docs/current/errcodes-appendix.html.
    // A trigger raises the class P0 in PostgreSQL, 45 in MySQL, or a class of the app's own.
    private static string? ReasonOfSqlState(string? state) => state switch
    {
        "23505" or "23P01" => Duplicate,
        "23001" or "23503" => InUse,
        "23502" => Required,
        "22001" or "54000" => TooLong,
        ['2', '2', ..] => Invalid,
        ['2', '3' or '7', ..] or ['4', '4' or '5', ..] or [>= 'J' and <= 'W' or 'Y' or 'Z', ..] => Refused,
        _ => null,
    };

    private static bool IsKnownProvider(DbException error) => (SqliteCodeOf(error) ?? SqlServerNumberOf(error)) is not null
        || error.SqlState is not null || error.GetType().Name is "NpgsqlException" or "MySqlException";

    private static int? SqliteCodeOf(Exception error) => NumberOf(error, "SqliteException", "SqliteExtendedErrorCode");

    private static int? SqlServerNumberOf(Exception error) => NumberOf(error, "SqlException", "Number");

    private static int? NumberOf(Exception error, string type, string property) =>
        error.GetType().Name == type ? error.GetType().GetProperty(property)?.GetValue(error) as int? : null;

    private static IEnumerable<Exception> ChainOf(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException) yield return cause;
    }

    public const string InUse = "Other rows still refer to this row, or it refers to a deleted one.";
    private const string Duplicate = "Another row already has this value.";
    private const string Required = "A required value is missing.";
    private const string TooLong = "A value is too long.";
    private const string Invalid = "A value is out of range, or has the wrong format.";
    private const string Refused = "The database does not allow this change.";
    private const int SqlServerDeadlock = 1205;
}

/// <summary>Wraps an exception of the app's own <c>SaveChanges</c> or interceptor, so that <c>Explain</c> can take it.</summary>
internal sealed class SaveFailedException(Exception inner) : DbUpdateException("SaveChanges has failed for a device's write.", inner);
