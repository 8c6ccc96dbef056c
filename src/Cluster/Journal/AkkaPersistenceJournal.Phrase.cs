using Hhs.Actors.Journal;
using Microsoft.Data.Sqlite;

namespace Hhs.Cluster.Journal;

/// <summary>The person that all nodes of the store share, and the erasure of a recovery phrase that was stored whole.</summary>
internal sealed partial class AkkaPersistenceJournal : IKeepsPhrase
{
    /// <inheritdoc/>
    public IKeyFile? RecoveryKey { get; set; }

    /// <inheritdoc/>
    public bool TryReplaceSetting(string name, byte[]? before, byte[] value)
    {
        SharedTable.Change[] changes = [new(SettingPrefix + name, value)];
        bool isStored = false;
        _table.Refresh();
        Commit(() =>
        {
            // Prepared before the comparison: a change that comes in between has taken the event's number.
            var table = _table.Prepare(changes);
            byte[]? now = _table.Find(SettingPrefix + name);
            bool isAsBefore = before is null
                ? now is null
                : now is not null && now.AsSpan().SequenceEqual(before);
            return new(isAsBefore ? [table] : [], [], () =>
            {
                isStored = true;
                _table.Stored(table, changes);
            });
        });
        return isStored;
    }

    /// <inheritdoc/>
    /// <remarks>PostgreSQL keeps dead rows. Rewriting Akka's table would stop all who use it, so that is left to the operator.</remarks>
    public void EraseOldValues()
    {
        Addition? whole = null;
        _table.Refresh();
        Commit(() => new([whole = _table.PrepareWhole()], [], _table.Refresh));
        _streams.Delete(whole!.Stream, whole.Sequence - 1);
        if (!_settings.IsShared) RewriteSqlite();
    }

    private void RewriteSqlite()
    {
        try
        {
            using var connection = new SqliteConnection(_settings.Config.GetString(_settings.Plugin + ".connection-string"));
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "VACUUM; PRAGMA wal_checkpoint(TRUNCATE)";
            if (command.ExecuteScalar() is not 0L)
                throw JournalFaults.Of(JournalFault.Locked, _system.Store, "its log cannot be emptied while somebody reads it");
        }
        catch (Exception failure) when (failure is SqliteException or ArgumentException)   // the latter for a connection string of another driver
        {
            throw _streams.From(failure);
        }
    }
}
