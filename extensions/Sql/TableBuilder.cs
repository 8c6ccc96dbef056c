using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Creates the definitions of live tables, and adapts existing tables to a new <see cref="TableChoice"/>.</summary>
/// <param name="node">The local node.</param>
/// <param name="database">The database that contains the tables.</param>
/// <param name="catalog">The definitions of the tables, and the lock on the connection.</param>
/// <param name="sources">Opens the objects.</param>
/// <param name="synchronizer">Applies pending edits before a table is changed.</param>
/// <param name="names">The object names that tables follow.</param>
/// <param name="databaseArgument">The database as a command-line argument, for error messages that suggest a command.</param>
internal sealed class TableBuilder(
    HhsNode node, TablesDatabase database, TableCatalog catalog, TableSources sources, TableSynchronizer synchronizer, FollowedNames names,
    string databaseArgument)
{
    private readonly ColumnMigration _migration = new(database, sources, databaseArgument);

    /// <summary>Adds the table of an object. For a space, adds one table for each of its objects.</summary>
    /// <param name="choice">The object's name, and the options of its table.</param>
    /// <param name="objectId">The object; null if the name refers to an object inside a space.</param>
    /// <param name="isWritable">Whether the table accepts edits; null to keep the setting of an existing table.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The definitions of the tables.</returns>
    /// <exception cref="HhsException">There is no such object, or the database has another table with that name.</exception>
    public async Task<IReadOnlyList<TableDefinition>> AddAsync(TableChoice choice, ContentHash? objectId, bool? isWritable, CancellationToken cancel)
    {
        if (objectId is not { } id)
        {
            var (_, space, member) = await MemberRows.FindAsync(node, SqlText.NameOf(choice.Name), cancel).ConfigureAwait(false)
                ?? throw new HhsException(new(RejectCode.InvalidOperation, $"no object here has the name '{choice.Name}'. {SqlNames.NamingAdvice}"));
            await RequireConsentAsync(choice, await node.OpenAsync(space, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
            return [await AddMemberAsync(choice, space, member, isWritable, cancel).ConfigureAwait(false)];
        }
        var source = await node.OpenAsync(id, cancel).ConfigureAwait(false);
        if (source.TypeId == SpaceType.Id)
        {
            await RequireConsentAsync(choice, source, cancel).ConfigureAwait(false);
            if (choice.TypedColumns is not null) throw EditPlanner.Refusal($"'{choice.Name}' is a space: name one of its objects, as '{choice.Name}_MEMBER'");
            var members = await new SpaceHandle(source, null).MembersAsync(cancel).ConfigureAwait(false);
            if (members.Count == 0)
                throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' is a space without objects, so it has no tables yet"));
            var added = new List<TableDefinition>();
            foreach (var member in members)
            {
                var memberChoice = choice.ForMember(MemberRows.TableOf(choice.Name, member.Name));
                added.Add(await AddMemberAsync(memberChoice, id, member, isWritable, cancel).ConfigureAwait(false));
            }
            return added;
        }
        if (isWritable == true && (await source.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw new HhsException(new(RejectCode.InvalidOperation, $"'{choice.Name}' is private, so its table must be read-only"));
        var rows = await ObjectRows.OfAsync(source, cancel).ConfigureAwait(false);
        await RequireConsentAsync(choice, source, cancel).ConfigureAwait(false);
        if (rows is null or { Kind: RowKind.Record }) RequireUntyped(choice);
        return [await AddTableAsync(choice, id, null, rows?.BuiltInColumns ?? [], isWritable, cancel).ConfigureAwait(false)];
    }

    /// <summary>Validates references, which are like foreign keys. For each, the referring table, its column and the target table must exist.</summary>
    /// <exception cref="HhsException">A table or column does not exist.</exception>
    public async Task RequireReferencesAsync(IEnumerable<(string Table, string Column, string Target)> references, CancellationToken cancel)
    {
        using var held = await catalog.LockAsync(cancel).ConfigureAwait(false);
        var tables = catalog.Tables.ToDictionary(table => table.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var (table, column, target) in references)
        {
            if (tables.GetValueOrDefault(database.NameOf(table)) is not { } definition)
                throw EditPlanner.Refusal($"there is no table '{table}' here");
            if (!tables.ContainsKey(database.NameOf(target)))
                throw EditPlanner.Refusal($"{table}.{column} refers to '{target}', which is not a table in this database yet: add it too");
            if (definition.ColumnOf(column) is null)
                throw EditPlanner.Refusal($"'{table}' has no column '{column}' yet: 'hhs tables rebuild {databaseArgument}' adds columns for new properties");
        }
    }

    private static async Task RequireConsentAsync(TableChoice choice, ObjectHandle source, CancellationToken cancel)
    {
        if (choice.AllowsPrivate || !(await source.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate) return;
        throw EditPlanner.Refusal($"'{choice.Name}' is private, and its table would not be encrypted. "
            + "If you want that, call AllowPrivate() on its TableChoice, or add --yes to 'hhs tables add'");
    }

    private Task<TableDefinition> AddMemberAsync(TableChoice choice, ContentHash space, SpaceMember member, bool? isWritable, CancellationToken cancel)
    {
        if (member is CounterMember or RegisterMember or TextMember) RequireUntyped(choice);
        string[] builtIn = member is ListMember ? ["key", "place"] : member is LogMember ? ["key", "author"] : ["key"];
        return AddTableAsync(choice, space, member.Id, builtIn, isWritable, cancel);
    }

    private async Task<TableDefinition> AddTableAsync(
        TableChoice choice, ContentHash id, ContentHash? member, IEnumerable<string> builtIn, bool? isWritable, CancellationToken cancel)
    {
        using var held = await catalog.LockAsync(cancel).ConfigureAwait(false);
        string baseName = database.NameOf(choice.Name), name = baseName;
        // Two objects in one space can have the same name. The later one's table gets a suffix such as _2.
        for (int i = 2; member is not null && catalog.Tables.Any(other => other.Name == name && other.Object == id && other.Member != member); i++)
            name = $"{baseName}_{i}";
        await RetargetAsync(choice, name, id, member, cancel).ConfigureAwait(false);
        // A definition from an earlier release does not say which part of an item each column shows. Sync once, which fills that in.
        if (Existing() is { Kind: null, Version: not null }) await synchronizer.RunRoundAsync(retryFailed: true, cancel).ConfigureAwait(false);
        var references = choice.References.Where(each => each.Table is null || database.NameOf(each.Table) == name);
        var targets = references.ToDictionary(each => each.Column, each => database.NameOf(each.Target));
        var table = Existing();
        if (table is not null && ReferenceEquals(WithOptions(table), table) && ColumnMigration.HasColumns(table, choice)) return table;
        // Apply pending edits before the types change, because their cells are formatted for the old types.
        bool isRetyped = table is not null && NeedsRetyping(table);
        for (int round = 0; isRetyped && round < TableSynchronizer.ExtraRoundsMax && EditStore.Any(database.Connection, name); round++)
            await synchronizer.RunRoundAsync(retryFailed: true, cancel).ConfigureAwait(false);
        await database.WriteAsync(async () =>
        {
            table = WithOptions(Existing() ?? Create());
            if (NeedsRetyping(table)) table = await _migration.RetypeAsync(table, choice, builtIn, cancel).ConfigureAwait(false);
            else if (_migration.AddColumns(table, choice) is { } columns) table = table with { Columns = columns, PendingWork = PendingWork.Columns };
            database.SaveDefinition(table);
        }).ConfigureAwait(false);
        return table!;

        bool NeedsRetyping(TableDefinition known) => choice.TypedColumns is not null && !ColumnMigration.HasColumns(known, choice);

        TableDefinition? Existing() => catalog.Tables.FirstOrDefault(other => other.Name == name) is not { } known ? null
            : (known.Object, known.Member) == (id, member) ? known
            : throw EditPlanner.Refusal($"the table '{name}' shows another object: 'hhs tables drop {name} --from {databaseArgument}' takes it away");

        // Returns the same instance if the options are unchanged.
        TableDefinition WithOptions(TableDefinition known)
        {
            var chosen = known with { IsWritable = isWritable ?? known.IsWritable, ReferenceTargets = targets.Count > 0
                ? targets
                : known.ReferenceTargets, PendingWork = PendingWork.Columns };
            return chosen.IsWritable == known.IsWritable && chosen.ReferenceTargets.ToHashSet().SetEquals(known.ReferenceTargets) ? known : chosen;
        }

        // Returns a new definition for the table. If the SQL table already exists with the library's triggers, only its definition was
        // lost. The columns are then left empty, and the next sync recovers them from the SQL table.
        TableDefinition Create()
        {
            bool exists = database.Exists(name);
            if (exists && !database.IsLiveTable(name))
                throw EditPlanner.Refusal($"the database already has another table '{name}': give the object another name");
            var columns = new TableColumns(database.NameOf, []);
            if (choice.Columns.Count > 0) columns.AddBuiltIn(builtIn);
            columns.Declare(choice.Columns);
            return new(name, id) { Member = member, Columns = exists ? [] : columns.All, Owner = node.KeyId.ToString() };
        }
    }

    // If the name of a typed table, or of a family's erased collection, now belongs to another object, switches the table to that object.
    // The table is refilled in the same transaction, so no edit of an old row reaches the new object.
    private async Task RetargetAsync(TableChoice choice, string name, ContentHash id, ContentHash? member, CancellationToken cancel)
    {
        TableDefinition? Outdated() =>
            catalog.Tables.FirstOrDefault(table => table.Name == name && (table.Object, table.Member) != (id, member));

        if (Outdated() is not { } before) return;
        // If the server has deleted the old object or forgotten its history, the old rows are meant to be erased.
        bool isErased = FrozenObjects.Contains(node.Journal, before.Object);
        bool maySwitch = (before.IsTyped && choice.TypedColumns is not null) || (isErased && choice.IsInFamily);
        if (!maySwitch) return;
        if (!isErased && !names.Contains(name) && !HasNoStoredRows(before))
        {
            // The name was given to another object while no node was updating the table.
            // Switching discards the table's rows, so first sync them with the old object.
            // If that fails, do not switch, because the table may be the last copy of its data.
            await synchronizer.RunRoundAsync(retryFailed: true, cancel).ConfigureAwait(false);
            if (Outdated() is not { Error: null }) return;
        }
        await synchronizer.RunRoundAsync(retryFailed: true, Switch, RequireFilled, cancel).ConfigureAwait(false);

        // Points the table at the new object, and refuses its pending edits. Pending inserts are normally kept for the new object.
        // In a space, they are refused too.
        // A transaction there can span several tables, and the tables switch one by one. So the transaction could not be applied as a whole.
        void Switch()
        {
            if (Outdated() is not { } outdated) return;
            if (isErased) CopiedEdits.Complete(database, outdated, CopiedNoncesOf(id));
            foreach (var table in TableCatalog.Groups(catalog.Tables).First(group => group.Any(each => each.Name == name)))
                EditStore.Refuse(database, table, keepsNewRows: table.Member is null, OldRowError);
            database.SaveDefinition(outdated with { Object = id, Member = member, Version = null, PendingWork = PendingWork.Columns, Error = null });
        }

        void RequireFilled()
        {
            if (catalog.Tables.First(table => table.Name == name) is { Version: null, Error: var error })
                throw EditPlanner.Refusal($"the table '{name}' cannot show the object that has its name now: {error}");
        }
    }

    private IEnumerable<string> CopiedNoncesOf(ContentHash copy) =>
        new LocalNames(node.Journal).All.Where(each => each.Id == copy).SelectMany(each => new GenerationStore(node.Journal).SqlNoncesOf(each.Name));

    // Returns whether the table had no rows before its pending edits were made.
    private bool HasNoStoredRows(TableDefinition table) => !database.Exists(table.Name) || database.Connection.QueryStrings(
        $"select 'row' from {SqlText.Quoted(table.Name)} where key not in (select key from hhs_edits where source = @p0 and what = 'insert') "
        + "union all select 'edit' from hhs_edits where source = @p0 and what = 'delete' limit 1", table.Name) is [];

    private static void RequireUntyped(TableChoice choice)
    {
        if (choice.TypedColumns is not null) throw EditPlanner.Refusal($"'{choice.Name}' has no items with properties: use TableChoice.Of(name)");
    }

    private const string OldRowError = "another object has the table's name now: look, and write it again";
}
