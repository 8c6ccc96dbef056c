using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tells a duplicate that the server has chosen, such as the next order number, from one that the device has chosen.</summary>
/// <remarks>
/// The model need not know the constraint, so the attempts are compared instead. A device's values are the same in each.
/// If the server has chosen another value than in the last attempt, and a row has the former one, a concurrent write had taken it.
/// </remarks>
internal sealed class ChosenValues
{
    private List<Chosen> _current = [];
    private List<Chosen>? _previous;

    /// <summary>The attempt's last save, if that has failed.</summary>
    public FailedSave FailedSave { get; private set; } = FailedSave.None;

    /// <summary>True if the model shows that the value which was last found taken must be unique. If that keeps happening, a counter is behind.</summary>
    public bool IsTakenValueUnique { get; private set; }

    /// <summary>Returns the properties that the next save writes.</summary>
    public static List<PropertyEntry> PropertiesIn(DbContext db) =>
    [
        .. from entry in db.ChangeTracker.Entries()
           where entry.State is EntityState.Added or EntityState.Modified && !entry.Metadata.IsOwned()
           from property in entry.Properties
           where (entry.State == EntityState.Added || property.IsModified) && !property.Metadata.IsForeignKey()
           select property,
    ];

    public void BeginAttempt() => (_current, FailedSave) = ([], FailedSave.None);

    /// <summary>Notes the values of a save, also of a failed one.</summary>
    public void Note(List<PropertyEntry> properties)
    {
        _current.AddRange(properties.Where(MayBeTaken).Select(Chosen.Of));
        bool hasFailed = properties is [{ EntityEntry.State: EntityState.Added or EntityState.Modified }, ..];
        FailedSave = hasFailed ? new(properties) : FailedSave.None;
    }

    /// <summary>Returns true if an attempt that has met a duplicate should be repeated. Call it after the rollback.</summary>
    public async Task<bool> ShouldRepeatAsync(DbContext db, CancellationToken cancel)
    {
        var previous = _previous;
        _previous = _current;
        if (previous is null) return _current.Count > 0;
        // The first value is the lowest of a series, and the last one is that of the failed save.
        foreach (var values in previous.Except(_current).OrderByDescending(chosen => chosen.IsUnique).GroupBy(chosen => (chosen.Type, chosen.Property)))
        {
            foreach (var chosen in new[] { values.First(), values.Last() }.Distinct())
            {
                if (!await IsTakenAsync(db, chosen, cancel).ConfigureAwait(false)) continue;
                IsTakenValueUnique = chosen.IsUnique;
                return true;
            }
        }
        return false;
    }

    private static bool MayBeTaken(PropertyEntry property) => !property.IsTemporary && property.CurrentValue switch
    {
        null or Guid => false,
        string or decimal or long or int or short or sbyte or ulong or uint or ushort or byte => true,
        _ => property.Metadata.IsKey() || property.Metadata.IsUniqueIndex(),
    };

    private static async Task<bool> IsTakenAsync(DbContext db, Chosen chosen, CancellationToken cancel)
    {
        try
        {
            var rows = EntitySet.Of(db, db.Model.FindEntityType(chosen.Type)!);
            return await rows.HasValueAsync(chosen.Property, chosen.Value, cancel).ConfigureAwait(false);
        }
        // A column that cannot be compared, such as one of PostgreSQL's type json, cannot be unique either.
        catch (DbException error) when (DatabaseErrors.Classify(error, WriteStage.Writing).Kind != FailureKind.Temporary)
        {
            return false;
        }
    }

    private sealed record Chosen(string Type, string Property, object Value, bool IsUnique)
    {
        public static Chosen Of(PropertyEntry entry) =>
            new(entry.EntityEntry.Metadata.Name, entry.Metadata.Name, entry.CurrentValue!, entry.Metadata.IsKey() || entry.Metadata.IsUniqueIndex());
    }
}
