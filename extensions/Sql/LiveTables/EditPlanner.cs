using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.GrowSet;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Batch of consecutive edits, with the operations that apply it. Either all operations are written, or none.</summary>
/// <param name="Edits">The edits.</param>
/// <param name="Commands">The operations; empty if the edits change nothing.</param>
internal sealed record EditBatch(IReadOnlyList<Edit> Edits, params IReadOnlyList<IObjectCommand> Commands)
{
    /// <summary>
    /// The identifier that is stored in each entry written for this batch.
    /// It contains the ids of the batch's first and last edit, so that a retry can tell that these edits are already applied.
    /// </summary>
    public string Nonce => $"{NoncePrefix}{Edits[0].Id[..IdDigits]}.{Edits[^1].Id[..IdDigits]}";

    /// <summary>
    /// The batch's operations, each labelled with the batch's identifier.
    /// The first operation also validates the later ones, and is refused if any of them would be. So a refusal never leaves the batch half written.
    /// </summary>
    public IEnumerable<IObjectCommand> MarkedCommands => Commands.Select((command, i) =>
        new ObjectMessages.Marked(Nonce, i == 0 && Commands.Count > 1 ? new TableMessages.Leading(command, [.. Commands.Skip(1)]) : command));

    /// <summary>The prefix of the nonce (a unique identifier) in each entry that was written for an SQL edit.</summary>
    public const string NoncePrefix = CopiedSqlEdits.NoncePrefix;

    /// <summary>The number of leading hex digits of an edit's id that are copied into the batch's identifier, <c>Nonce</c>.</summary>
    public const int IdDigits = 16;
}

/// <summary>Translates the edits of one table into operations. Each type of object has its own subclass.</summary>
/// <param name="table">The table.</param>
internal abstract class EditPlanner(TableUpdate table)
{
    /// <summary>
    /// Whether all pending edits of the table must be applied in the same database transaction.
    /// This is true for lists and sets, whose rows are consistent with the object only after the last edit.
    /// </summary>
    public bool NeedsAllEdits => table.Definition.Kind is RowKind.List or RowKind.Set;

    /// <summary>
    /// Whether a written number is applied as an increment (the new value minus the old one), as for a counter.
    /// Such an edit remains correct even if an earlier edit of the number was refused.
    /// </summary>
    public virtual bool AppliesDifferences => false;

    /// <summary>Whether new items are simple values, such as strings or numbers, and have no properties.</summary>
    protected bool ArePlain { get; } = table.Definition.ArePlain;

    /// <summary>Maps an edited row's key in SQL to its permanent key, which the object assigns.</summary>
    protected Dictionary<string, string> FinalKeys => table.FinalKeys;

    /// <summary>
    /// Lets a subclass collect state from newly read edits before they are translated. Each edit is passed once and in order, even if it is refused later.
    /// </summary>
    /// <param name="edits">The next edits.</param>
    /// <param name="shown">The object at the version that the table shows.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public virtual Task InspectAsync(IReadOnlyList<Edit> edits, ObjectHandle shown, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>
    /// Translates edits into batches of operations. It translates at least the first edit, and may stop early.
    /// The caller passes the remaining edits again later.
    /// </summary>
    /// <param name="edits">The edits.</param>
    /// <param name="current">The object with all earlier edits applied.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">An edit cannot be translated into an operation.</exception>
    public abstract Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel);

    /// <summary>
    /// Notifies a subclass that a batch of edits is written to the object. <paramref name="entry"/> is the batch's first entry.
    /// This is also called for a batch that was written before a crash.
    /// </summary>
    public virtual void OnWritten(IReadOnlyList<Edit> batch, ContentHash entry)
    {
    }

    /// <summary>Creates the exception that refuses an edit or a request.</summary>
    public static HhsException Refusal(string reason) => new(new(RejectCode.InvalidOperation, reason));
}

