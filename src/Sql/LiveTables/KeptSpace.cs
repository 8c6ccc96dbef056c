using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Sql.Kept;

/// <summary>Updates the tables of a space during one round. All tables show the same version, so no transaction is ever partly visible.</summary>
/// <param name="database">The database that contains the tables.</param>
/// <param name="notes">The definitions of the tables.</param>
/// <param name="source">The space.</param>
/// <param name="author">The identity under which the edits are written.</param>
internal sealed class KeptSpace(TablesDatabase database, IReadOnlyList<TableNote> notes, ObjectHandle source, KeyId author)
    : KeptTables(database, notes, source)
{
    private readonly SpaceHandle _space = new(source, null);
    private readonly Dictionary<string, MemberEdits> _edited = new(StringComparer.Ordinal);
    private readonly Dictionary<KeptTable, MemberRows> _wereEmpty = [];

    /// <inheritdoc/>
    /// <remarks>Always returns null. A transaction is based on the latest version of the space, so no version contains only the table's own edits.</remarks>
    protected override async Task<Position?> WriteAsync(Position shown, CancellationToken cancel)
    {
        var edits = new List<Edit>();
        foreach (var table in Tables)
            for (long read = 0; Edits.After(Database, table.Note, read) is [.., var last] some; read = last.Number) edits.AddRange(some);
        if (edits.Count == 0) return null;
        var byName = Tables.ToDictionary(table => table.Note.Name, StringComparer.Ordinal);
        var names = edits.Select(edit => edit.Table).ToHashSet(StringComparer.Ordinal);
        names.UnionWith(names.SelectMany(name => byName[name].Note.References).Select(reference => reference.Target).Where(byName.ContainsKey).ToList());
        KeptTable[] tables = [.. names.Select(name => byName[name])];
        var members = await MembersAsync(tables, shown, cancel).ConfigureAwait(false);
        var then = await _space.ReadAtAsync(shown, members, cancel).ConfigureAwait(false);
        foreach (var (table, member) in tables.Zip(members))
        {
            var keys = member is not ListMember ? []
                : await Source.AskAsync<IReadOnlyList<string>>(new TableMessages.GetItemNames(member.Id), shown, cancel).ConfigureAwait(false);
            _edited.Add(table.Note.Name, new(table.Note, member, then, keys));
        }
        var (known, _) = await EditWriter.NamesAsync(Source, Shown ?? Position.Empty, cancel).ConfigureAwait(false);
        var taken = new SpaceEdits(_space, _edited);
        await taken.WriteAsync(edits, known, cancel).ConfigureAwait(false);
        Database.Stepped?.Invoke(RoundStep.Written);
        foreach (var edit in edits) byName[edit.Table].Settle(edit, taken.Refused.GetValueOrDefault(edit.Number));
        return null;
    }

    /// <inheritdoc/>
    protected override async Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<KeptTable> tables, Position at, CancellationToken cancel)
    {
        var members = await MembersAsync(tables, at, cancel).ConfigureAwait(false);
        var before = Shown is null ? null : await _space.ReadAtAsync(Shown, members, cancel).ConfigureAwait(false);
        var now = at.Equals(Shown) ? before! : await _space.ReadAtAsync(at, members, cancel).ConfigureAwait(false);
        return [.. tables.Zip(members, RowsOf)];

        IObjectRows RowsOf(KeptTable table, SpaceMember member)
        {
            if (table.Note.Kind == RowKind.Value || MemberRows.Of(member, now, before) is not { } rows)
                return new ValueRows(table.Note.Name, MemberRows.ValueOf(now, member));
            if (rows.AreFirst) _wereEmpty[table] = rows;
            return member is ListMember && IsNamed(table) ? new NamedRows(rows, Source, member.Id) : rows;
        }
    }

    /// <inheritdoc/>
    protected override async Task<Func<KeptTable, bool>> ChangedAsync(Position to, CancellationToken cancel)
    {
        if (Shown is null) return _ => true;
        var since = new ObjectMessages.Since(new ObjectMessages.Changes(), Shown);
        var change = (await Source.AskAsync<ObjectMessages.Changed>(since, to, cancel).ConfigureAwait(false)).Change as SpaceDelta;
        await TellLostAsync(change, cancel).ConfigureAwait(false);
        return table => change?.Members.Contains(table.Note.Part!.Value) == true;
    }

    /// <inheritdoc/>
    protected override async Task ReadyAsync(KeptTable table, IObjectRows rows, Position to, CancellationToken cancel)
    {
        if (_wereEmpty.TryGetValue(table, out var first))
        {
            // The table of an empty object gets its columns from the first row that arrives.
            // Until then it has a value column, so that users can insert that row.
            var columns = new TableColumns(Database.NameOf, table.Note.Columns);
            if (first.AreNone && columns.All.Count == 0) columns.Open([.. rows.Columns, TableColumns.Value], ColumnValues.Texts);
            table.Note = table.Note with { Owed = Owed.Columns, Columns = columns.All };
        }
        if (!_edited.TryGetValue(table.Note.Name, out var edited) || edited.Added.Count == 0) return;
        // The space does not report the keys that it assigns. So each inserted row takes the key of a new row with the same values.
        var there = table.Keys().ToHashSet(StringComparer.Ordinal);
        var added = edited.Added.Where(each => there.Contains(each.Key)).GroupBy(each => ValuesOf(RowOf.Element(each.Value)), each => each.Key)
            .ToDictionary(keys => keys.Key, keys => new Queue<string>(keys), StringComparer.Ordinal);
        await foreach (var row in rows.AllAsync(to, cancel).Where(row => !there.Contains(row.Key)).ConfigureAwait(false))
            if (added.TryGetValue(ValuesOf(row), out var keys) && keys.TryDequeue(out string? key)) table.Renamed[key] = row.Key;
    }

    private static string ValuesOf(Row row) =>
        string.Join(',', row.Cells!.Where(cell => cell.Role is ColumnRole.Item or ColumnRole.Property).Select(cell => $"{cell.Name}:{cell.Value}"));

    // Reports the edits that were accepted, but have since lost to a concurrent transaction.
    private async Task TellLostAsync(SpaceDelta? change, CancellationToken cancel)
    {
        // A transaction that has lost can win again when more entries arrive.
        foreach (var back in (change?.Fates ?? []).Where(fate => fate is { Before.IsLive: false, After.IsLive: true }))
            Edits.Restore(Database, back.Entry.ToString());
        var lost = (change?.Fates ?? []).Where(fate => fate is { After.IsLive: false } && fate.Before?.IsLive != false).Select(fate => fate.Entry);
        await foreach (var (entry, payload) in PayloadsAsync(lost, cancel).ConfigureAwait(false))
        {
            bool isOurs = payload.Text(SignedPayload.Author) == author.ToString();
            if (!isOurs || payload.Text(GuardedObject.Nonce)?.StartsWith(Run.Mark, StringComparison.Ordinal) != true) continue;
            var account = await _space.ExplainAsync(entry, cancel).ConfigureAwait(false);
            string why = SpaceText.Reason(account, id => TableOf(id) ?? id);
            if (account is { Verdict.Reason: SettledReason.ConditionFails, Winners.First: [var first, ..] })
            {
                var winner = await _space.ExplainAsync(first, cancel).ConfigureAwait(false);
                why = $"{winner.Author} was first: {string.Join("; ", winner.Operations.Select(each => SpaceText.Operation(each.Member.Name, each.Payload)))}";
            }
            var rows = account.Operations.SelectMany(RowsOf).Distinct();
            Edits.Settle(Database, [.. rows.Select(row => new Fate(new(row.Table, row.Key, row.What, EditFate.Lost, why), entry.ToString()))]);
        }
    }

    private IEnumerable<(string Table, string Key, string What)> RowsOf((MemberDefinition Member, Literal.Map Payload) done)
    {
        if (TableOf(done.Member.Id.ToString()) is not { } table) return [];
        string what = done.Payload.Text("action") is "remove" or "delete" ? "delete" : "write";
        return done.Member.Type.TypeId != RecordType.Id ? [(table, "", what)]
            : RecordPayloads.FieldsOf(done.Payload).Select(field => (table, StoredItem.Of(field).Key ?? field, what));
    }

    private async IAsyncEnumerable<(ContentHash Entry, Literal.Map Payload)> PayloadsAsync(
        IEnumerable<ContentHash> entries, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var some in entries.Chunk(PayloadsAtOnce))
        {
            var payloads = await Source.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(some), null, cancel).ConfigureAwait(false);
            foreach (var (entry, payload) in some.Zip(payloads)) if (payload is Literal.Map map) yield return (entry, map);
        }
    }

    private async Task<SpaceMember[]> MembersAsync(IEnumerable<KeptTable> of, Position at, CancellationToken cancel)
    {
        var members = (await _space.At(at).MembersAsync(cancel).ConfigureAwait(false)).ToDictionary(member => member.Id);
        return [.. of.Select(table => table.Note).Select(note => members.GetValueOrDefault(note.Part!.Value) ?? new(note.Part.Value, note.Name, ""))];
    }

    private string? TableOf(string member) => Tables.FirstOrDefault(table => table.Note.Part.ToString() == member)?.Note.Name;

    private const int PayloadsAtOnce = 1_000;
}
