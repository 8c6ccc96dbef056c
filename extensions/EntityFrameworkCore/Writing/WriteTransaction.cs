using Hhs.Actors.Attachments;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Applies one change of a device to the tables exactly once, or refuses it.</summary>
/// <remarks>
/// <para>Job: the transaction, its retries and the receipt. <see cref="RowWriter"/> changes the row.</para>
/// <para>Output: null if the tables have the change, or else the reason for the user. After an exception, the write waits on its device.</para>
/// <para>
/// Invariant: a row's change and its receipt commit together, and each attempt first looks for the receipt.
/// So an attempt can be repeated after a crash, or after a commit whose outcome is unknown.
/// </para>
/// <para>Each attempt has a new context and new services, so that the app's code carries nothing over from a transaction that was rolled back.</para>
/// </remarks>
internal sealed class WriteTransaction(DeviceWrite write)
{
    private readonly RowFamily _family = write.Family;
    private readonly CancellationToken _cancel = write.Cancel;
    private readonly Receipts _receipts = new(write);
    private readonly List<Attachment> _files = [];
    private WriteStage _stage;

    /// <summary>After an exception, true if the write cannot have caused it. The app's execution strategy can hide the last attempt's own error.</summary>
    public bool IsOutage { get; private set; } = true;

    public async Task<string?> RunAsync()
    {
        long mapVersion = VersionMarker.VersionOf(await _family.Maps[write.Scope].GetAsync(VersionMarker.Key, _cancel).ConfigureAwait(false));
        var session = _family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            var strategy = session.Db.Database.CreateExecutionStrategy();
            string? reason = await strategy.ExecuteAsync(_ => DecideAsync(mapVersion), _cancel).ConfigureAwait(false);
            if (reason is null) await _family.Files.ShareAsync(write.Scope, _files, _cancel).ConfigureAwait(false);
            return reason;
        }
    }

    /// <summary>Stores a refusal, unless an earlier attempt has decided otherwise, and returns the answer.</summary>
    public Task<string?> RefuseAsync(string reason) => WithNewDbAsync(session => _receipts.RefuseAsync(session.Db, reason));

    private async Task<string?> DecideAsync(long mapVersion)
    {
        for (int attempt = 1; ; attempt++)
        {
            _stage = WriteStage.Preparing;
            try
            {
                return await WithNewDbAsync(session => WriteIsolation.RunAsync(session.Db, () => ApplyAsync(session, mapVersion), _cancel))
                    .ConfigureAwait(false);
            }
            catch (Exception error)
            {
                var kind = DatabaseErrors.Classify(error, _stage).Kind;
                IsOutage = kind == FailureKind.Outage;
                // The next attempt merges with the other transaction's values.
                if (kind == FailureKind.Race && attempt < AttemptsMax) continue;
                if (DatabaseErrors.ReasonOf(error, _stage, _family.Definition.Explain) is not { } reason) throw;
                return await RefuseAsync(reason).ConfigureAwait(false);
            }
        }
    }

    private async Task<string?> ApplyAsync(DbSession session, long mapVersion)
    {
        var db = session.Db;
        await _family.Scopes.EnsureAsync(db, write.Scope, _cancel).ConfigureAwait(false);
        var isolation = WriteIsolation.LevelOf(db.Database.ProviderName, write.Change.IsRemoved);
        var transaction = await db.Database.BeginTransactionAsync(isolation, _cancel).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            if (await TryLockScopeAsync(db, mapVersion).ConfigureAwait(false))
            {
                string? reason = await WriteOnceAsync(session).ConfigureAwait(false);
                _stage = WriteStage.Committing;
                await transaction.CommitAsync(_cancel).ConfigureAwait(false);
                return reason;
            }
        }
        await _family.Scopes.IsRunningAsync(db, write.Scope, mapVersion, _cancel).ConfigureAwait(false);
        throw new InvalidOperationException($"the sync of '{_family.Name}' is paused, so the write waits: see RowSync.RestoreReportAsync");
    }

    // Raising the version locks the scope's row, and tells the comparison that the map is about to change. Returns false if the write must wait.
    private async Task<bool> TryLockScopeAsync(DbContext db, long mapVersion)
    {
        int raised = await _family.Scopes.Query(db, write.Scope)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, row => row.Version + 1), _cancel).ConfigureAwait(false);
        if (raised < 0) throw new InvalidOperationException("the database does not count changed rows: turn NOCOUNT off in SQL Server's 'user options'");
        return raised > 0 && await _family.Scopes.StatusAsync(db, write.Scope, mapVersion + 1, _cancel).ConfigureAwait(false) == ScopeStatus.Running;
    }

    private async Task<string?> WriteOnceAsync(DbSession session)
    {
        var db = session.Db;
        if (await _receipts.FindAsync(db).ConfigureAwait(false) is { } earlier) return _receipts.RepeatAnswer(earlier);
        var table = _family.TableOf(write.Change.Key) ?? throw Refuse.UnknownTable(_family, write.Change.Key);
        _stage = WriteStage.Writing;
        var writer = new RowWriter(write, table, session);
        bool hasSaved = false;
        // The handler ends with this attempt's context, because a pool of contexts resets the events.
        db.SavedChanges += (_, _) => hasSaved = true;
        await writer.WriteAsync().ConfigureAwait(false);
        var receipt = _receipts.Applied(writer.Adjustments);
        if (!hasSaved) receipt.Hashes += $" {FailedWrite.UnchangedMark}";
        db.Add(receipt);
        await db.SaveChangesAsync(_cancel).ConfigureAwait(false);
        _files.AddRange(writer.Files.Except(_files));
        return null;
    }

    private async Task<string?> WithNewDbAsync(Func<DbSession, Task<string?>> work)
    {
        var session = _family.OpenDb();
        var gate = _family.Services.GetRequiredService<DbWriteGate>();
        await using (session.ConfigureAwait(false))
            return await gate.RunForDeviceAsync(session.Db, write.Scope, () => work(session), _cancel).ConfigureAwait(false);
    }

    // After these, the core repeats the check with a growing delay.
    private const int AttemptsMax = 8;
}
