using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>A value for one property, and the written column that it comes from.</summary>
internal sealed record Assignment(RowColumn Column, ColumnPath Path, object? Value);

/// <summary>Turns the values of written columns into those of properties. Only here does a reference become the parts of its foreign key.</summary>
/// <remarks>
/// A composite reference changes only the parts that devices may set, and those that are still unset in a new row.
/// The other parts, such as a tenant's id, must already have the parent's values. Two references that share a part must agree.
/// </remarks>
internal sealed class Assignments(RowTable table, EntityEntry row, bool isNew)
{
    /// <summary>Returns the assignments in the order of the columns, or throws <see cref="WriteRefusedException"/>.</summary>
    public List<Assignment> Of(IReadOnlyDictionary<RowColumn, object?> values)
    {
        List<Assignment> all = [];
        var columns = table.Columns.Prepend(table.SettableId).OfType<RowColumn>().Where(values.ContainsKey);
        foreach (var next in columns.SelectMany(column => PartsOf(column, values[column])))
        {
            if (all.Find(other => other.Path.Property == next.Path.Property) is not { } earlier) all.Add(next);
            else if (!HasValue(earlier, next.Value)) throw Refuse.Mismatch(next.Column);
        }
        all.RemoveAll(part => IsOtherPart(part) && HasValue(part, part.Path.ValueIn(row)));
        return all.Find(part => IsOtherPart(part) && !MayChange(part.Path)) is { } refused ? throw Refuse.Mismatch(refused.Column) : all;
    }

    /// <summary>Returns the references that were not written, but share an assigned part, each with the column that has changed it.</summary>
    public IEnumerable<(RowReference Reference, RowColumn Cause)> FindRedirected(List<Assignment> assignments, IReadOnlyCollection<RowColumn> written)
    {
        foreach (var reference in table.SettableReferences.Where(reference => !written.Any(column => Carries(column, reference))))
        {
            var cause = assignments.Find(assignment => reference.ForeignKey.Properties.Contains(assignment.Path.Property))?.Column;
            if (cause is null || reference.IdIn(row) is null) continue;
            // The user has seen the former parent in that column, and may not even be allowed to change it.
            if (!isNew && table.Columns.Any(column => Carries(column, reference))) throw Refuse.Mismatch(cause);
            yield return (reference, cause);
        }
    }

    public static object? DefaultOf(ColumnPath path) => path.Property.ClrType.IsValueType ? Activator.CreateInstance(path.Property.ClrType) : null;

    private static bool Carries(RowColumn column, RowReference reference) =>
        column.Reference?.ForeignKey.Properties.SequenceEqual(reference.ForeignKey.Properties) == true && column.Target == reference.Target;

    private IEnumerable<Assignment> PartsOf(RowColumn column, object? value)
    {
        if (column.Reference is not { IsComposite: true } reference) return [new(column, column.Path, value)];
        if (value is string id) return reference.Parts.Zip(reference.Target.Ids.Split(id)!, (part, each) => new Assignment(column, part, each));
        var cleared = reference.Parts.Where(part => part.Property == column.Property || (MaySet(part) && IsOptionalAndUnshared(part)));
        return cleared.Select(part => new Assignment(column, part, null));
    }

    private static bool IsOptionalAndUnshared(ColumnPath part) => part.Property.IsNullable && part.Property.GetContainingForeignKeys().Count() == 1;

    private static bool IsOtherPart(Assignment assignment) => assignment.Path.Property != assignment.Column.Property;

    private static bool HasValue(Assignment assignment, object? value) => assignment.Path.Property.GetKeyValueComparer().Equals(assignment.Value, value);

    private bool MaySet(ColumnPath part) => table.Definition.Editable.Contains(part.Name) || (isNew && table.Definition.Addable.Contains(part.Name));

    private bool MayChange(ColumnPath part) => MaySet(part) || (isNew && IsUnset(part, part.ValueIn(row)));

    private static bool IsUnset(ColumnPath part, object? value) => value is null or "" || value.Equals(DefaultOf(part));
}
