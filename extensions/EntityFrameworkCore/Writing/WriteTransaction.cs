using Hhs.Actors.Attachments;
using Hhs.Login;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Applies a batch of a device's changes to the tables exactly once, or refuses it.</summary>
/// <remarks>
/// <para>Job: the transaction, its retries and the receipts. <see cref="BatchWriter"/> changes the rows.</para>
/// <para>Output: null if the tables have the batch, or else the refusal of the row at fault. After an exception, the write waits on its device.</para>
/// <para>
/// Invariant: the rows and their receipts commit together, and each attempt first looks for the receipts.
/// So an attempt can be repeated after a crash, or after a commit whose outcome is unknown.
/// </para>
/// <para>Each attempt has a new context and new services, so that the app's code carries nothing over from a transaction that was rolled back.</para>
/// </remarks>
internal sealed class WriteTransaction(WriteBatch batch)
{
    private readonly RowFamily _family = batch.First.Family;
    private readonly string _scope = batch.First.Scope;
    private readonly CancellationToken _cancel = batch.First.Cancel;
    private readonly DbWriteGate _gate = batch.First.Family.Services.GetRequiredService<DbWriteGate>();
    private readonly bool _isDeletion = batch.Rows.Any(row => row.Change.IsRemoved);
    private readonly BatchReceipts _receipts = new(batch);
    private readonly ChosenValues _chosen = new();
    private readonly Savepoints _savepoints = new();
    private readonly List<Attachment> _files = [];
    private WriteStage _stage;
    private BatchWriter? _writer;   // of the running attempt, if it has written the rows
    private (BatchWriter Writer, DbSession Session)? _committed;

    /// <summary>After an exception, true if the write cannot have caused it. The app's execution strategy can hide the last attempt's own error.</summary>
    public bool IsOutage { get; private set; } = true;

    /// <summary>After an exception, true if the commit has failed.</summary>
    public bool HasReachedCommit => _stage == WriteStage.Committing;

    /// <summary>The row that was handled last, which is at fault for an error.</summary>
    public DeviceWrite Current { get; private set; } = batch.First;

