using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Objects of a node as tables of a database, kept current for as long as this is not disposed of.</summary>
/// <remarks>
/// After each commit there, every table shows its object at the version that <c>hhs_tables</c> names, and the edits that wait. Source: docs/tables.md.
/// </remarks>
public sealed partial class ObjectTables : IAsyncDisposable
{
    private readonly HhsNode _node;
    private readonly TablesDatabase _database;
    private readonly SemaphoreSlim _turn = new(1, 1), _due = new(1);
    private readonly CancellationTokenSource _end = new();
    private readonly EditListeners _listeners = new();
    private readonly Dictionary<ContentHash, Task> _watched = [];
    private Task _running = Task.CompletedTask, _watcher = Task.CompletedTask;
    private readonly ConcurrentDictionary<string, TableNote> _noted = new(StringComparer.Ordinal);   // they come back if the database loses them
    private readonly ConcurrentDictionary<string, string?> _transactions = new(StringComparer.Ordinal);   // those under way, and why they were refused
    private readonly Lazy<Task> _disposal;   // a host can stop its services twice at once, and a connection bears one thread
    private bool _isBegun;
    private TaskCompletionSource _nextCommit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal ObjectTables(HhsNode node, TablesDatabase database) => (_node, _database, _disposal) = (node, database, new(CloseAsync));

