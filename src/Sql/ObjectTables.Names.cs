using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Typed tables follow the names of their objects, as collections do: a join, a move or <c>hhs rename</c> gives a name to another object.</summary>
public sealed partial class ObjectTables
{
    private readonly ConcurrentDictionary<string, Followed> _followed = new(StringComparer.Ordinal);   // by table

    /// <summary>Adds the tables of the object that has a name now, or an id.</summary>
    /// <exception cref="HhsException">There is no such object, or the file has another table of that name.</exception>
    internal async Task ChooseAsync(TableChoice choice, bool isWritten, CancellationToken cancel)
    {
        if (ContentHash.TryParse(choice.Name, out var id))
        {
            string name = SqlNames.In(_node.Journal).FirstOrDefault(each => each.Id == id).Name
                ?? throw EditPlanner.Refusal($"object {id} has no name here, which its tables need. {SqlNames.Advice}");
            await AddAsync(choice.Called(name), id, isWritten, cancel).ConfigureAwait(false);
            return;
        }
        var found = SqlNames.Find(_node.Journal, choice.Name);
        List<(string Name, ContentHash Id)> names = found is { } own ? [(choice.Name, own)]
            : [.. new LocalNames(_node.Journal).All.Where(each => MemberRows.CanBeIn(SqlText.NameOf(choice.Name), each.Name))];
        if (choice.TypedColumns is not null && names is [var only] && !IsHere(only.Id) && await ShownAsync(choice, cancel).ConfigureAwait(false) is { } shown)
        {
            _followed[shown.Name] = new(choice, isWritten, only.Name, shown.Object);
            return;
        }
        var table = (await AddAsync(choice, found, isWritten, cancel).ConfigureAwait(false))[0];
        if (choice.TypedColumns is not null && names.Find(each => each.Id == table.Object).Name is { } followed)
            _followed[table.Name] = new(choice, isWritten, followed, table.Object);
    }

    // The typed table from before a join. An app starts with it, since the peer can be away for days.
    private async Task<TableNote?> ShownAsync(TableChoice choice, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        return Notes.FirstOrDefault(note => note.Name == _database.NameOf(choice.Name) && note.IsTyped && IsHere(note.Object));
    }

    private async Task FollowNamesAsync(bool waitsForPeers, CancellationToken cancel)
    {
        foreach (var followed in _followed.Values)
        {
            if (NextOf(followed) is not { } next || !(waitsForPeers || IsHere(next))) continue;
            if (!IsHere(next)) await _node.OpenAsync(next, cancel).ConfigureAwait(false);
            await ChooseAsync(followed.Choice, followed.IsWritten, cancel).ConfigureAwait(false);
            Look();
        }
    }

    // WhenCurrentAsync says why a table cannot follow.
    private async Task<bool> TryFollowNamesAsync(CancellationToken cancel)
    {
        var following = FollowNamesAsync(waitsForPeers: false, cancel);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return following.IsCompletedSuccessfully;
    }

    // The store tells nobody of a new name.
    private async Task WatchNamesAsync()
    {
        for (var pause = NamesPause; !_followed.IsEmpty && !_end.IsCancellationRequested;)
        {
            await PauseAsync(pause).ConfigureAwait(false);
            pause = await TryFollowNamesAsync(_end.Token).ConfigureAwait(false) ? NamesPause : Longer(pause);
        }
    }

    private ContentHash? NextOf(Followed followed) => new LocalNames(_node.Journal).TryFind(followed.Name, out var now) && now != followed.Object ? now : null;

    // Its edits wait: in the old object nobody would see them.
    private bool HasLostName(TableNote note) =>
        _followed.TryGetValue(note.Name, out var followed) && followed.Object == note.Object && NextOf(followed) is not null;

    // The table is filled in the same transaction, so no edit of an old row gets to the new object.
    private async Task MoveAsync(string table, ContentHash id, ContentHash? part, CancellationToken cancel)
    {
        TableNote? Other() => Notes.FirstOrDefault(note => note.Name == table && note.IsTyped && (note.Object, note.Part) != (id, part));

        if (Other() is not { } before) return;
        if (!_followed.ContainsKey(table) && !IsEmpty(before))
        {
            // The name has moved while nobody kept the table. Rows that the store lacks may be the last copy, and keep the table there.
            await RoundAsync(areAll: true, cancel).ConfigureAwait(false);
            if (Other() is not { Trouble: null }) return;
        }
        await RoundAsync(areAll: true, Move, RequireFilled, cancel).ConfigureAwait(false);

        // New rows go along, except in a space: a transaction can span its tables, which move one by one.
        void Move()
        {
            if (Other() is not { } note) return;
            foreach (var each in Groups(Notes).First(notes => notes.Any(one => one.Name == table)))
                Edits.Refuse(_database, each, keepsNewRows: each.Part is null, OldRow);
            _database.Note(note with { Object = id, Part = part, Version = null, Owed = Owed.Columns, Trouble = null });
        }

        void RequireFilled()
        {
            if (Notes.First(note => note.Name == table) is { Version: null, Trouble: var why })
                throw EditPlanner.Refusal($"the table '{table}' cannot show the object that has its name now: {why}");
        }
    }

    private bool IsEmpty(TableNote note) => !_database.Has(note.Name) || _database.Connection.Texts(
        $"select 'row' from {SqlText.Quoted(note.Name)} where key not in (select key from hhs_edits where source = @p0 and what = 'insert') "
        + "union all select 'edit' from hhs_edits where source = @p0 and what = 'delete' limit 1", note.Name) is [];

    private sealed record Followed(TableChoice Choice, bool IsWritten, string Name, ContentHash Object);

    private const string LostName = "another object has its name now, and the table waits to show that one";
    private const string OldRow = "another object has the table's name now: look, and write it again";
    private static readonly TimeSpan NamesPause = TimeSpan.FromMilliseconds(500);
}
