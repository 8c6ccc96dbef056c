using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.RegularExpressions;
using Hhs.Actors.Journal;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Turns PostgreSQL's error codes and network errors into exceptions whose messages tell the user what to do.</summary>
internal static partial class PostgresFaults
{
    /// <summary>The SQLSTATE with which the server refuses a commit from an outdated writer. See <see cref="PostgresSchema"/>.</summary>
    internal const string FencedState = "HHS01";

    /// <summary>Returns whether a retry may succeed: the server is unreachable, starting, stopping or a standby, or a lock was unavailable.</summary>
    internal static bool IsTransient(Exception failure) => failure switch
    {
        PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction or PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled
            or PostgresErrorCodes.TooManyConnections } => true,
        // A full disk and lack of memory are not retried, although Npgsql classifies both as transient.
        PostgresException { SqlState: PostgresErrorCodes.DiskFull or PostgresErrorCodes.OutOfMemory } => false,
        PostgresException error when IsPoolerOutage(error) => true,
        NpgsqlException { IsTransient: true } => true,
        NpgsqlException { InnerException: IOException or SocketException or TimeoutException } => true,
        // If the address lists several servers (Host=a,b), the next two patterns mean that no server accepts writes right now.
        // Either every connection attempt failed, or Npgsql already knows each server to be down or a standby.
        NpgsqlException { InnerException: AggregateException each } => each.InnerExceptions.Any(IsTransient),
        NpgsqlException { InnerException: null } when failure.Message.StartsWith("No suitable host", StringComparison.Ordinal) => true,
        _ => failure is IOException or SocketException or TimeoutException,
    };

    /// <summary>Returns whether PgBouncer reports that it currently has no server to connect to.</summary>
    /// <remarks>
    /// PgBouncer's errors are recognized by their empty Routine field, which PostgreSQL always fills.
    /// They all have the same code, so only the message text distinguishes a refused login from an outage.
    /// </remarks>
    internal static bool IsPoolerOutage(PostgresException error) =>
        error is { SqlState: PostgresErrorCodes.ProtocolViolation, Routine: null } && !RefusedLogin().IsMatch(error.MessageText);

    /// <summary>Returns whether the error is a lock timeout or a cancelled query. The server is then busy, which is not an outage.</summary>
    internal static bool IsBusy(Exception failure) =>
        failure is PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled };

    internal static JournalException From(Exception failure, string store)
    {
        var fault = failure is PostgresException { SqlState: var state } ? state switch
        {
            PostgresErrorCodes.DiskFull => JournalFault.Full,
            PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification
                or PostgresErrorCodes.InvalidCatalogName or PostgresErrorCodes.ReadOnlySqlTransaction => JournalFault.Unwritable,
            // These errors all count as corruption. The schema was valid at opening, so a missing table or a violated constraint means that
            // the database was altered since.
            PostgresErrorCodes.DataCorrupted or PostgresErrorCodes.IndexCorrupted or PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn
                or PostgresErrorCodes.UndefinedFunction or PostgresErrorCodes.UniqueViolation => JournalFault.Corrupt,
            _ => JournalFault.InputOutput,
        } : JournalFault.InputOutput;
        string detail = failure is PostgresException known ? $"{known.MessageText} (SQLSTATE {known.SqlState})" : failure.Message.TrimEnd('.');
        if (failure.InnerException is AuthenticationException)
            detail += ": its certificate must match the host, and be trusted by sslrootcert or ~/.postgresql/root.crt";
        return Of(fault, store, detail, failure, fault == JournalFault.Full || IsTransient(failure));
    }

    internal static JournalException Of(JournalFault fault, string store, string detail, Exception? inner = null, bool isTransient = false) =>
        new(fault, $"The journal in {store}: {detail}. {Advice(fault)}", inner) { IsTransient = isTransient };

    internal static JournalException Fenced(ContentHash objectId, string store) =>
        Of(JournalFault.Fenced, store, $"another writer has acquired object {objectId} since");

    private static string Advice(JournalFault fault) => fault switch
    {
        JournalFault.Corrupt => "Look at the server's log; restore a backup into another schema, and let peers supply the rest.",
        JournalFault.DamagedRecord => "The record and those based on it are in quarantine; reopen the object, and peers supply them again.",
        JournalFault.Fenced => "Nothing was stored; the object will be opened again.",
        JournalFault.ForeignSchema => "It was left alone: give this node another hhs.journal.postgresql.schema.",
        JournalFault.Full => "Free some space on the server; then it takes writes again.",
        JournalFault.InputOutput => "Check the server, the network and both logs.",
        JournalFault.NewerSchema => "Run the newer release again; an older one cannot read its stores.",
        JournalFault.Unwritable => "Check user, password, database and privileges: docs/operations/postgresql.md lists what is needed.",
        _ => "",
    };

    [GeneratedRegex("authentication failed|no such (database|user)|does not exist|login rejected|not allowed|SSL required|unsupported|wrong password")]
    private static partial Regex RefusedLogin();
}