/// <summary>Translates the edits of a record's table, in which each row is a field.</summary>
internal sealed class FieldEdits(TableUpdate table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<EditBatch>>([.. edits.Select(BatchOf)]);

    private static EditBatch BatchOf(Edit edit) => edit.IsEmpty ? new([edit])
        : new([edit], new EditedItem(edit).Value is { } value ? new RecordMessages.Set((edit.Key, value)) : new RecordMessages.Remove(edit.Key));
}

/// <summary>Translates the edits of a log's table. Each new row is appended to the log, and the hash of its entry becomes its key.</summary>
internal sealed class LogEdits(TableUpdate table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<EditBatch>>([.. edits.Select(BatchOf)]);

    /// <inheritdoc/>
    public override void OnWritten(IReadOnlyList<Edit> batch, ContentHash entry) => FinalKeys[batch[0].Key] = entry.ToString();

    private EditBatch BatchOf(Edit edit) => edit.Statement != "insert" ? throw Refusal(TableRules.LogDeleteError)
        : new([edit], new LogMessages.Append(new EditedItem(edit).ToElement(null, ArePlain) ?? throw Refusal(EditedItem.NoValueError)));
}

/// <summary>
/// Translates the edits of a set's table into operations. Several rows can contain the same element, which is removed only with the last of them.
/// </summary>
/// <remarks>
/// After a crash, an edit must not be applied twice.
/// Other types mark each entry with an edit id, but the set format of the TypeScript implementation has no field for that.
/// So this translation depends only on the edit and the edits before it. A retry then produces identical entries, which are stored only once.
/// </remarks>
internal sealed class SetEdits(TableUpdate table) : EditPlanner(table)
{
    private readonly Dictionary<string, Literal> _rows = new(StringComparer.Ordinal);
    // The number of rows that contain each element, for the elements that were looked up.
    private readonly Dictionary<ContentHash, int> _rowCounts = [];
    private readonly Dictionary<long, EditBatch> _batches = [];

    /// <inheritdoc/>
    public override async Task InspectAsync(IReadOnlyList<Edit> edits, ObjectHandle shown, CancellationToken cancel)
    {
        Literal?[] added = [.. edits.Select(edit => new EditedItem(edit).ToElement(null, ArePlain))];
        var hashes = HashesIn(edits.Select(edit => edit.Key)).Concat(added.OfType<Literal>().Select(element => CanonicalJson.Hash(element)));
        var unknown = new TableMessages.FindElements([.. hashes.Where(hash => _rowCounts.TryAdd(hash, 0))]);
        foreach (var element in await shown.AskAsync<IReadOnlyList<Literal>>(unknown, null, cancel).ConfigureAwait(false))
            AddRow(CanonicalJson.Hash(element).ToString(), element);
        foreach (var (edit, element) in edits.Zip(added))
        {
            if (edit.Statement == "insert" && element is null) edit.Error ??= EditedItem.NoValueError;
            if (edit.Error is not null) continue;
            var commands = new List<IObjectCommand>();
            if (_rows.Remove(edit.Key, out var old) && --_rowCounts[CanonicalJson.Hash(old)] == 0) commands.Add(SetMessages.RemoveAny(old));
            FinalKeys.Remove(edit.Key);
            if (element is not null)
            {
                FinalKeys[edit.Key] = AddRow(edit.Key, element).ToString();
                commands.Add(shown.TypeId == GrowSetType.Id ? new GrowSetMessages.Add(element) : new SetMessages.Add(element));
            }
            _batches[edit.Number] = new([edit], commands);
        }
    }

    /// <inheritdoc/>
    public override Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<EditBatch>>([.. edits.Select(edit => _batches[edit.Number])]);

    /// <summary>
    /// Returns the row keys that parse as hashes. The other keys are temporary keys of newly inserted rows, which the object does not know.
    /// </summary>
    public static IEnumerable<ContentHash> HashesIn(IEnumerable<string> keys) =>
        keys.Where(key => ContentHash.TryParse(key, out _)).Select(key => ContentHash.Parse(key));

    private ContentHash AddRow(string key, Literal element)
    {
        var hash = CanonicalJson.Hash(element);
        (_rows[key], _rowCounts[hash]) = (element, _rowCounts.GetValueOrDefault(hash) + 1);
        return hash;
    }
}
