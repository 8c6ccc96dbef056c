using Hhs.Actors.Node;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>The one node that keeps a database that takes edits. Another node's store could lack the entries that say which edits are done.</summary>
public sealed partial class ObjectTables
{
    /// <summary>Makes this node the keeper.</summary>
    /// <param name="isSure">Whether it does so although edits wait.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Edits wait for another node.</exception>
    internal async Task TakeOverAsync(bool isSure, CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        if (Notes.All(note => !IsOthers(note))) return;
        await _database.WriteAsync(() =>
        {
            if (!isSure && OtherKeeper is { } keeper && Edits.Count(_database.Connection) > 0)
                throw EditPlanner.Refusal($"the node {keeper} keeps these tables, and edits wait for it. {WithYes}");
            _database.Connection.Execute("update hhs_tables set keeper = @p0", _node.KeyId.ToString());
        }).ConfigureAwait(false);
    }

    /// <summary>Why this node does not keep the tables; null if it does.</summary>
    internal async Task<string?> WhyNotKeptAsync(CancellationToken cancel)
    {
        using var turn = await InTurnAsync(cancel).ConfigureAwait(false);
        return WhyNotKept;
    }

    // Any number of nodes can keep tables that are only read.
    private string? OtherKeeper => Notes is var notes && notes.FirstOrDefault(IsOthers) is { } kept
        && notes.Any(note => note.IsWritten || Edits.Any(_database.Connection, note.Name)) ? kept.Keeper : null;

    private string? WhyNotKept => OtherKeeper is { } keeper ? $"the node {keeper} keeps these tables: 'hhs tables add' takes them over" : null;

    private bool IsOthers(TableNote note) => note.Keeper is not null && note.Keeper != _node.KeyId.ToString();

    private void RequireKeeper()
    {
        if (WhyNotKept is { } why) throw EditPlanner.Refusal(why);
    }

    private const string WithYes = "'hhs tables add --yes' takes over, and may count an edit twice";
}
