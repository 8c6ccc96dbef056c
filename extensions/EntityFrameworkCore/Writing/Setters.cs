using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Sets values on an entity as the app's code would: with the function of <c>CanEdit</c>, or else with the public setter.</summary>
internal static class Setters
{
    /// <summary>Sets all values, or throws <see cref="WriteRefusedException"/>.</summary>
    /// <remarks>A setter can check its value against another column, such as an end against a start. So it is repeated if others have succeeded.</remarks>
    public static void Run(RowTable table, EntityEntry row, IReadOnlyDictionary<RowColumn, object?> values)
    {
        List<RowColumn> pending = [.. table.Columns.Prepend(table.SettableId).OfType<RowColumn>().Where(values.ContainsKey)];
        while (pending.Count > 0)
        {
            List<(RowColumn Column, WriteRefusedException Error)> refused = [];
            foreach (var column in pending)
            {
                if (TrySet(table, row, column, values[column]) is { } error) refused.Add((column, error));
            }
            if (refused.Count == pending.Count) throw refused[0].Error;
            pending = refused.ConvertAll(refusal => refusal.Column);
        }
    }

    // Returns the refusal, or null.
    private static WriteRefusedException? TrySet(RowTable table, EntityEntry row, RowColumn column, object? value)
    {
        try
        {
            if (table.Definition.Setters.TryGetValue(column.Name, out var set)) set(row.Entity, value);
            else if (PublicSetterOf(column) is { } setter) setter.Invoke(row.Entity, BindingFlags.DoNotWrapExceptions, null, [value], null);
            else row.Property(column.Property).CurrentValue = value;
            return null;
        }
        catch (ValidationException invalid)
        {
            return Refuse.ByRule(invalid.Message, column);
        }
        // The app can validate its value with any exception.
        catch (Exception error) when (IsAboutValue(error))
        {
            return Refuse.Invalid(column);
        }
    }

    private static MethodInfo? PublicSetterOf(RowColumn column) => column.Property.PropertyInfo?.GetSetMethod();

    // With lazy loading, a setter can run a query.
    private static bool IsAboutValue(Exception error) =>
        error is not (DbException or TimeoutException or OperationCanceledException or OutOfMemoryException)
        && (error.InnerException is null || IsAboutValue(error.InnerException));
}
