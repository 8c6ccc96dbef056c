using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Data.SqlTypes;
using System.Net.Sockets;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tells an error that a write's values have caused from an outage. The first is a refusal, and after the second the write waits.</summary>
/// <remarks>
/// A refusal is final, so the write also waits after an unknown error. A database's own message never reaches the user, because it can quote other rows.
/// The providers' error numbers are read by reflection, because the package refers to no provider.
/// </remarks>
internal static class DatabaseErrors
{
    public static WriteFailure Classify(Exception error, WriteStage stage)
    {
        if (error is WriteRefusedException) return new(FailureKind.Refusal, error.Message);
        var database = DatabaseErrorIn(error);
        var failure = database is null ? OfCode(error) : OfDatabase(database);
        if (stage == WriteStage.Preparing) return new(failure.Kind == FailureKind.Race ? FailureKind.Race : FailureKind.Outage);
        if (failure.Kind is FailureKind.Refusal or FailureKind.Unknown && IsTemporary(error)) return new(FailureKind.Temporary);
        return failure;
    }

    /// <summary>Returns the reason for the user, or null if the write must wait. For a race, call it only after the last attempt.</summary>
    public static string? ReasonOf(Exception error, WriteStage stage, Func<DbUpdateException, string?>? explain)
    {
        if (error is WriteRefusedException) return error.Message;
        var (kind, reason) = Classify(error, stage);
        // A deferred constraint fails in the commit, where EF Core does not wrap the exception. Other exceptions come from a rule, a merge or a query.
        bool isFromSaving = error is DbUpdateException || stage == WriteStage.Committing;
        bool asksApp = reason is not null || (kind == FailureKind.Unknown && isFromSaving);
        return asksApp ? explain?.Invoke(error as DbUpdateException ?? new(error.Message, error)) ?? reason : null;
    }

    public static DbException? DatabaseErrorIn(Exception error) => ChainOf(error).OfType<DbException>().FirstOrDefault();

    /// <summary>Returns true if PostgreSQL or its driver could not put an integer into a smaller type.</summary>
    public static bool IsIntegerTooLarge(Exception error) =>
        ChainOf(error).Any(cause => cause is OverflowException || PropertyOf(cause, "Routine") is "int84" or "int82" or "i4toi2");

    public static bool IsTemporary(Exception error) => ChainOf(error).Any(cause => cause is DbException { IsTransient: true }
        or TimeoutException or IOException or SocketException or HttpRequestException or OperationCanceledException or OutOfMemoryException);

    /// <summary>Returns true if the database could not convert a value, such as a member of a JSON document.</summary>
    public static bool IsInvalidValue(Exception error) => DatabaseErrorIn(error) is { } database && OfDatabase(database) == ErrorCodes.Invalid;

    /// <summary>Returns true if EF Core cannot delete a row, because a loaded child needs it, or the loaded rows form a cycle.</summary>
    /// <remarks>Only the message tells these errors from a bug in the app's <c>SaveChanges</c>. EF Core does not translate it.</remarks>
    public static bool IsAboutLoadedChildren(Exception error) => error.GetBaseException() is InvalidOperationException { Message: var message }
        && (message.Contains("has been severed", StringComparison.Ordinal) || message.Contains("a circular dependency", StringComparison.Ordinal));

    private static WriteFailure OfCode(Exception error)
    {
        // The statement has changed no row. If that happens at each attempt, a trigger or a policy skips the row.
        if (ChainOf(error).Any(cause => cause is DbUpdateConcurrencyException)) return ErrorCodes.Refused with { Kind = FailureKind.Race };
        if (error is not DbUpdateException) return new(FailureKind.Unknown);
        // EF Core wraps the exceptions of value converters and of the provider's own conversions. Those of the app's SaveChanges may be bugs.
        return error.InnerException switch
        {
            ValidationException invalid => new(FailureKind.Refusal, invalid.Message),
            OverflowException or SqlTypeException => ErrorCodes.Invalid,
            ArgumentException or FormatException or InvalidCastException when error is not SaveFailedException => ErrorCodes.Invalid,
            _ => new(FailureKind.Unknown),
        };
    }

    private static WriteFailure OfDatabase(DbException error) => (error.GetType().Name, PropertyOf(error, "Number")) switch
    {
        ("SqliteException", _) when PropertyOf(error, "SqliteExtendedErrorCode") is int code => ErrorCodes.OfSqlite(code, error.Message),
        ("SqlException", int number) => ErrorCodes.OfSqlServer(number, PropertyOf(error, "Class") as byte? ?? 0, error.Message),
        ("MySqlException", int number) => ErrorCodes.OfMySql(number, error.SqlState, error.Message),
        // The server's own errors have a derived type, so this is an error of the connection.
        ("NpgsqlException", _) => new(FailureKind.Temporary),
        _ => ErrorCodes.OfSqlState(error.SqlState, PropertyOf(error, "Routine") as string),
    };

    private static object? PropertyOf(Exception error, string name) => error.GetType().GetProperty(name)?.GetValue(error);

    private static IEnumerable<Exception> ChainOf(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException) yield return cause;
    }

    public const string InUse = "Other rows still refer to this row, or it refers to a deleted one.";
}

/// <summary>Wraps an exception of the app's own <c>SaveChanges</c> or interceptor, so that <c>Explain</c> can take it.</summary>
internal sealed class SaveFailedException(Exception inner) : DbUpdateException("SaveChanges has failed for a device's write.", inner);
