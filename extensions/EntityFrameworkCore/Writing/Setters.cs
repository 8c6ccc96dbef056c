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
    public static void Run(RowTable table, EntityEntry row, List<Assignment> assignments)
    {
        var nested = new NestedObjects(table, row);
        var missing = nested.FindMissing(assignments);
        var pending = nested.RemoveEmptied(assignments);
        while (pending.Count > 0)
        {
            List<(Assignment Assignment, WriteRefusedException Error)> refused = [];
            foreach (var assignment in pending)
            {
                if (TrySet(table, row, assignment) is { } error) refused.Add((assignment, error));
            }
            if (refused.Count == pending.Count) throw refused[0].Error;
            pending = refused.ConvertAll(refusal => refusal.Assignment);
        }
        nested.RequireMembers(assignments, missing);
    }

    // Returns the refusal, or null.
    private static WriteRefusedException? TrySet(RowTable table, EntityEntry row, Assignment assignment)
    {
        var (column, path, value) = assignment;
        try
        {
            if (table.Definition.Setters.TryGetValue(path.Name, out var set)) set(row.Entity, value);
            else if (value is null && !path.Property.IsNullable) return Refuse.Required(column);
            else if (path.Objects.Count > 0) new NestedObjects(table, row).Change(path.Objects, owner => SetMember(owner, path, value));
            else if (PublicSetterOf(path) is not null) SetMember(row.Entity, path, value);
            else row.Property(path.Property.Name).CurrentValue = value;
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

    private static void SetMember(object owner, ColumnPath path, object? value)
    {
        if (PublicSetterOf(path) is { } setter) setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        else RowCopy.Set(owner, path.Property, value);
    }

    private static MethodInfo? PublicSetterOf(ColumnPath path) => path.IsShadow ? null : path.Property.PropertyInfo?.GetSetMethod();

    /// <summary>Returns false for the errors of a query, which even a setter can run, with lazy loading.</summary>
    public static bool IsAboutValue(Exception error) =>
        error is not (DbException or TimeoutException or OperationCanceledException or OutOfMemoryException)
        && (error.InnerException is null || IsAboutValue(error.InnerException));
}
