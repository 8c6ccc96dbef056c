using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Resolves the name in a <see cref="TableChoice"/> to an object, and resolves it again when the name is given to another object.</summary>
/// <remarks>
/// A typed table always shows the object that currently has its name, as the app's collections do.
/// A name changes hands when the user joins a peer's object under that name, when an encrypted object is replaced, or through <c>hhs rename</c>.
/// The tables of a family follow their names too, because erasing a collection's history gives its name to a copy.
/// </remarks>
/// <param name="node">The node whose store has the names.</param>
/// <param name="database">The database that contains the tables.</param>
/// <param name="catalog">The definitions of the tables, and the lock on the connection.</param>
/// <param name="sources">Reports which objects are stored locally.</param>
/// <param name="builder">Creates a table, or switches it to another object.</param>
/// <param name="names">The object name that each table is bound to.</param>
/// <param name="deleted">Handles the tables of deleted collections.</param>
/// <param name="signals">Receives the requests to sync the tables, and stops the polling.</param>
internal sealed class TableNameResolver(
    HhsNode node, TablesDatabase database, TableCatalog catalog, TableSources sources, TableBuilder builder, FollowedNames names,
    DeletedCollections deleted, TableSignals signals)
{
    /// <summary>Adds the tables of the object that the choice identifies, by its current name or by its id.</summary>
    /// <exception cref="HhsException">There is no such object, or the database has another table with that name.</exception>
    public async Task AddAsync(TableChoice choice, bool isWritable, CancellationToken cancel)
    {
        if (ContentHash.TryParse(choice.Name, out var id))
        {
            string name = SqlNames.All(node.Journal).FirstOrDefault(each => each.Id == id).Name
                ?? throw EditPlanner.Refusal($"object {id} has no name on this node, and its tables need one. {SqlNames.NamingAdvice}");
            await builder.AddAsync(choice.WithName(name), id, isWritable, cancel).ConfigureAwait(false);
            return;
        }
        var found = SqlNames.Find(node.Journal, choice.Name);
        List<(string Name, ContentHash Id)> candidates = found is { } exact ? [(choice.Name, exact)]
            : [.. new LocalNames(node.Journal).All.Where(each => MemberRows.HasSpacePrefix(SqlText.NameOf(choice.Name), each.Name))];
        if (choice.TypedColumns is not null && candidates is [var only] && !sources.IsStored(only.Id)
            && await FindPreviousTableAsync(choice, cancel).ConfigureAwait(false) is { } previous)
        {
            names.Set(previous.Name, new(choice, isWritable, only.Name, previous.Object));
            return;
        }
        if (choice.IsInFamily && candidates.Count == 0 && await TryFollowDeletedSpaceAsync(choice, isWritable, cancel).ConfigureAwait(false)) return;
        var tables = await builder.AddAsync(choice, found, isWritable, cancel).ConfigureAwait(false);
        bool followsName = choice.TypedColumns is not null || choice.IsInFamily;
        if (!followsName || candidates.Find(each => each.Id == tables[0].Object).Name is not { } followed) return;
        foreach (var table in tables) names.Set(table.Name, new(choice, isWritable, followed, table.Object));
    }

    /// <summary>Finds the tables whose object name now belongs to another object, and switches each table to that other object.</summary>
    /// <param name="waitForPeers">Whether to wait for an object that is not stored locally yet. Otherwise its table is skipped.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task FollowNamesAsync(bool waitForPeers, CancellationToken cancel)
    {
        foreach (var followed in names.All)
        {
            if (names.NewObjectOf(followed) is not { } next || !(waitForPeers || sources.IsStored(next))) continue;
            if (!sources.IsStored(next)) await node.OpenAsync(next, cancel).ConfigureAwait(false);
            await AddAsync(followed.Choice, followed.IsWritable, cancel).ConfigureAwait(false);
            signals.RequestRound();
        }
    }

    /// <summary>
    /// Switches tables whose object name now belongs to another object, without waiting for peers. Returns false on failure instead of throwing.
    /// </summary>
    /// <remarks><see cref="ObjectTables.WhenCurrentAsync"/> reports why a table cannot switch.</remarks>
    public async Task<bool> TryFollowNamesAsync(CancellationToken cancel)
    {
        var following = FollowNamesAsync(waitForPeers: false, cancel);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return following.IsCompletedSuccessfully;
    }

    /// <summary>
    /// Checks periodically whether a table's object name was given to another object, and switches the table if so.
    /// Polling is needed, because the store raises no event when a name changes.
    /// </summary>
    public async Task PollNamesAsync()
    {
        for (var delay = PollInterval; !names.IsEmpty && !signals.Stopping.IsCancellationRequested;)
        {
            await signals.DelayAsync(delay).ConfigureAwait(false);
            delay = await TryFollowNamesAsync(signals.Stopping).ConfigureAwait(false) ? PollInterval : TableSignals.NextBackoff(delay);
        }
    }

    // Lets an app start although the space that it has chosen was deleted. The tables stay empty until the name is used again.
    private async Task<bool> TryFollowDeletedSpaceAsync(TableChoice choice, bool isWritable, CancellationToken cancel)
    {
        if (deleted.FindSpace(choice.Name) is not { } space) return false;
        bool IsChosen(TableDefinition table) =>
            space == choice.Name ? MemberRows.HasSpacePrefix(table.Name, space) : table.Name == database.NameOf(choice.Name);

        using var held = await catalog.LockAsync(cancel).ConfigureAwait(false);
        var tables = catalog.Tables.Where(IsChosen).Where(deleted.IsDeleted).ToList();
        foreach (var table in tables) names.Set(table.Name, new(choice, isWritable, space, table.Object));
        return tables.Count > 0;
    }

    // Returns the existing typed table with this name, if its object is stored locally.
    // This is used when the name now refers to a peer's object that has not arrived.
    // That peer can be offline for days, so the app starts with the existing table.
    private async Task<TableDefinition?> FindPreviousTableAsync(TableChoice choice, CancellationToken cancel)
    {
        using var held = await catalog.LockAsync(cancel).ConfigureAwait(false);
        return catalog.Tables.FirstOrDefault(table => table.Name == database.NameOf(choice.Name) && table.IsTyped && sources.IsStored(table.Object));
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
}
