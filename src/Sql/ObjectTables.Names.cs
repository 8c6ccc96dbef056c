using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Typed tables follow the names of their objects, as collections do: joining gives the name of an empty one to another object.</summary>
public sealed partial class ObjectTables
{
    private readonly ConcurrentDictionary<TableChoice, (bool IsWritten, ContentHash Object, string[] Names)> _followed = [];

    /// <summary>Adds the tables of the object that has a name now.</summary>
    /// <exception cref="HhsException">There is no such object, or the file has another table of that name.</exception>
    internal async Task ChooseAsync(TableChoice choice, bool isWritten, CancellationToken cancel)
    {
        var names = new LocalNames(_node.Journal);
        var all = names.All;
        var added = await AddAsync(choice, names.TryFind(choice.Name, out var id) ? id : null, isWritten, cancel).ConfigureAwait(false);
        if (choice.TypedColumns is null) return;
        _followed[choice] = (isWritten, added[0].Object, [.. all.Where(each => each.Id == added[0].Object).Select(each => each.Name)]);
    }

    private async Task FollowNamesAsync(CancellationToken cancel)
    {
        var names = new LocalNames(_node.Journal);
        foreach (var (choice, (isWritten, shown, had)) in _followed)
        {
            if (!had.Any(name => names.TryFind(name, out var now) && now != shown)) continue;
            await ChooseAsync(choice, isWritten, cancel).ConfigureAwait(false);
            Look();
        }
    }

    // The store tells nobody of a new name.
    private async Task WatchNamesAsync()
    {
        while (!_followed.IsEmpty && !_end.IsCancellationRequested)
        {
            await PauseAsync(NamesPause).ConfigureAwait(false);
            await FollowNamesAsync(_end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // WhenCurrentAsync says why
        }
    }

    // New rows that wait go to the new object. Any other row is the old object's, and keeps the table there.
    private async Task MoveIfEmptyAsync(string table, ContentHash id, ContentHash? part, CancellationToken cancel)
    {
        TableNote? Other() => Notes.FirstOrDefault(note => note.Name == table && note.IsTyped && (note.Object, note.Part) != (id, part));

        if (Other() is not { } before) return;
        if (!IsEmpty(before)) await RoundAsync(areAll: true, cancel).ConfigureAwait(false);
        await _database.WriteAsync(() =>
        {
            if (Other() is { } note && IsEmpty(note)) _database.Note(note with { Object = id, Part = part, Version = null, Owed = Owed.Columns });
        }).ConfigureAwait(false);
    }

    private bool IsEmpty(TableNote note) => !_database.Has(note.Name) || _database.Connection.Texts(
        $"select 'row' from {SqlText.Quoted(note.Name)} where key not in (select key from hhs_edits where source = @p0 and what = 'insert') "
        + "union all select 'edit' from hhs_edits where source = @p0 and what = 'delete' limit 1", note.Name) is [];

    private static readonly TimeSpan NamesPause = TimeSpan.FromMilliseconds(500);
}
