using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>The values of a save that has failed, by their names in the database. It lacks the entities that the app's <c>SaveChanges</c> has added.</summary>
internal sealed class FailedSave(IEnumerable<PropertyEntry> properties)
{
    private readonly List<Written> _written =
    [
        .. from property in properties
           from mapping in property.Metadata.GetTableColumnMappings()
           let isSent = !property.IsTemporary && !Equals(property.CurrentValue, property.Metadata.Sentinel)
           select new Written(mapping.Column.Table.Name, mapping.Column.Name, property.EntityEntry.State, isSent, property.CurrentValue),
    ];

    public IEnumerable<(string Column, object? Value)> Values => _written.Select(written => (written.Column, written.Value));

    public bool AddsTo(string table) => _written.Exists(written => written.State == EntityState.Added && ErrorNames.AreSame(written.Table, table));

    /// <summary>Returns false if the save leaves it to the database to generate a column's value.</summary>
    public bool Determines(string table, string column) => _written.Exists(written => ErrorNames.AreSame(written.Table, table)
        && (written.State == EntityState.Modified || (written.IsSent && ErrorNames.AreSame(written.Column, column))));

    private sealed record Written(string Table, string Column, EntityState State, bool IsSent, object? Value);

    public static readonly FailedSave None = new([]);
}
