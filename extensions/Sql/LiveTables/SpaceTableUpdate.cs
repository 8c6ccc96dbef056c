using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Syncs all tables of a space, within one database transaction.
/// All these tables show the same version, so no transaction of the space is ever partly visible.
/// </summary>
/// <param name="database">The database that contains the tables.</param>
/// <param name="definitions">The definitions of the tables.</param>
/// <param name="source">The space.</param>
/// <param name="author">The identity under which the edits are written.</param>
internal sealed class SpaceTableUpdate(TablesDatabase database, IReadOnlyList<TableDefinition> definitions, ObjectHandle source, KeyId author)
    : TableGroupUpdate(database, definitions, source)
{
    private readonly SpaceHandle _space = new(source, null);
    private readonly Dictionary<string, MemberEdits> _edited = new(StringComparer.Ordinal);
    private readonly Dictionary<TableUpdate, MemberRows> _wereEmpty = [];

    /// <inheritdoc/>
    /// <remarks>
    /// Always returns null, because there is no version with only these edits.
    /// The edits are written on top of the latest version, which can include changes of other writers.
    /// </remarks>
    protected override async Task<Position?> WriteEditsAsync(Position shown, CancellationToken cancel)
    {
        var edits = new List<Edit>();
        foreach (var table in Tables)
            for (long read = 0; EditStore.ReadAfter(Database, table.Definition, read) is [.., var last] chunk; read = last.Number) edits.AddRange(chunk);
        if (edits.Count == 0) return null;
        var byName = Tables.ToDictionary(table => table.Definition.Name, StringComparer.Ordinal);
        var names = edits.Select(edit => edit.Table).ToHashSet(StringComparer.Ordinal);
        names.UnionWith(names.SelectMany(name => byName[name].Definition.References).Select(reference => reference.Target).Where(byName.ContainsKey).ToList());
        TableUpdate[] tables = [.. names.Select(name => byName[name])];
        var members = await MembersAsync(tables, shown, cancel).ConfigureAwait(false);
        var snapshot = await _space.ReadAtAsync(shown, members, cancel).ConfigureAwait(false);
        foreach (var (table, member) in tables.Zip(members))
        {
            var keys = member is not ListMember ? []
                : await Source.AskAsync<IReadOnlyList<string>>(new TableMessages.GetItemNames(member.Id), shown, cancel).ConfigureAwait(false);
            _edited.Add(table.Definition.Name, new(table.Definition, member, snapshot, keys));
        }
        var (known, _) = await EditWriter.ReadNoncesAsync(Source, ShownVersion ?? Position.Empty, cancel).ConfigureAwait(false);
        var spaceEdits = new SpaceEdits(_space, _edited);
        await spaceEdits.WriteAsync(edits, known, cancel).ConfigureAwait(false);
        Database.OnStep?.Invoke(RoundStep.Written);
        foreach (var edit in edits) byName[edit.Table].RecordOutcome(edit, spaceEdits.Refused.GetValueOrDefault(edit.Number));
        return null;
    }

    /// <inheritdoc/>
    protected override async Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<TableUpdate> tables, Position at, CancellationToken cancel)
    {
        var members = await MembersAsync(tables, at, cancel).ConfigureAwait(false);
        var before = ShownVersion is null ? null : await _space.ReadAtAsync(ShownVersion, members, cancel).ConfigureAwait(false);
        var now = at.Equals(ShownVersion) ? before! : await _space.ReadAtAsync(at, members, cancel).ConfigureAwait(false);
        return [.. tables.Zip(members, RowsOf)];

        IObjectRows RowsOf(TableUpdate table, SpaceMember member)
        {
            if (table.Definition.Kind == RowKind.Value || MemberRows.Of(member, now, before) is not { } rows)
                return new ValueRows(table.Definition.Name, MemberRows.ValueOf(now, member));
            if (rows.WasEmpty) _wereEmpty[table] = rows;
            return member is ListMember && UsesStableKeys(table) ? new StableKeyRows(rows, Source, member.Id) : rows;
        }
    }

    /// <inheritdoc/>
    protected override async Task<Func<TableUpdate, bool>> ChangedAsync(Position to, CancellationToken cancel)
    {
        if (ShownVersion is null) return _ => true;
        var since = new ObjectMessages.Since(new ObjectMessages.Changes(), ShownVersion);
        var change = (await Source.AskAsync<ObjectMessages.Changed>(since, to, cancel).ConfigureAwait(false)).Change as SpaceDelta;
        await ReportLostAsync(change, cancel).ConfigureAwait(false);
        return table => change?.Members.Contains(table.Definition.Member!.Value) == true;
    }

    /// <inheritdoc/>
    protected override async Task PrepareForRowsAsync(TableUpdate table, IObjectRows rows, Position to, CancellationToken cancel)
    {
        if (_wereEmpty.TryGetValue(table, out var first))
        {
            // Columns are derived from rows, and this object had no rows before. It may have some now, so derive the columns again.
            // If it is still empty, add a column named value, so that users can insert the first row.
            var columns = new TableColumns(Database.NameOf, table.Definition.Columns);
            if (first.IsEmpty && columns.All.Count == 0) columns.AddBuiltIn([.. rows.BuiltInColumns, TableColumns.Value], ColumnValues.Texts);
            table.Definition = table.Definition with { PendingWork = PendingWork.Columns, Columns = columns.All };
        }
        if (!_edited.TryGetValue(table.Definition.Name, out var edited) || edited.Added.Count == 0) return;
        // Inserted rows have temporary keys, and writing the transaction does not return their permanent keys.
        // So match each inserted row to a new item of the object with the same values, and use that item's key.
        var existingKeys = table.Keys().ToHashSet(StringComparer.Ordinal);
        var added = edited.Added.Where(each => existingKeys.Contains(each.Key)).GroupBy(each => ValuesOf(RowOf.Element(each.Value)), each => each.Key)
            .ToDictionary(keys => keys.Key, keys => new Queue<string>(keys), StringComparer.Ordinal);
        await foreach (var row in rows.AllAsync(to, cancel).Where(row => !existingKeys.Contains(row.Key)).ConfigureAwait(false))
            if (added.TryGetValue(ValuesOf(row), out var keys) && keys.TryDequeue(out string? key)) table.FinalKeys[key] = row.Key;
    }

    private static string ValuesOf(Row row) =>
        string.Join(',', row.Cells!.Where(cell => cell.Role is ColumnRole.Item or ColumnRole.Property).Select(cell => $"{cell.Name}:{cell.Value}"));

    // Reports the SQL edits that were accepted at first, but were rolled back later because a concurrent transaction won a conflict.
    private async Task ReportLostAsync(SpaceDelta? change, CancellationToken cancel)
    {
        // A transaction that a conflict rolled back can take effect again when more entries arrive from peers.
        foreach (var wonAgain in (change?.Fates ?? []).Where(fate => fate is { Before.IsLive: false, After.IsLive: true }))
            EditStore.RecordWon(Database, wonAgain.Entry.ToString());
        var lost = (change?.Fates ?? []).Where(fate => fate is { After.IsLive: false } && fate.Before?.IsLive != false).Select(fate => fate.Entry);
        await foreach (var (entry, payload) in PayloadsAsync(lost, cancel).ConfigureAwait(false))
        {
            bool isOurs = payload.Text(SignedPayload.Author) == author.ToString();
            if (!isOurs || payload.Text(GuardedObject.Nonce)?.StartsWith(EditBatch.NoncePrefix, StringComparison.Ordinal) != true) continue;
            var explanation = await _space.ExplainAsync(entry, cancel).ConfigureAwait(false);
            string reason = SpaceText.Reason(explanation, id => TableOf(id) ?? id);
            if (explanation is { Verdict.Reason: SettledReason.ConditionFails, Winners.First: [var first, ..] })
            {
                var winner = await _space.ExplainAsync(first, cancel).ConfigureAwait(false);
                reason = $"{winner.Author} was first: "
                    + string.Join("; ", winner.Operations.Select(each => SpaceText.Operation(each.Member.Name, each.Payload)));
            }
            var rows = explanation.Operations.SelectMany(RowsOf).Distinct();
            EditStore.RecordOutcomes(Database,
                [.. rows.Select(row => new EditOutcome(new(row.Table, row.Key, row.What, EditFate.Lost, reason), entry.ToString()))]);
        }
    }

    private IEnumerable<(string Table, string Key, string What)> RowsOf((MemberDefinition Member, Literal.Map Payload) operation)
    {
        if (TableOf(operation.Member.Id.ToString()) is not { } table) return [];
        string statement = operation.Payload.Text("action") is "remove" or "delete" ? "delete" : "write";
        return operation.Member.Type.TypeId != RecordType.Id ? [(table, "", statement)]
            : RecordPayloads.FieldsOf(operation.Payload).Select(field => (table, StoredItem.Of(field).Key ?? field, statement));
    }

    private async IAsyncEnumerable<(ContentHash Entry, Literal.Map Payload)> PayloadsAsync(
        IEnumerable<ContentHash> entries, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var chunk in entries.Chunk(PayloadBatchSize))
        {
            var payloads = await Source.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(chunk), null, cancel).ConfigureAwait(false);
            foreach (var (entry, payload) in chunk.Zip(payloads)) if (payload is Literal.Map map) yield return (entry, map);
        }
    }

    private async Task<SpaceMember[]> MembersAsync(IEnumerable<TableUpdate> of, Position at, CancellationToken cancel)
    {
        var members = (await _space.At(at).MembersAsync(cancel).ConfigureAwait(false)).ToDictionary(member => member.Id);
        return [.. of.Select(table => table.Definition).Select(definition =>
            members.GetValueOrDefault(definition.Member!.Value) ?? new(definition.Member.Value, definition.Name, ""))];
    }

    private string? TableOf(string member) => Tables.FirstOrDefault(table => table.Definition.Member.ToString() == member)?.Definition.Name;

    private const int PayloadBatchSize = 1_000;
}
