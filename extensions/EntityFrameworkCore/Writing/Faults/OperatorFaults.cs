using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A fault of the database, for which a write waits.</summary>
/// <param name="Advice">The cause and its repair, for the log.</param>
/// <param name="IsCertain">False if the write's values can have caused the error too. It is then refused if it keeps failing while others are saved.</param>
internal sealed record OperatorFault(string Advice, bool IsCertain = true);

/// <summary>Finds the faults of a database that have the same error codes as a device's bad values.</summary>
/// <remarks>
/// It runs after the rollback, and compares the error with the model, the database's catalog and the values of the write.
/// A wrong finding holds back only the device of that write. Source: docs/rows/refusals.md#waiting-writes.
/// </remarks>
/// <param name="batch">The write.</param>
/// <param name="save">The save that has failed, or <see cref="FailedSave.None"/> if the error has come from elsewhere.</param>
/// <param name="db">A context without a transaction.</param>
internal sealed class OperatorFaults(WriteBatch batch, FailedSave save, DbContext db)
{
    private readonly Catalog _catalog = new(db, batch.First.Cancel);
    private readonly DeviceValues _device = new(batch);

    /// <summary>Returns true if the meaning of an error's code leaves open whose fault it is.</summary>
    public static bool MayCause(WriteFailure failure) =>
        failure == ErrorCodes.Duplicate || failure == ErrorCodes.Required || failure == ErrorCodes.Invalid || failure == ErrorCodes.NoPartition;

    /// <summary>Returns null if the error's code is to decide.</summary>
    public async Task<OperatorFault?> FindAsync(Exception error, WriteStage stage)
    {
        var failure = DatabaseErrors.Classify(error, stage);
        if (failure == ErrorCodes.Invalid) return await FindOutgrownCounterAsync(error).ConfigureAwait(false);
        if (DatabaseErrors.DatabaseErrorIn(error) is not { } database) return null;
        var names = ErrorNames.Of(database);
        if (failure == ErrorCodes.NoPartition) return await FindMissingPartitionAsync(names).ConfigureAwait(false);
        if (await _catalog.TableOfAsync(names).ConfigureAwait(false) is not { } table) return null;
        if (failure == ErrorCodes.Duplicate) return await FindCounterBehindAsync(table, names, stage).ConfigureAwait(false);
        return names.Columns is [var column] ? FindUnmappedColumn(table, column) : null;
    }

    private async Task<OperatorFault?> FindCounterBehindAsync(string table, ErrorNames names, WriteStage stage)
    {
        // An edit can give a row the other values of an index, but its number was generated long ago.
        if (!save.AddsTo(table) && _device.Edits(table)) return null;
        var columns = _catalog.IsPostgres
            ? await _catalog.IndexColumnsAsync(names).ConfigureAwait(false)
            : [.. ColumnsOf(table).Where(names.Include).Select(column => (column.Name, false))];
        foreach (var (name, hasSequence) in columns)
        {
            var mapped = FindColumn(table, name);
            bool isCounter = hasSequence || (mapped is not null && Counters.IsCounter(mapped));
            if (!isCounter || save.Determines(table, name) || (mapped is not null && MayBeSent(mapped, stage))) continue;
            return new($"The number that was generated for {table}.{name} is taken. Raise its sequence above the highest value in the table.");
        }
        return null;
    }

    // The saves before a commit have succeeded, so their values are not noted. ChosenValues finds a counter that is behind by repeating the write.
    private static bool MayBeSent(IColumn column, WriteStage stage) =>
        stage == WriteStage.Committing || column.PropertyMappings.All(mapping => mapping.Property.ValueGenerated == ValueGenerated.Never);

    private OperatorFault? FindUnmappedColumn(string table, string column)
    {
        if (FindColumn(table, column) is not null) return null;
        string advice = $"{table}.{column} is required, but the model lacks it. Give it a default in the database, or update this server.";
        if (ColumnsOf(table).Any()) return new(advice);
        // Only a trigger or the app's own SQL writes to that table, and it may have copied a null of the device.
        var nulls = _device.NullColumns().ToList();
        return nulls.Exists(name => ErrorNames.AreSame(name, column)) ? null : new(advice, IsCertain: nulls.Count == 0);
    }

