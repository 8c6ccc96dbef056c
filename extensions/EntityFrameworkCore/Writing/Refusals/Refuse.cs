namespace Hhs.EntityFrameworkCore;

/// <summary>The package's refusals, each with its text and its code. Source: docs/rows/refusals.md#refused-writes.</summary>
internal static class Refuse
{
    public static WriteRefusedException UnknownTable(RowFamily family, string key)
    {
        var names = family.Tables.Select(table => table.Name).Order(StringComparer.Ordinal);
        return new($"There is no table '{Reject.Excerpt(key.Split(':')[0])}'. The tables are {string.Join(", ", names)}.", RefusalCodes.UnknownTable);
    }

    public static WriteRefusedException Adding(RowTable table) => new($"You cannot add a {table.Name}.", RefusalCodes.NotAllowed);

    public static WriteRefusedException Deleting(RowTable table) => new($"You cannot delete a {table.Name}.", RefusalCodes.NotAllowed);

    /// <summary>Refuses a value of a new row. The column is null if the table has none of that name.</summary>
    public static WriteRefusedException Setting(RowColumn? column, string jsonName) =>
        new($"You cannot set {column?.Name ?? jsonName}.", CodeForReadOnly(column, jsonName), jsonName);

    /// <summary>Refuses a value of an edit. The column is null if the table has none of that name.</summary>
    public static WriteRefusedException Changing(RowColumn? column, string jsonName) =>
        new($"You cannot change {column?.Name ?? jsonName}.", CodeForReadOnly(column, jsonName), jsonName);

    public static WriteRefusedException UsedKey(RowTable table) =>
        new($"A new {table.Name} needs a new key. If you have deleted it, add it again as a new row.", RefusalCodes.Gone);

    public static WriteRefusedException UsedWriteId() => new("Another write has already used this write's id.", RefusalCodes.NotAllowed);

    public static WriteRefusedException InvalidRow(RowTable table) => new($"This {table.Name} has an invalid value.", RefusalCodes.Invalid);

    public static WriteRefusedException Gone(RowTable table) => new($"This {table.Name} was deleted, or is no longer yours.", RefusalCodes.Gone);

    public static WriteRefusedException OutOfScope(RowTable table) => new($"This {table.Name} would not be yours.", RefusalCodes.OutOfScope);

    public static WriteRefusedException InUse() => new(DatabaseErrors.InUse, RefusalCodes.ForeignKey);

    /// <summary>Refuses with a text from the app's own code.</summary>
    public static WriteRefusedException ByRule(string reason, RowColumn? column = null) => new(reason, RefusalCodes.Rule, column?.JsonName);

    public static WriteRefusedException Conflict(RowColumn column) => new($"{column.Name} was changed meanwhile.", RefusalCodes.Conflict, column.JsonName);

    public static WriteRefusedException Required(RowColumn column) => new($"{column.Name} is required.", RefusalCodes.Required, column.JsonName);

    public static WriteRefusedException Invalid(RowColumn column) => new($"{column.Name} has an invalid value.", RefusalCodes.Invalid, column.JsonName);

    /// <summary>Refuses a value with the reason from <see cref="ValueFormat.WhyInvalid"/>.</summary>
    public static WriteRefusedException Value(RowColumn column, object? value, string reason) =>
        value is null ? Required(column) : new(reason, column.Format.IsTooLong(value) ? RefusalCodes.TooLong : RefusalCodes.Invalid, column.JsonName);

    public static WriteRefusedException UnreadableRow() => new(ErrorCodes.Invalid.Reason!, RefusalCodes.Invalid);

    public static WriteRefusedException CannotLoad(RowTable table) => new($"The server cannot read the {table.Name}.", RefusalCodes.Failed);

    public static WriteRefusedException KeptValue(RowColumn column) =>
        new($"{column.Name} cannot be changed to this value.", RefusalCodes.Invalid, column.JsonName);

    public static WriteRefusedException ForeignFile(RowColumn column) =>
        new($"{column.Name} refers to a file that was attached elsewhere. Attach the file again.", RefusalCodes.Invalid, column.JsonName);

    public static WriteRefusedException NoKey(RowColumn column) =>
        new($"{column.Name} must be the key of a {column.Target!.Name}.", RefusalCodes.Invalid, column.JsonName);

    public static WriteRefusedException Mismatch(RowColumn column) =>
        new($"{column.Name} does not fit the row's other columns.", RefusalCodes.Invalid, column.JsonName);

    public static WriteRefusedException ReferenceNotSaved(RowColumn column, RowTable target) =>
        new($"Its {target.Name} was not saved.", RefusalCodes.ReferenceNotSaved, column.JsonName);

    public static WriteRefusedException ReferenceGone(RowColumn column, RowTable target) =>
        new($"Its {target.Name} was deleted, or is no longer yours.", RefusalCodes.ReferenceGone, column.JsonName);

    // A column that is not synced counts as unknown, so that a user cannot probe which columns exist.
    private static string CodeForReadOnly(RowColumn? column, string jsonName) =>
        column is null && jsonName != RowTable.IdName ? RefusalCodes.UnknownColumn : RefusalCodes.NotAllowed;
}
