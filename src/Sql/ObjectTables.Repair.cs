using Hhs.Actors.Node;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Tables that are filled anew, or compared with what their objects hold.</summary>
public sealed partial class ObjectTables
{
    /// <summary>Fills tables anew, with columns for all that their objects have by now.</summary>
    /// <exception cref="HhsException">A table cannot follow its object.</exception>
    internal async Task RebuildAsync(CancellationToken cancel)
    {
        await ChangeAsync(async () =>
        {
            foreach (var notes in Groups(Notes))
            {
                // A version that the store lacks is given up, unless edits stand on it.
                bool isGivenUp = IsHere(notes[0].Object) && !notes.Any(note => Edits.Any(_database.Connection, note.Name))
                    && await (await KeptAsync(notes, cancel).ConfigureAwait(false)).IsStoreOlderAsync(cancel).ConfigureAwait(false);
                foreach (var note in notes) (note with { Owed = Owed.Columns, Version = isGivenUp ? null : note.Version }).Write(_database.Connection);
            }
        }, cancel).ConfigureAwait(false);
        await WhenCurrentAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Compares the tables with what their objects held at the version that is shown; answers how many rows differ of each.</summary>
    /// <param name="isRepaired">Whether they are put right.</param>
    /// <param name="cancel">Ends it, and leaves all as it is.</param>
    /// <exception cref="HhsException">A table cannot follow its object.</exception>
    internal async Task<IReadOnlyList<(string Table, int Rows)>> CheckAsync(bool isRepaired, CancellationToken cancel)
    {
        var differ = new List<(string, int)>();
        await WhenCurrentAsync(cancel).ConfigureAwait(false);
        await ChangeAsync(async () =>
        {
            foreach (var notes in Groups(Notes))
                differ.AddRange(await (await KeptAsync(notes, cancel).ConfigureAwait(false)).CheckAsync(isRepaired, cancel).ConfigureAwait(false));
        }, cancel).ConfigureAwait(false);
        return differ;
    }

    private async Task ChangeAsync(Func<Task> work, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        await _database.WriteAsync(() =>
        {
            RequireKeeper();
            return work();
        }).ConfigureAwait(false);
    }
}