    public async Task<ItemRefusal?> RunAsync()
    {
        Begin(batch.First);
        var scopeLock = await ScopeLock.PrepareAsync(batch.First).ConfigureAwait(false);
        var session = _family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            var strategy = session.Db.Database.CreateExecutionStrategy();
            var refusal = await strategy.ExecuteAsync(_ => DecideAsync(scopeLock), _cancel).ConfigureAwait(false);
            if (refusal is null) await FinishAsync().ConfigureAwait(false);
            return refusal;
        }
    }

    /// <summary>Stores a refusal, unless an earlier attempt has decided otherwise, and returns the answer.</summary>
    public Task<ItemRefusal?> RefuseAsync(ItemRefusal refusal) => WithNewDbAsync(session => _receipts.RefuseAsync(session.Db, refusal));

    // The app's work runs outside the gate, because it may save or wait. It needs the context of the attempt that has committed.
    private async Task FinishAsync()
    {
        try
        {
            await _family.Files.ShareAsync(_scope, _files, _cancel).ConfigureAwait(false);
        }
        finally
        {
            if (_committed is var (writer, session))
            {
                await using (session.ConfigureAwait(false)) await writer.AfterCommitAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<ItemRefusal?> DecideAsync(ScopeLock scopeLock)
    {
        for (int races = 0, duplicates = 0; ;)
        {
            try
            {
                if (races + duplicates == 0) return await AttemptAsync(scopeLock).ConfigureAwait(false);
                return await _gate.RunRepeatedAsync(() => AttemptAsync(scopeLock), _cancel).ConfigureAwait(false);
            }
            catch (CaughtSaveException)
            {
                // The next attempt has savepoints.
            }
            catch (Exception error)
            {
                var failure = DatabaseErrors.Classify(error, _stage);
                IsOutage = failure.Kind == FailureKind.Outage;
                // The next attempt merges with the other transaction's values.
                if (failure.Kind == FailureKind.Race && ++races < RacesMax) continue;
                if (failure == ErrorCodes.Duplicate && batch.AddsLink && duplicates++ == 0) continue;
                if (failure == ErrorCodes.Duplicate && await WithNewDbAsync(session => _chosen.ShouldRepeatAsync(session.Db, _cancel)).ConfigureAwait(false))
                {
                    if (++duplicates < DuplicatesMax) continue;
                    IsOutage = _chosen.IsTakenValueUnique;
                    throw;
                }
                if (OperatorFaults.MayCause(failure)) await ThrowIfOperatorsFaultAsync(error).ConfigureAwait(false);
                if (await RefusalOfAsync(error, failure).ConfigureAwait(false) is not { } refused) throw;
                var refusal = refused.For(Current);
                return batch.IsRefusalFinal ? await RefuseAsync(refusal).ConfigureAwait(false) : refusal;
            }
        }
    }

    // Returns null if the write must wait.
    private async Task<WriteRefusedException?> RefusalOfAsync(Exception error, WriteFailure failure)
    {
        if (error is WriteRefusedException refused) return refused;
        if (DatabaseErrors.ReasonOf(error, _stage, _family.Definition.Explain) is { } reason)
            return new(reason, failure.Code ?? RefusalCodes.Rule, ColumnOf(error));
        if (failure.Kind != FailureKind.Unknown || !RowLoader.IsAboutValue(error) || _family.TableOf(Current.Change.Key) is not { } table) return null;
        return await WithNewDbAsync(session => new ValueFaults(Current, table, session.Db, error).FindAsync()).ConfigureAwait(false);
    }

    private async Task ThrowIfOperatorsFaultAsync(Exception error)
    {
        var fault = await WithNewDbAsync(session => new OperatorFaults(batch, _chosen.FailedSave, session.Db).FindAsync(error, _stage)).ConfigureAwait(false);
        if (fault is null) return;
        IsOutage = fault.IsCertain;
        throw new InvalidOperationException(fault.Advice, error);
    }

    private async Task<ItemRefusal?> AttemptAsync(ScopeLock scopeLock)
    {
        (_stage, _writer) = (WriteStage.Preparing, null);
        _chosen.BeginAttempt();
        Begin(batch.First);
        var session = _family.OpenDb();
        try
        {
            var refusal = await _gate.RunForDeviceAsync(session.Db, _scope, ApplyIsolatedAsync, _cancel).ConfigureAwait(false);
            if (_writer is not null) _committed = (_writer, session);
            return refusal;
        }
        finally
        {
            if (_committed is null) await session.DisposeAsync().ConfigureAwait(false);
        }

        Task<ItemRefusal?> ApplyIsolatedAsync() => WriteIsolation.RunAsync(session.Db, () => ApplyAsync(session, scopeLock), _cancel);
    }

    private async Task<ItemRefusal?> ApplyAsync(DbSession session, ScopeLock scopeLock)
    {
        var transaction = await scopeLock.BeginAsync(session.Db, _isDeletion).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            var refusal = await _savepoints.AvoidAsync(session.Db, () => WriteOnceAsync(session)).ConfigureAwait(false);
            _stage = WriteStage.Committing;
            await transaction.CommitAsync(_cancel).ConfigureAwait(false);
            return refusal;
        }
    }

    private async Task<ItemRefusal?> WriteOnceAsync(DbSession session)
    {
        var db = session.Db;
        if (await _receipts.FindAsync(db).ConfigureAwait(false) is [_, ..] earlier) return _receipts.RepeatAnswer(earlier);
        _stage = WriteStage.Writing;
        _writer = new(batch, session, _chosen, Begin);
        var rows = await WriteRowsAsync(db, _writer).ConfigureAwait(false);
        _receipts.AddApplied(db, rows);
        await db.SaveChangesAsync(_cancel).ConfigureAwait(false);
        _files.AddRange(rows.SelectMany(row => row.Files).Except(_files));
        return null;
    }

    private Task<List<RowResult>> WriteRowsAsync(DbContext db, BatchWriter writer)
    {
        if (_isDeletion) return writer.WriteAsync();
        return _family.Keys.BufferAsync(db, batch.Rows.Where(row => row.IsAddition).Select(row => row.Change.Key), writer.WriteAsync, _cancel);
    }

    // The constraints of a deletion belong to other rows, and a deferred constraint can be that of any row of the batch.
    private string? ColumnOf(Exception error)
    {
        bool isAboutCurrent = !Current.Change.IsRemoved && (_stage == WriteStage.Writing || batch.Rows.Count == 1);
        return isAboutCurrent && _family.TableOf(Current.Change.Key) is { } table ? FaultyColumn.Find(table, error)?.JsonName : null;
    }

    private void Begin(DeviceWrite row)
    {
        Current = row;
        batch.BeginRow(row.Change.Key);
    }

    private async Task<T> WithNewDbAsync<T>(Func<DbSession, Task<T>> work)
    {
        var session = _family.OpenDb();
        await using (session.ConfigureAwait(false))
            return await _gate.RunForDeviceAsync(session.Db, _scope, () => work(session), _cancel).ConfigureAwait(false);
    }

    // After these, the core repeats the check with a growing delay.
    private const int RacesMax = 8, DuplicatesMax = 32;
}
