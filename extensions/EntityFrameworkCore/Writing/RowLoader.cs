using System.Data.SqlTypes;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Loads the row of an edit or a deletion through the scope's query, with tracking.</summary>
/// <remarks>
/// The write of a row that EF Core cannot load is refused, because the device's later writes would wait behind it.
/// But if no other row can be loaded either, the app or the schema is at fault, and the write waits.
/// </remarks>
internal sealed partial class RowLoader(DeviceWrite write, RowTable table, DbContext db)
{
    private readonly CancellationToken _cancel = write.Cancel;

    /// <summary>Returns null for the removal of a link that is gone already. Throws <see cref="WriteRefusedException"/> for any other missing row.</summary>
    /// <remarks>One reason covers a deleted row, another scope's row and a malformed key, so that a user cannot probe which rows exist.</remarks>
    public async Task<EntityEntry?> LoadAsync()
    {
        string? id = await write.Family.Keys.IdOfAsync(db, table, write.Scope, write.Change.Key, _cancel).ConfigureAwait(false);
        if (id is not null && await FindAsync(id).ConfigureAwait(false) is { } row) return row;
        return await new SameLinks(write, table, db).IsRemovedAlreadyAsync(id).ConfigureAwait(false) ? null : throw Refuse.Gone(table);
    }

    /// <summary>Returns null if the scope lacks the row.</summary>
    public async Task<EntityEntry?> FindAsync(string id)
    {
        try
        {
            return await table.Queries.FindAsync(db, write.Scope, id, _cancel).ConfigureAwait(false) is { } entity ? db.Entry(entity) : null;
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            await RequireLoadableAsync([EntityKey.Of(table.EntityType, table.Ids.Split(id)!)], error).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>After an error, refuses the write if one of these rows is synced, and has a value that cannot be read.</summary>
    public async Task RequireLoadableAsync(IEnumerable<EntityKey> rows, Exception error)
    {
        foreach (var row in rows.Distinct())
        {
            var synced = write.Family.Tables.FirstOrDefault(other => other.EntityType.GetRootType().Name == row.Type);
            if (synced is null || !await IsAtFaultAsync(synced.EntityType.GetRootType(), row, error).ConfigureAwait(false)) continue;
            LogUnreadable(write.Family.Log, error, synced.Name, synced.Ids.Join(row.Values), write.Change.UserId);
            throw Refuse.CannotLoad(synced);
        }
    }

    /// <summary>Returns false for the errors of a database or a connection. The app's converters can throw any other exception.</summary>
    public static bool IsAboutValue(Exception error) => !DatabaseErrors.IsTemporary(error) && Setters.IsAboutValue(error);

    /// <summary>Loads a row of any scope into the cleared context. Returns null if the row is gone, or has a value that cannot be read.</summary>
    public async Task<EntityEntry?> TryLoadAsync(EntitySet set, object?[] key) =>
        await CanLoadAsync(set, key).ConfigureAwait(false) ? await set.FindAsync(key, _cancel).ConfigureAwait(false) : null;

    private async Task<bool> IsAtFaultAsync(IEntityType type, EntityKey row, Exception error)
    {
        var set = EntitySet.Of(db, type);
        if (await CanLoadAsync(set, row.Values).ConfigureAwait(false)) return false;
        var others = await set.ReadKeysAsync(SamplesMax, _cancel).ConfigureAwait(false);
        others.RemoveAll(key => EntityKey.Of(type, key) == row);
        foreach (object?[] key in others)
        {
            // An outage may have ended between the two rows.
            if (await CanLoadAsync(set, key).ConfigureAwait(false)) return !await CanLoadAsync(set, row.Values).ConfigureAwait(false);
        }
        return others.Count == 0 && NamesValue(error.GetBaseException());
    }

    // The providers report a null in a required column with several types, and a column of the wrong type with the same ones.
    private static bool NamesValue(Exception error) => error is OverflowException or FormatException or ArgumentException or SqlNullValueException
        || error is JsonException
        || (error is InvalidCastException or InvalidOperationException && error.Message.Contains(" null", StringComparison.OrdinalIgnoreCase));

    private async Task<bool> CanLoadAsync(EntitySet set, object?[] key)
    {
        try
        {
            db.ChangeTracker.Clear();
            await set.FindAsync(key, _cancel).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            return false;
        }
    }

    [LoggerMessage(135, LogLevel.Error, "{Table} {Id} cannot be loaded, so a write of user '{User}' is refused. "
        + "Correct the row. HhsWrite has the write's values")]
    private static partial void LogUnreadable(ILogger log, Exception error, string table, string id, string? user);

    public const int SamplesMax = 50;
}
