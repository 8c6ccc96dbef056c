using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Rounds between tables and their objects. Each is one lock and one commit: edits go to the objects, and changes come into the tables.</summary>
public sealed partial class ObjectTables
{
    private readonly Dictionary<string, string> _lastTried = new(StringComparer.Ordinal);   // of tables in trouble: the id of the last edit then

    /// <summary>Brings all that is stored here by now into the tables that can take it; answers whether all could.</summary>
    /// <exception cref="HhsException">Another node keeps the tables.</exception>
    internal Task<bool> FollowAsync(CancellationToken cancel) => FollowAsync(true, cancel);

    // Tables in trouble are tried again, or only for a new edit. It ends although others go on writing, or triggers answer each other for ever.
    private async Task<bool> FollowAsync(bool areAll, CancellationToken cancel)
    {
        for (long round = 0, left = 0, spare = SpareRounds; ; round++)
        {
            using (await InTurnAsync(cancel).ConfigureAwait(false))
            {
                RequireKeeper();
                if (round == 0) left = Edits.Count(_database.Connection);
                bool isDue = (await DueAsync(areAll && round < 2, cancel).ConfigureAwait(false)).Count > 0;
                bool goesOn = isDue && await RoundAsync(areAll && round < 2, cancel).ConfigureAwait(false);
                if ((left -= Math.Max(_database.Settled.Count, 1)) < 0) spare--;
                if (goesOn && spare == 0) Look();
                if (!goesOn || spare == 0) return _noted.Values.All(note => note.Trouble is null);
            }
            if (_database.Settled.Count >= WaitedForMin) await Task.Delay(Together, cancel).ConfigureAwait(false);   // others get their turn
        }
    }

    // Answers whether another round can do more.
    private Task<bool> RoundAsync(bool areAll, CancellationToken cancel) => RoundAsync(areAll, null, null, cancel);

    // The same, with a first and a last step in its transaction.
    private async Task<bool> RoundAsync(bool areAll, Action? first, Action? last, CancellationToken cancel)
    {
        bool goesOn = false;
        _database.Settled.Clear();
        await _database.WriteAsync(async () =>
        {
            _database.Stepped?.Invoke(RoundStep.Locked);
            RequireKeeper();
            first?.Invoke();
            var before = Notes;
            TableNote[] unguarded = [.. before.Where(note => note.Owed == Owed.Nothing && !_database.IsGuarded(note))];
            foreach (var note in unguarded) (note with { Owed = Owed.Rows }).Write(_database.Connection);
            if (Edits.Count(_database.Connection) > 0) _database.Flush();
            // All edits are taken before a row is written: one that our own write causes in another table is not durable yet.
            var taken = new List<(TableNote[] Notes, KeptTables Kept)>();
            foreach (var notes in await DueAsync(areAll, cancel).ConfigureAwait(false))
            {
                await TryAsync(notes, async () =>
                {
                    if (notes.Any(HasLostName)) throw EditPlanner.Refusal(LostName);
                    var kept = await KeptAsync(notes, cancel).ConfigureAwait(false);
                    await kept.TakeAsync(unguarded.Select(note => note.Name).ToHashSet(), cancel).ConfigureAwait(false);
                    taken.Add((notes, kept));
                }).ConfigureAwait(false);
            }
            foreach (var (notes, kept) in taken)
            {
                await TryAsync(notes, () => kept.ShowAsync(_node.KeyId.ToString(), cancel)).ConfigureAwait(false);
                _database.Stepped?.Invoke(RoundStep.Shown);
            }
            _database.ShowDangling(Dangling.In(before));
            last?.Invoke();
            var after = Remember();
            // A foreign key can stop a row until the table after it is written.
            bool hasNewTrouble = taken.Count > 1 && after.Zip(before).Any(note => note is ({ Trouble: not null }, { Trouble: null }));
            goesOn = hasNewTrouble || Groups(after).Any(notes => notes.Any(note => HasNewEdit(note, notes[0].Trouble is not null)));
        }).ConfigureAwait(false);
        Tell(_database.Settled);
        EndCommit();
        _database.Stepped?.Invoke(RoundStep.Committed);
        return goesOn;
    }

    // One that cannot go on stays as it is, and the others go on.
    private async Task TryAsync(TableNote[] notes, Func<Task> work)
    {
        string? why = await _database.TryAsync(work).ConfigureAwait(false);
        foreach (var note in notes)
        {
            if (why is null)
            {
                _lastTried.Remove(note.Name);
                continue;
            }
            _database.Connection.Execute("update hhs_tables set trouble = @p0 where name = @p1", why, note.Name);
            _lastTried[note.Name] = Edits.Last(_database.Connection, note.Name);
        }
    }

    private bool HasNewEdit(TableNote note, bool isInTrouble) =>
        Edits.Last(_database.Connection, note.Name) is { Length: > 0 } last && !(isInTrouble && last == _lastTried.GetValueOrDefault(note.Name));

    private async Task<List<TableNote[]>> DueAsync(bool areAll, CancellationToken cancel)
    {
        var due = new List<TableNote[]>();
        foreach (var notes in Groups(Notes))
        {
            bool isDue = notes.Any(note => note.Trouble is not null) ? areAll || notes.Any(note => HasNewEdit(note, isInTrouble: true))
                : !await AreCurrentAsync(notes, cancel).ConfigureAwait(false);
            if (isDue) due.Add(notes);
        }
        return due;
    }

    // No edit waits, every trigger is there, and the version is all that the object has.
    private async Task<bool> AreCurrentAsync(TableNote[] notes, CancellationToken cancel)
    {
        bool IsInOrder(TableNote note) =>
            note is { Trouble: null, Owed: Owed.Nothing } && !Edits.Any(_database.Connection, note.Name) && _database.IsGuarded(note);

        if (!notes.All(IsInOrder)) return false;
        try
        {
            var status = await (await OpenAsync(notes[0].Object, cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
            return notes.All(note => status.Frontier.Equals(note.Version));
        }
        catch (HhsException)   // the round notes why
        {
            return false;
        }
    }

    private async Task<KeptTables> KeptAsync(TableNote[] notes, CancellationToken cancel)
    {
        var source = await OpenAsync(notes[0].Object, cancel).ConfigureAwait(false);
        return notes[0].Part is null ? new KeptObject(_database, notes[0], source) : new KeptSpace(_database, notes, source, _node.KeyId);
    }

    private async Task<ObjectHandle> OpenAsync(ContentHash id, CancellationToken cancel)
    {
        // Peers would be asked for one that is gone, and nobody else can write meanwhile.
        if (!IsHere(id)) throw EditPlanner.Refusal(Gone);
        var source = await _node.OpenAsync(id, cancel).ConfigureAwait(false);
        if (_isBegun && _watched.GetValueOrDefault(id) is not { IsCompleted: false }) _watched[id] = WatchAsync(source);
        return source;
    }

    private bool IsHere(ContentHash id) => _node.Journal.Contains(id, id) || StoredPart.All(_node.Journal).Contains(id);

    // Members of a space change together, and so do their tables.
    private static IEnumerable<TableNote[]> Groups(IEnumerable<TableNote> notes) =>
        notes.GroupBy(note => note.Part is null ? note.Name : note.Object.ToString()).Select(group => group.ToArray());

    private const string Gone = "its object is not here: 'hhs join INVITATION' brings it back, and 'hhs tables drop TABLE --from FILE' takes the table away";
    private const int SpareRounds = 8, WaitedForMin = 100;
}