    private async Task<OperatorFault?> FindMissingPartitionAsync(ErrorNames names)
    {
        string key = await _catalog.PartitionKeyAsync(names).ConfigureAwait(false);
        if (key.Length == 0) return null;
        // The app's code can derive its own times from the device's values.
        var times = save.Values.Where(saved => TimeOf(saved.Value) is not null).Select(saved => (saved.Column, Value: saved.Value!));
        bool isUsual = _device.Written().Concat(times).Where(written => HasWord(key, written.Column)).All(written => IsCurrent(written.Value));
        return isUsual ? new($"A partition for the row is missing. Add it to the table {names.Table ?? "that the error is about"}.") : null;
    }

    private bool IsCurrent(object value) => (TimeOf(value) - batch.First.Family.UtcNow)?.Duration() <= CurrentWithin;

    private static DateTime? TimeOf(object? value) => value switch
    {
        DateTime time => time,
        DateTimeOffset time => time.UtcDateTime,
        DateOnly day => day.ToDateTime(TimeOnly.MinValue),
        _ => null,
    };

    private static bool HasWord(string sql, string name) => Regex.IsMatch(sql, $@"(?<!\w){Regex.Escape(name)}(?!\w)", RegexOptions.IgnoreCase);

    private async Task<OperatorFault?> FindOutgrownCounterAsync(Exception error)
    {
        var finding = _catalog.IsPostgres ? FindOutgrownSequenceAsync(error) : FindFullColumnAsync(error);
        if (await finding.ConfigureAwait(false) is not { } column) return null;
        return new($"The numbers for {column} have outgrown its type. Widen the column and its property, or restart its sequence at a free range.");
    }

    private async Task<string?> FindOutgrownSequenceAsync(Exception error)
    {
        if (!DatabaseErrors.IsIntegerTooLarge(error)) return null;
        var synced = batch.First.Family.Tables.SelectMany(table => table.EntityType.GetTableMappings()).Select(mapping => mapping.Table.Name).ToHashSet();
        foreach (var (table, column, last, columnMax) in await _catalog.SequencesAsync().ConfigureAwait(false))
        {
            // A trigger or the app's SaveChanges can add a row to any other table.
            bool mayHaveNewRow = save.AddsTo(table) || !synced.Contains(table);
            decimal? propertyMax = FindColumn(table, column) is { } mapped ? Counters.MaxOf(mapped) : null;
            if (mayHaveNewRow && (last > columnMax || last > propertyMax)) return $"{table}.{column}";
        }
        return null;
    }

    private async Task<string?> FindFullColumnAsync(Exception error)
    {
        var added = ((error as DbUpdateException)?.Entries ?? []).Where(entry => entry.State == EntityState.Added)
            .SelectMany(entry => entry.Metadata.GetTableMappings()).Select(mapping => mapping.Table.Name).ToHashSet();
        var tables = db.Model.GetRelationalModel().Tables.Where(table => added.Contains(table.Name) || save.AddsTo(table.Name));
        foreach (var column in tables.SelectMany(table => table.Columns).Where(Counters.IsCounter))
        {
            if (Counters.MaxOf(column) is not { } max || save.Determines(column.Table.Name, column.Name)) continue;
            if (await _catalog.HighestAsync(column).ConfigureAwait(false) >= max) return $"{column.Table.Name}.{column.Name}";
        }
        return null;
    }

    private IEnumerable<IColumn> ColumnsOf(string table) =>
        db.Model.GetRelationalModel().Tables.Where(mapped => ErrorNames.AreSame(mapped.Name, table)).SelectMany(mapped => mapped.Columns);

    private IColumn? FindColumn(string table, string name) => ColumnsOf(table).FirstOrDefault(column => ErrorNames.AreSame(column.Name, name));

    /// <summary>A time that is this near needs a partition. A more distant one may be the user's mistake.</summary>
    public static readonly TimeSpan CurrentWithin = TimeSpan.FromDays(62);
}
