using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Saves the app's entities through the app's own <c>SaveChanges</c>.</summary>
internal sealed class RowSaver(DbContext db, Departures departures, ChosenValues chosen, CancellationToken cancel)
{
    private readonly bool _isSync = IsSyncByContext.GetOrAdd(db.GetType(), OverridesOnlySyncSave);

    public async Task SaveAsync()
    {
        // The app's rules may have loaded and changed further rows.
        foreach (var changed in db.ChangeTracker.Entries().Where(MayBeWritten).ToList())
            OlderDocuments.Complete(changed);
        await departures.WatchAsync().ConfigureAwait(false);
        var written = ChosenValues.PropertiesIn(db);
        try
        {
            if (_isSync) db.SaveChanges();
            else await db.SaveChangesAsync(cancel).ConfigureAwait(false);
        }
        // The app's own SaveChanges can refuse a row with any exception, which the app's Explain then gets as the inner one.
        catch (Exception error) when (error is not (DbUpdateException or OperationCanceledException))
        {
            throw new SaveFailedException(error);
        }
        finally
        {
            chosen.Note(written);
        }
    }

    // EF Core writes an unchanged object of a JSON document too, if another part of that document has changed.
    private static bool MayBeWritten(EntityEntry entry) =>
        entry.State is EntityState.Added or EntityState.Modified || (entry.State == EntityState.Unchanged && entry.Metadata.IsMappedToJson());

    // An older app may have its auditing or its soft deletes only in SaveChanges, which SaveChangesAsync would bypass.
    private static bool OverridesOnlySyncSave(Type context)
    {
        var overridden = context.GetMethods().Where(method => method.DeclaringType != typeof(DbContext)).Select(method => method.Name).ToHashSet();
        return overridden.Contains(nameof(DbContext.SaveChanges)) && !overridden.Contains(nameof(DbContext.SaveChangesAsync));
    }

    private static readonly ConcurrentDictionary<Type, bool> IsSyncByContext = new();
}
