using System.ComponentModel.DataAnnotations;

namespace Hhs.EntityFrameworkCore;

/// <summary>Calls the app's <c>create</c> for a new row.</summary>
internal static class RowFactory
{
    /// <summary>Returns the new entity, or throws <see cref="WriteRefusedException"/> if the app's code does not accept the device's values.</summary>
    public static async Task<object> CreateAsync(DeviceWrite write, RowTable table, DbSession session, ColumnWriter columns)
    {
        var values = table.Definition.CreateReadsValues ? await columns.ReadNewValuesAsync().ConfigureAwait(false) : [];
        bool hasReadValue = false;
        try
        {
            object scope = write.Family.Definition.ScopeFormat.Parse(write.Scope)!;
            return await table.Definition.Create!(new(session, scope, write.User, ValueOf, write.Cancel)).ConfigureAwait(false);
        }
        catch (ValidationException invalid) when (table.Definition.CreateReadsValues)
        {
            throw Refuse.ByRule(invalid.Message);
        }
        // A constructor can validate its values with any exception. But these two more likely come from a faulty query, which must not reject a write.
        catch (Exception error) when (hasReadValue && error is not (InvalidOperationException or NullReferenceException) && IsAboutValue(error))
        {
            throw Refuse.InvalidRow(table);
        }

        object? ValueOf(string path)
        {
            if (!table.SettableColumns.SelectMany(column => column.Parts).Any(part => part.Name == path))
                throw new InvalidOperationException($"devices cannot set {table.Name}.{path}: list it in CanAdd or CanEdit");
            hasReadValue = true;
            return values.GetValueOrDefault(path);
        }
    }

    private static bool IsAboutValue(Exception error) =>
        Setters.IsAboutValue(error) && DatabaseErrors.Classify(error, WriteStage.Writing).Kind == FailureKind.Unknown;
}
