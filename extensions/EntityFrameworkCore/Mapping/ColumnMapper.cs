using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Checks the declared columns of one table against the model.</summary>
internal sealed class ColumnMapper(RowsDefinition rows, RowTable table, IReadOnlyList<RowTable> tables)
{
    private readonly TableDefinition _declared = table.Definition;
    private readonly ReferenceMapper _references = new(table, tables);
    private readonly Dictionary<string, ColumnPath> _paths = ColumnPath.AllOf(table.EntityType).ToDictionary(path => path.Name);

    private IEnumerable<string> Settable => _declared.Editable.Union(_declared.Addable);

    /// <summary>Returns the column for <see cref="RowTable.SettableId"/>, or null.</summary>
    public RowColumn? MapSettableId()
    {
        if (FindId() is not { } id || !Settable.Contains(id.Path)) return null;
        var column = MapColumn(id);
        if (_declared.PlainValues.Contains(id) && _references.ReferencesOf(column.Path, out _).Count > 0) throw RefusePlain(id.Path);
        return column.Target is null ? column : throw Refuse($"devices cannot set {id.Path}, because it is both the key and a reference. "
            + $"List it under another name, as in '{column.Target.Name}Id = row.{id.Path}'.");
    }

    public List<RowColumn> Map()
    {
        var id = FindId();
        if (Settable.FirstOrDefault(path => path != id?.Path && !IsSynced(path)) is { } unsynced)
            throw Refuse($"devices can set {unsynced}, but it is not synced. Add it to the columns of Table.");
        if (_declared.Merges.Keys.FirstOrDefault(name => !_declared.Editable.Contains(name)) is { } merged)
            throw Refuse($"{merged} has a merge function, but is not editable. Add it to CanEdit.");
        List<RowColumn> columns = [.. _declared.Columns.Where(column => column != id).Select(MapColumn)];
        if (columns.GroupBy(column => column.JsonName, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } twins)
            throw Refuse($"the names {string.Join(" and ", twins.Select(column => column.Name))} differ only in case. Sync only one of them.");
        foreach (var part in columns.Where(column => column.FollowsReference)) RequireSettableReference(part, columns);
        return columns;
    }

    /// <summary>Returns the value for <see cref="RowTable.SettableReferences"/>. Call it after <see cref="Map"/>.</summary>
    public List<RowReference> MapSettableReferences() =>
        [.. Settable.SelectMany(path => _references.ReferencesOf(_paths[path], out _)).DistinctBy(reference => reference.ForeignKey)];

    // Returns the key if its name on devices is Id. Each item has that anyway.
    private DeclaredColumn? FindId()
    {
        if (table.KeyProperties is not [var key]) return null;
        var listed = _declared.Columns.Where(column => column.Path == key.Name).DefaultIfEmpty(new(key.Name, key.Name));
        return listed.FirstOrDefault(column => IsNamedId(column.Name));
    }

    private bool IsSynced(string path) => _declared.Columns.Any(column => column.Path == path);

    private static bool IsNamedId(string name) => name.Equals(RowTable.IdName, StringComparison.OrdinalIgnoreCase);

    private RowColumn MapColumn(DeclaredColumn declared)
    {
        string name = declared.Path;
        var path = PathOf(declared);
        var references = _references.ReferencesOf(path, out string? problem);
        var own = references.Find(reference => ReferenceMapper.MainPartOf(reference.ForeignKey, part => IsSynced(path.Beside(part).Name)) == path.Property);
        bool isPlain = _declared.PlainValues.Contains(declared);
        if (isPlain) own = null;
        bool canEdit = _declared.Editable.Contains(name);
        var format = own is { IsComposite: true } ? ValueFormat.OfId(path, declared.Name) : ValueFormat.Of(path, declared.Name, canEdit)
            ?? throw Refuse($"{name} is a {path.Property.ClrType.Name}, which cannot be synced. Give it a value converter to a type such as string.");
        bool canSet = canEdit || _declared.Addable.Contains(name);
        // With a problem, the server could not check that the reference stays within the scope.
        if (canSet && (WhyReadOnly(path, canEdit, references.Count > 0) ?? problem) is { } why) throw Refuse($"devices cannot set {name}, because {why}.");
        var merge = _declared.Merges.GetValueOrDefault(name);
        if (merge is not null && references.Count > 0) throw Refuse($"{name} is a reference, so it cannot have a merge function.");
        if (own is null && references.Count > 0) return new(path, declared.Name, format, null, false, false, null) { FollowsReference = canSet || !isPlain };
        return new(path, declared.Name, format, own, canSet && table.CanAdd, canEdit, merge);
    }

    private ColumnPath PathOf(DeclaredColumn column)
    {
        var path = _paths.GetValueOrDefault(column.Path) ?? throw Refuse($"{column.Path} is not a mapped scalar property. "
            + "For an owned or complex type, list its members. For a related entity, sync the foreign key, and give that entity its own table.");
        if (IsNamedId(column.Name) && column != FindId())
            throw Refuse($"{column.Path} is not the key by itself, but each item has its key in 'id'. List it as in 'Number = row.{column.Path}'.");
        if (table.KeyPrefix.Length + ItemKeys.IdLengthMax + column.Name.Length > KeyAndNameLengthMax)
            throw Refuse($"the names of the table and of {column.Name} are too long together. Pass a shorter name to Table.");
        return path;
    }

    // A default value also counts as generated on addition, but such a column can be set.
    private string? WhyReadOnly(ColumnPath path, bool isEdited, bool isReference)
    {
        var property = path.Property;
        if (property.IsPrimaryKey() && (isEdited || path.Objects.Count > 0)) return table.Ids.IsComposite ? "it is part of the key" : "it is the key";
        if (property.IsConcurrencyToken) return "it is a concurrency token";
        if (property == table.EntityType.FindDiscriminatorProperty()) return "it is the discriminator";
        if (property.IsPrimaryKey() && !isReference && property.ValueGenerated != ValueGenerated.Never) return "it is the key, and its value is generated";
        if (path.Objects.Count > 0 && path.IsShadow) return "it is a shadow property of an owned or complex type";
        bool isGenerated = property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate);
        if (isGenerated || property.GetBeforeSaveBehavior() != PropertySaveBehavior.Save) return "its value is generated";
        return isEdited && property.GetAfterSaveBehavior() != PropertySaveBehavior.Save ? "EF Core saves no change of it, as for an alternate key" : null;
    }

    private void RequireSettableReference(RowColumn part, List<RowColumn> columns)
    {
        string name = part.Path.Name;
        var main = columns.FindAll(column => column.Reference?.Parts.Any(other => other.Name == name) == true);
        if (!Settable.Contains(name) || main.Exists(column => column.CanSetOnAdd || column.CanEdit)) return;
        if (main.Count == 0 && _declared.PlainValues.Any(column => column.Path == name)) throw RefusePlain(name);
        throw Refuse($"devices cannot set {name}, because it is part of a composite foreign key. "
            + $"Let them set {main.FirstOrDefault()?.Path.Name ?? "its last column"}, in which that reference travels.");
    }

    // Only a reference is checked against the scope.
    private InvalidOperationException RefusePlain(string path) => Refuse($"devices cannot set {path}, because they get only its plain value. "
        + $"List it again under another name, as in 'Parent = row.{path}', and they can set that reference.");

    private InvalidOperationException Refuse(string cause) => TableMapper.Error(rows, _declared, cause);

    // Source: docs/reference/limits.md#items-and-values.
    private const int KeyAndNameLengthMax = 127;
}
