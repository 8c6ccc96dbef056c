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
    /// <summary>The database, as the commands that messages advise take it.</summary>
    internal string Argument { get; init; } = "FILE";

    /// <summary>Adds a table that shows an object, or of a space one for each member.</summary>
    /// <param name="choice">The object's name, and what else is said of its table.</param>
    /// <param name="found">The object; null where the name is that of a space's member.</param>
    /// <param name="isWritten">Whether the table takes edits; null to leave one that is there as it is.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>What is noted of them.</returns>
    /// <exception cref="HhsException">There is no such object, or the file has another table of that name.</exception>
    internal async Task<IReadOnlyList<TableNote>> AddAsync(TableChoice choice, ContentHash? found, bool? isWritten, CancellationToken cancel)
    {
        if (found is not { } id)
        {
            var (_, space, member) = await MemberRows.FindAsync(_node, SqlText.NameOf(choice.Name), cancel).ConfigureAwait(false)
                ?? throw new HhsException(new(RejectCode.InvalidOperation, $"no object here has the name '{choice.Name}'. {SqlNames.Advice}"));
            return [await AddAsync(choice, space, member, isWritten, cancel).ConfigureAwait(false)];
        }
        var source = await _node.OpenAsync(id, cancel).ConfigureAwait(false);
        if (source.TypeId == SpaceType.Id)
        {
            if (choice.TypedColumns is not null) throw EditPlanner.Refusal($"'{choice.Name}' is a space: name one of its members, as '{choice.Name}_MEMBER'");
            var members = await new SpaceHandle(source, null).MembersAsync(cancel).ConfigureAwait(false);
            if (members.Count == 0) throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' has no members yet, and so no tables"));
            var added = new List<TableNote>();
            foreach (var member in members)
                added.Add(await AddAsync(choice.For(MemberRows.TableOf(choice.Name, member.Name)), id, member, isWritten, cancel).ConfigureAwait(false));
            return added;
        }
        if (isWritten == true && (await source.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' is private: its table can only be read"));
        var rows = await ObjectRows.OfAsync(source, cancel).ConfigureAwait(false);
        if (rows is null or { Kind: RowKind.Record }) RequireUntyped(choice);
        return [await AddAsync(choice, id, null, rows?.Columns ?? [], isWritten, cancel).ConfigureAwait(false)];
    }

    private Task<TableNote> AddAsync(TableChoice choice, ContentHash space, SpaceMember member, bool? isWritten, CancellationToken cancel)
    {
        if (member is CounterMember or RegisterMember or TextMember) RequireUntyped(choice);
        string[] own = member is ListMember ? ["key", "place"] : member is LogMember ? ["key", "author"] : ["key"];
        return AddAsync(choice, space, member.Id, own, isWritten, cancel);
    }

    private async Task<TableNote> AddAsync(
        TableChoice choice, ContentHash id, ContentHash? part, IEnumerable<string> own, bool? isWritten, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        string first = _database.NameOf(choice.Name), name = first;
        // Members can have the same name.
        for (int i = 2; part is not null && Notes.Any(note => note.Name == name && note.Object == id && note.Part != part); i++) name = $"{first}_{i}";
        if (choice.TypedColumns is not null) await MoveAsync(name, id, part, cancel).ConfigureAwait(false);
        // The columns of an earlier release get their roles in a round.
        if (Known() is { Kind: null, Version: not null }) await RoundAsync(areAll: true, cancel).ConfigureAwait(false);
        var references = choice.References.Where(each => each.Table is null || _database.NameOf(each.Table) == name);
        var refers = references.ToDictionary(each => each.Column, each => _database.NameOf(each.Target));
        var table = Known();
        if (table is not null && ReferenceEquals(Chosen(table), table) && HasColumns(table, choice)) return table;
        // Waiting edits are spelled for the types that the table has so far.
        bool isRetyped = table is not null && choice.TypedColumns is not null && !HasColumns(table, choice);
        for (int round = 0; isRetyped && round < SpareRounds && Edits.Any(_database.Connection, name); round++)
            await RoundAsync(areAll: true, cancel).ConfigureAwait(false);
        await _database.WriteAsync(async () =>
        {
            table = Chosen(Known() ?? New());
            if (choice.TypedColumns is not null && !HasColumns(table, choice)) table = await RetypeAsync(table, choice, own, cancel).ConfigureAwait(false);
            else if (AddColumns(table, choice) is { } more) table = table with { Columns = more, Owed = Owed.Columns };
            _database.Note(table);
        }).ConfigureAwait(false);
        return table!;

        TableNote? Known() => Notes.FirstOrDefault(note => note.Name == name) is not { } known ? null
            : (known.Object, known.Part) == (id, part) ? known
            : throw EditPlanner.Refusal($"the table '{name}' shows another object: 'hhs tables drop {name} --from {Argument}' takes it away");

        TableNote Chosen(TableNote known)
        {
            var chosen = known with { IsWritten = isWritten ?? known.IsWritten, Refers = refers.Count > 0 ? refers : known.Refers, Owed = Owed.Columns };
            return chosen.IsWritten == known.IsWritten && chosen.Refers.ToHashSet().SetEquals(known.Refers) ? known : chosen;
        }

        // A table with our triggers has lost its note, and says its columns itself.
        TableNote New()
        {
            bool isThere = _database.Has(name);
            if (isThere && !_database.IsOurs(name)) throw EditPlanner.Refusal($"there is another table '{name}': give the object another name");
            var columns = new TableColumns(_database.NameOf, []);
            if (choice.Columns.Count > 0) columns.Open(own);
            columns.Begin(choice.Columns);
            return new(name, id) { Part = part, Columns = isThere ? [] : columns.All, Keeper = _node.KeyId.ToString() };
        }
    }

    /// <summary>Checks that columns and tables are there of which it is said that one refers to the other.</summary>
    /// <exception cref="HhsException">One is not.</exception>
    internal async Task RequireReferencesAsync(IEnumerable<(string Table, string Column, string Target)> said, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        var notes = Notes.ToDictionary(note => note.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var (table, column, target) in said)
        {
            string? why = notes.GetValueOrDefault(_database.NameOf(table)) is not { } note ? $"there is no table '{table}' here"
                : !notes.ContainsKey(_database.NameOf(target)) ? $"{table}.{column} refers to '{target}', which is no table here yet: add it, too"
                : note.ColumnOf(column) is null ? $"'{table}' has no column '{column}' yet: 'hhs tables rebuild {Argument}' takes in new ones" : null;
            if (why is not null) throw EditPlanner.Refusal(why);
        }
    }

    /// <summary>Has a table come back that the file had, if it has lost it.</summary>
    internal void Restore(TableNote table) => _noted.TryAdd(table.Name, table);

    /// <summary>Takes a table away, after its waiting edits were taken; the object stays as it is. False if there is none.</summary>
    /// <exception cref="HhsException">Another node keeps it.</exception>
    internal async Task<bool> DropAsync(string table, CancellationToken cancel)
    {
        bool wasThere = false;
        if ((await StatusAsync(cancel).ConfigureAwait(false)).Any(status => status.Name == table && status.Waiting > 0))
            await FollowAsync(cancel).ConfigureAwait(false);
        await ChangeAsync(() =>
        {
            wasThere = _noted.TryRemove(table, out _);
            if (wasThere) _database.Drop(table);
            return Task.CompletedTask;
        }, cancel).ConfigureAwait(false);
        return wasThere;
    }
}
