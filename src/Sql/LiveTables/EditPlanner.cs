using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.GrowSet;

namespace Hhs.Sql.Kept;

/// <summary>Run of neighbouring edits, and the operations that write it: all of them, or none.</summary>
/// <param name="Edits">The edits.</param>
/// <param name="Commands">The operations; none where the edits change nothing.</param>
internal sealed record Run(IReadOnlyList<Edit> Edits, params IReadOnlyList<IObjectCommand> Commands)
{
    /// <summary>The nonce of its entries.</summary>
    public string Name => $"{Mark}{Edits[0].Id[..Digits]}.{Edits[^1].Id[..Digits]}";

    /// <summary>Its operations with that nonce.</summary>
    public IEnumerable<IObjectCommand> Named => Commands.Select((command, i) =>
        new ObjectMessages.Marked(Name, i == 0 && Commands.Count > 1 ? new TableMessages.Leading(command, [.. Commands.Skip(1)]) : command));

    /// <summary>The beginning of the nonces of edits.</summary>
    public const string Mark = "sql.";

    /// <summary>Number of an id's digits that are in a name.</summary>
    public const int Digits = 16;
}

/// <summary>Maker of operations from the edits of one table, for one type of object.</summary>
/// <param name="table">The table.</param>
internal abstract class EditPlanner(KeptTable table)
{
    /// <summary>Whether all waiting edits are taken under one lock. Rows of lists and sets are right only together.</summary>
    public bool TakesAll => table.Note.Kind is RowKind.List or RowKind.Set;

    /// <summary>Whether the object takes the difference of a number, which is right also after a refused one.</summary>
    public virtual bool AddsUp => false;

    /// <summary>Whether new items are values, and have no properties.</summary>
    protected bool ArePlain { get; } = table.Note.ArePlain;

    /// <summary>The keys that the object has given to rows, by the keys that these have in the table.</summary>
    protected Dictionary<string, string> Renamed => table.Renamed;

    /// <summary>Sees each edit once and in order, whatever becomes of it.</summary>
    /// <param name="edits">The next ones.</param>
    /// <param name="shown">The object at the version that the table shows.</param>
    /// <param name="cancel">Ends the wait.</param>
    public virtual Task SeeAsync(IReadOnlyList<Edit> edits, ObjectHandle shown, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Makes runs of the first edits: of one at least.</summary>
    /// <param name="edits">The edits.</param>
    /// <param name="seen">The object with all earlier edits.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">One of them can be no operation.</exception>
    public abstract Task<IReadOnlyList<Run>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle seen, CancellationToken cancel);

    /// <summary>Hears of the first entry of a run, also of one that was written before a kill.</summary>
    public virtual void Written(IReadOnlyList<Edit> run, ContentHash entry)
    {
    }

    /// <summary>The refusal of an edit.</summary>
    public static HhsException Refusal(string why) => new(new(RejectCode.InvalidOperation, why));
}

/// <summary>Edits of a record's table: each row is a field.</summary>
internal sealed class FieldEdits(KeptTable table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override Task<IReadOnlyList<Run>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle seen, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<Run>>([.. edits.Select(RunOf)]);

    private static Run RunOf(Edit edit) => edit.IsEmpty ? new([edit])
        : new([edit], new EditedItem(edit).Value is { } value ? new RecordMessages.Set((edit.Key, value)) : new RecordMessages.Remove(edit.Key));
}

/// <summary>Edits of a log's table: each new row is a record, whose key is its entry.</summary>
internal sealed class LogEdits(KeptTable table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override Task<IReadOnlyList<Run>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle seen, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<Run>>([.. edits.Select(RunOf)]);

    /// <inheritdoc/>
    public override void Written(IReadOnlyList<Edit> run, ContentHash entry) => Renamed[run[0].Key] = entry.ToString();

    private Run RunOf(Edit edit) => edit.What != "insert" ? throw Refusal(TableRules.LogsGrow)
        : new([edit], new LogMessages.Append(new EditedItem(edit).ToElement(null, ArePlain) ?? throw Refusal(EditedItem.NoValue)));
}

/// <summary>Edits of a set's table. An element goes with the last row that has it.</summary>
/// <remarks>
/// Sets of the original have no room for names. So an edit's operations follow from the edits before it alone, and are the same entries after a kill.
/// </remarks>
internal sealed class SetEdits(KeptTable table) : EditPlanner(table)
{
    private readonly Dictionary<string, Literal> _rows = new(StringComparer.Ordinal);
    private readonly Dictionary<ContentHash, int> _holders = [];   // the number of rows with an element, for all that were looked up
    private readonly Dictionary<long, Run> _runs = [];

    /// <inheritdoc/>
    public override async Task SeeAsync(IReadOnlyList<Edit> edits, ObjectHandle shown, CancellationToken cancel)
    {
        Literal?[] added = [.. edits.Select(edit => new EditedItem(edit).ToElement(null, ArePlain))];
        var hashes = HashesIn(edits.Select(edit => edit.Key)).Concat(added.OfType<Literal>().Select(element => CanonicalJson.Hash(element)));
        var unknown = new TableMessages.FindElements([.. hashes.Where(hash => _holders.TryAdd(hash, 0))]);
        foreach (var element in await shown.AskAsync<IReadOnlyList<Literal>>(unknown, null, cancel).ConfigureAwait(false))
            Hold(CanonicalJson.Hash(element).ToString(), element);
        foreach (var (edit, element) in edits.Zip(added))
        {
            if (edit.What == "insert" && element is null) edit.Trouble ??= EditedItem.NoValue;
            if (edit.Trouble is not null) continue;
            var commands = new List<IObjectCommand>();
            if (_rows.Remove(edit.Key, out var old) && --_holders[CanonicalJson.Hash(old)] == 0) commands.Add(SetMessages.RemoveAny(old));
            Renamed.Remove(edit.Key);
            if (element is not null)
            {
                Renamed[edit.Key] = Hold(edit.Key, element).ToString();
                commands.Add(shown.TypeId == GrowSetType.Id ? new GrowSetMessages.Add(element) : new SetMessages.Add(element));
            }
            _runs[edit.Number] = new([edit], commands);
        }
    }

    /// <inheritdoc/>
    public override Task<IReadOnlyList<Run>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle seen, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<Run>>([.. edits.Select(edit => _runs[edit.Number])]);

    /// <summary>The keys that are hashes. All others are provisional.</summary>
    public static IEnumerable<ContentHash> HashesIn(IEnumerable<string> keys) =>
        keys.Where(key => ContentHash.TryParse(key, out _)).Select(key => ContentHash.Parse(key));

    private ContentHash Hold(string key, Literal element)
    {
        var hash = CanonicalJson.Hash(element);
        (_rows[key], _holders[hash]) = (element, _holders.GetValueOrDefault(hash) + 1);
        return hash;
    }
}
