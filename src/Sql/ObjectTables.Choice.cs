using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>The tables that there are: added, dropped, and what refers to what.</summary>
public sealed partial class ObjectTables
{
    /// <summary>Adds a table that shows an object, or of a space one for each member.</summary>
    /// <returns>What is noted of them.</returns>
    /// <exception cref="HhsException">There is no such object, or the file has another table of that name.</exception>
    internal async Task<IReadOnlyList<TableNote>> AddAsync(TableChoice choice, ContentHash? found, bool isWritten, CancellationToken cancel)
    {
        if (found is not { } id)
        {
            var (_, space, member) = await MemberRows.FindAsync(_node, SqlText.NameOf(choice.Name), cancel).ConfigureAwait(false)
                ?? throw new HhsException(new(RejectCode.InvalidOperation, $"no object here has the name '{choice.Name}'"));
            return [await AddAsync(choice, space, member, isWritten, cancel).ConfigureAwait(false)];
        }
        var source = await _node.OpenAsync(id, cancel).ConfigureAwait(false);
        if (source.TypeId == SpaceType.Id)
        {
            var members = await new SpaceHandle(source, null).MembersAsync(cancel).ConfigureAwait(false);
            if (members.Count == 0) throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' has no members yet, and so no tables"));
            var added = new List<TableNote>();
            foreach (var member in members)
                added.Add(await AddAsync(choice.For(MemberRows.TableOf(choice.Name, member.Name)), id, member, isWritten, cancel).ConfigureAwait(false));
            return added;
        }
        if (isWritten && (await source.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' is private: its table can only be read"));
        var own = (await ObjectRows.OfAsync(source, cancel).ConfigureAwait(false))?.Columns ?? [];
        return [await AddAsync(choice, new(_database.NameOf(choice.Name), id) { IsWritten = isWritten }, own, cancel).ConfigureAwait(false)];
    }

    private async Task<TableNote> AddAsync(TableChoice choice, ContentHash space, SpaceMember member, bool isWritten, CancellationToken cancel)
    {
        string first = _database.NameOf(choice.Name), name = first;
        // Members can have the same name.
        for (int i = 2; Notes.Any(note => note.Name == name && note.Object == space && note.Part != member.Id); i++) name = $"{first}_{i}";
        string[] own = member is ListMember ? ["key", "place"] : member is LogMember ? ["key", "author"] : ["key"];
        return await AddAsync(choice, new(name, space) { Part = member.Id, IsWritten = isWritten }, own, cancel).ConfigureAwait(false);
    }

    private async Task<TableNote> AddAsync(TableChoice choice, TableNote table, IEnumerable<string> own, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        var columns = new TableColumns(_database.NameOf, []);
        if (choice.Columns.Count > 0) columns.Open(own);
        columns.Begin(choice.Columns);
        var references = choice.References.Where(each => each.Table is null || _database.NameOf(each.Table) == table.Name);
        table = table with { Columns = columns.All, Refers = references.ToDictionary(each => each.Column, each => _database.NameOf(each.Target)) };
        if (_database.TryAdd(table))
        {
            if (choice.Columns.Count == 0) return table;
            await _database.WriteAsync(() =>
            {
                var known = Notes.Single(note => note.Name == table.Name);
                if (AddColumns(known, choice) is { } more) (known with { Columns = more, Version = null }).Write(_database.Connection);
                return Task.CompletedTask;
            }).ConfigureAwait(false);
            return table;
        }
        string why = Notes.Any(note => note.Name == table.Name) ? $"the table '{table.Name}' shows another object: 'hhs tables drop {table.Name}' takes it away"
            : $"there is another table '{table.Name}': give the object another name";
        throw new HhsException(new(RejectCode.InvalidOperation, why));
    }

    /// <summary>Why something that was said to refer to another table does not; null if all does.</summary>
    internal string? WhyNoReference(IEnumerable<(string Table, string Column, string Target)> said)
    {
        var notes = Notes.ToDictionary(note => note.Name, StringComparer.OrdinalIgnoreCase);
        return (from each in said
            let target = _database.NameOf(each.Target)
            let note = notes.GetValueOrDefault(_database.NameOf(each.Table))
            select note is null ? $"there is no table '{each.Table}' here"
                : !notes.ContainsKey(target) ? $"{each.Table}.{each.Column} refers to '{each.Target}', which is no table here yet: add it, too"
                : note.References.Any(reference => reference.Target == target) ? null
                : $"'{each.Table}' has no column '{each.Column}' yet: 'hhs tables rebuild' takes in new ones").FirstOrDefault(why => why is not null);
    }

    /// <summary>Adds a table that the file had, where it has lost it.</summary>
    internal void Restore(TableNote table) => _database.TryAdd(table);

    /// <summary>Takes a table away; the object stays as it is. False if there is none.</summary>
    internal async Task<bool> DropAsync(string table, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        if (Notes.All(note => note.Name != table)) return false;
        await _database.WriteAsync(() => Task.Run(() => _database.Drop(table), cancel)).ConfigureAwait(false);
        return true;
    }
}
