using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>A point in an instance's work with the database. A receipt commits together with a device's write.</summary>
internal enum Moment { BeforeCommand, BeforeReceiptCommits, AfterReceiptCommits, AfterAnyCommit }

/// <summary>A fault that strikes once, at the first instance that reaches a moment.</summary>
/// <param name="moment">The moment of the fault.</param>
/// <param name="skipped">How often the moment passes without the fault.</param>
/// <param name="isCrash">Whether the instance crashes. Otherwise only that call to the database fails.</param>
internal sealed class Trap(Moment moment, int skipped, bool isCrash)
{
    private int _reached;

    public bool IsCrash => isCrash;

    public TaskCompletionSource Struck { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool Strikes(Moment now) => now == moment && Interlocked.Increment(ref _reached) == skipped + 1;

    public override string ToString() => $"{(isCrash ? "crash" : "error")} at {moment}, after {skipped} others";
}

/// <summary>Fails the database calls of one instance: at a trap, during an outage, and for ever after its crash.</summary>
internal sealed class Faults(Deployment deployment, Action crash) : DbTransactionInterceptor, IDbCommandInterceptor
{
    private readonly ConditionalWeakTable<DbTransaction, object> _withReceipt = [];
    private volatile bool _hasCrashed;

    public bool HasCrashed => _hasCrashed;

    public DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        Reach(Moment.BeforeCommand);
        if (result.Transaction is { } transaction && result.CommandText.Contains("INSERT INTO \"HhsWrite\"", StringComparison.Ordinal))
            _withReceipt.AddOrUpdate(transaction, this);
        return result;
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        Reach(_withReceipt.TryGetValue(transaction, out _) ? Moment.BeforeReceiptCommits : Moment.BeforeCommand);
        return new(result);
    }

    public override Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        if (_withReceipt.Remove(transaction)) Reach(Moment.AfterReceiptCommits);
        Reach(Moment.AfterAnyCommit);
        return Task.CompletedTask;
    }

    private void Reach(Moment moment)
    {
        if (_hasCrashed || deployment is { IsDatabaseDown: true, Provider: Provider.Sqlite }) throw Failure();
        if (deployment.Trap is not { } trap || !trap.Strikes(moment)) return;
        if (trap.IsCrash)
        {
            _hasCrashed = true;
            crash();
        }
        trap.Struck.SetResult();
        throw Failure();
    }

    private DbException Failure() =>
        deployment.Provider == Provider.Sqlite ? new SqliteException(Message, DiskError) : new NpgsqlException(Message, new IOException());

    public const string Message = "a fault of the test";
    private const int DiskError = 10;
}