    /// <summary>The tables, and how they stand.</summary>
    public async Task<IReadOnlyList<TableStatus>> StatusAsync(CancellationToken cancel = default)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        var (all, notKept) = (new List<TableStatus>(), WhyNotKept);
        foreach (var note in Notes)
        {
            all.Add(new(note.Name, note.Object, note.Version, notKept ?? note.Trouble)
            {
                Refused = Edits.RefusedOf(_database.Connection, note.Name), Waiting = Edits.Count(_database.Connection, note.Name),
                IsCurrent = notKept is null && await AreCurrentAsync([note], cancel).ConfigureAwait(false),
            });
        }
        return all;
    }

    /// <summary>Brings all that is stored here by now into the tables.</summary>
    /// <exception cref="HhsException">A table cannot follow its object; the message says why. The others have.</exception>
    public async Task WhenCurrentAsync(CancellationToken cancel = default)
    {
        await FollowNamesAsync(waitsForPeers: true, cancel).ConfigureAwait(false);
        await RequireCurrentAsync(_ => true, cancel).ConfigureAwait(false);
    }

    /// <summary>The same at the start, which waits for no peer: a table whose joined object has not come yet follows later.</summary>
    internal Task WhenFilledAsync(CancellationToken cancel) => RequireCurrentAsync(table => table.Trouble != LostName, cancel);

    private async Task RequireCurrentAsync(Func<TableStatus, bool> counts, CancellationToken cancel)
    {
        await FollowAsync(cancel).ConfigureAwait(false);
        if ((await StatusAsync(cancel).ConfigureAwait(false)).Where(counts).FirstOrDefault(table => table.Trouble is not null) is { } behind)
            throw new HhsException(new(RejectCode.Declined, $"table {behind.Name}: {behind.Trouble}"));
    }

    /// <summary>Tells what becomes of each edit that any program makes in the tables, from now on until this is disposed of.</summary>
    /// <remarks>What is refused or lost is in the table <c>hhs_refused</c>, too, also while nobody listens.</remarks>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">Whoever listens is too slow: more than 100,000 wait.</exception>
    public IAsyncEnumerable<TableEdit> EditsAsync(CancellationToken cancel = default) => _listeners.Listen(_end.Token, cancel);

    /// <summary>Asks a question again whenever the tables have changed; tells what it answers at first, and then each answer that differs.</summary>
    /// <remarks>Tables of people's own are looked at when one of an object changes.</remarks>
    /// <param name="ask">Reads over a connection that is open. Rows are compared by <see cref="object.Equals(object)"/>, as records are made for.</param>
    /// <param name="cancel">Ends it, as disposing of the tables does.</param>
    public async IAsyncEnumerable<IReadOnlyList<T>> WatchAsync<T>(
        Func<DbConnection, IEnumerable<T>> ask, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(ask);
        for (IReadOnlyList<T>? told = null; ;)
        {
            var next = _nextCommit.Task;   // before the question: what is written meanwhile is asked for again
            if (_end.IsCancellationRequested) yield break;
            IReadOnlyList<T> now;
            using (var connection = _database.Another()) now = [.. ask(connection)];
            if (told?.SequenceEqual(now) != true) yield return told = now;
            await next.WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Writes to several tables: all of it, or nothing. What is written to members of a space is one transaction there.</summary>
    /// <param name="write">Writes over a connection that is in a transaction.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">
    /// With <see cref="RejectCode.Declined"/> an object did not take it; the message says why, or who was first. Its rows are as they were.
    /// With <see cref="RejectCode.TimedOut"/> it waits in a table that is in trouble, and is taken later: do not write it again.
    /// </exception>
    public async Task TransactAsync(Func<DbConnection, Task> write, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(write);
        await TryFollowNamesAsync(cancel).ConfigureAwait(false);
        string together = "";
        try
        {
            await _database.TransactAsync((connection, id) =>
            {
                _transactions[together = id] = null;
                return write(connection);
            }, cancel).ConfigureAwait(false);
            await WhenSettledAsync(together, cancel).ConfigureAwait(false);
        }
        finally
        {
            _transactions.TryRemove(together, out _);
        }
    }

    /// <inheritdoc cref="TransactAsync(Func{DbConnection, Task}, CancellationToken)"/>
    public Task TransactAsync(Action<DbConnection> write, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(write);
        return TransactAsync(connection =>
        {
            write(connection);
            return Task.CompletedTask;
        }, cancel);
    }

    // The edits are committed. A caller that heard of a busy database now would write them again.
    private async Task WhenSettledAsync(string together, CancellationToken cancel)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, _end.Token);
        for (bool isSettled = false; !isSettled;)
        {
            try
            {
                await FollowAsync(areAll: false, either.Token).ConfigureAwait(false);
                using var turn = await InTurnAsync(either.Token).ConfigureAwait(false);
                var waiting = _database.Connection.Texts("select distinct source from hhs_edits where together = @p0", together);
                if (Notes.FirstOrDefault(note => waiting.Contains(note.Name) && note.Trouble is not null && !HasNewEdit(note, true)) is { } stuck)
                    throw new HhsException(new(RejectCode.TimedOut, $"table {stuck.Name}: {stuck.Trouble}{StillWaits}"));
                isSettled = !Notes.Any(note => waiting.Contains(note.Name));
                var refused = _database.Connection.Texts("select reason from hhs_refused where together = @p0 order by number", together);
                if (isSettled && (_transactions[together] ?? (refused is [var first, ..] ? first : null)) is { } why)
                    throw new HhsException(new(RejectCode.Declined, why));
            }
            catch (DbException)
            {
                await Task.Delay(ShortestPause, either.Token).ConfigureAwait(false);
            }
            catch (HhsException notKept) when (notKept.Why.Code == RejectCode.InvalidOperation)
            {
                throw new HhsException(new(RejectCode.TimedOut, notKept.Message + StillWaits));
            }
        }
    }

    // hhs_refused has only the last thousand, so a transaction hears of its own refusals here.
    private void Tell(IReadOnlyList<Fate> fates)
    {
        foreach (var (edit, together) in fates.Where(fate => fate.Together is not null)) _transactions.TryUpdate(together!, edit.Reason, null);
        _listeners.Tell([.. fates.Select(fate => fate.Edit)]);
    }

    /// <summary>Goes on until it is disposed of.</summary>
    internal ObjectTables Begin()
    {
        _isBegun = true;
        _running = RunAsync();
        _watcher = Task.WhenAll(WatchAsync(), WatchNamesAsync());
        return this;
    }

    /// <summary>Something is new: a change, or a table.</summary>
    internal void Look()
    {
        if (_due.CurrentCount == 0) _due.Release();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => new(_disposal.Value);

    private async Task CloseAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _database.Dispose();
    }

    /// <summary>The same, and leaves nothing of ours in a database that shows no object.</summary>
    internal async Task LeaveAsync()
    {
        await StopAsync().ConfigureAwait(false);
        try
        {
            _database.Leave();
        }
        catch (Exception failure) when (failure is DbException or InvalidOperationException)   // it is away, or people have built on what is ours
        {
        }
        _database.Dispose();
    }

    private async Task StopAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        EndCommit();
        await _running.ConfigureAwait(false);
        await _watcher.ConfigureAwait(false);
        _isBegun = false;
        await Task.WhenAll([.. _watched.Values]).ConfigureAwait(false);
    }

    private IReadOnlyList<TableNote> Notes => TableNote.In(_database.Connection);

    private IReadOnlyList<TableNote> Remember()
    {
        var notes = Notes;
        foreach (var note in notes) _noted[note.Name] = note;
        return notes;
    }

    private async Task<Turn> InTurnAsync(CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel).ConfigureAwait(false);
        var turn = new Turn(_turn);
        try
        {
            // What somebody has deleted is made again.
            _database.Connect();
            if (Remember().Count == _noted.Count || OtherKeeper is not null) return turn;
            await _database.WriteAsync(() =>
            {
                foreach (var note in _noted.Values.ExceptBy(Notes.Select(note => note.Name), note => note.Name))
                    _database.Note(note with { Version = null, Owed = Owed.Columns, Trouble = null });
            }).ConfigureAwait(false);
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    private sealed record Turn(SemaphoreSlim Of) : IDisposable
    {
        public void Dispose() => Of.Release();
    }

    private const string StillWaits = ". The edits wait there, and are taken later: do not write them again";
}
