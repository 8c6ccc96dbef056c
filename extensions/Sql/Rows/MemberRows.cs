using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Reads one member of a space as table rows.</summary>
internal sealed class MemberRows : IObjectRows
{
    private readonly SpaceMember _member;
    private readonly object? _contents, _previous;
    private readonly HashSet<string> _edited;

    private MemberRows(SpaceMember member, object? contents, object? previous, HashSet<string> edited) =>
        (_member, _contents, _previous, _edited, Kind) = (member, contents, previous, edited, KindOf(member, contents));

    /// <summary>
    /// Returns the rows of one member of a space; null if the member is a single value, such as a counter.
    /// A member that no longer exists has no rows.
    /// </summary>
    /// <param name="member">The object in the space.</param>
    /// <param name="now">The current contents of the space.</param>
    /// <param name="before">The earlier contents of the space, if the caller needs the changed rows.</param>
    /// <param name="edited">The keys of rows that were edited in the table meanwhile, and must be reset to the contents of the space.</param>
    public static MemberRows? Of(SpaceMember member, SpaceSnapshot now, SpaceSnapshot? before = null, IEnumerable<string>? edited = null)
    {
        if (member is CounterMember or RegisterMember or TextMember) return null;
        object? contents = now.PlainOf(member);
        return contents is null or Literal && now.Members.Contains(member) ? null : new(member, contents, before?.PlainOf(member), [.. edited ?? []]);
    }

    /// <summary>Returns the value of a counter, register or text in a space.</summary>
    public static Literal? ValueOf(SpaceSnapshot space, SpaceMember member) =>
        member is CounterMember ? ObjectRows.NumberOf(space.ValueOf(member)) : space.ValueOf(member);

    /// <inheritdoc/>
    public RowKind Kind { get; }

    /// <summary>Whether the object had no rows in the earlier snapshot, or there is no earlier snapshot.</summary>
    public bool WasEmpty => _previous is null or IReadOnlyCollection<object> { Count: 0 };

    /// <summary>Whether the object has no rows now.</summary>
    public bool IsEmpty => _contents is null or IReadOnlyCollection<object> { Count: 0 };

    /// <inheritdoc/>
    public IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel) => RowsOf(_member, Kind, _contents).ToAsyncEnumerable();

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> ChangedSinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult((KindOf(_member, _previous) == Kind ? ChangedRows() : null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<CellConflict>> ConflictsAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        var fields = (_contents as IReadOnlyList<RecordField> ?? []).Where(field => field.IsDisputed);
        var all = CellConflict.From(fields.Select(field => new Conflict(field.Name, field.Candidates)), Kind);
        return Task.FromResult<IReadOnlyList<CellConflict>>([.. all.Where(each => keys?.Contains(each.Key) != false)]);
    }

    private IReadOnlyList<Row> ChangedRows()
    {
        var (contents, previous) = (_contents, _previous);
        // Narrow the comparison to the fields that may have changed.
        // An unchanged field has the same Candidates instance in both snapshots, so comparing references rules out most fields cheaply.
        if (contents is IReadOnlyList<RecordField> fields && previous is IReadOnlyList<RecordField> before)
        {
            var old = before.ToDictionary(field => field.Name, field => field.Candidates, StringComparer.Ordinal);
            var changedKeys = new HashSet<string>(_edited, StringComparer.Ordinal);
            changedKeys.UnionWith(fields.Where(field => !old.Remove(field.Name, out var same) || !ReferenceEquals(same, field.Candidates)).Select(KeyOf));
            changedKeys.UnionWith(before.Where(field => old.ContainsKey(field.Name)).Select(KeyOf));
            (contents, previous) = (fields.Where(field => changedKeys.Contains(KeyOf(field))).ToList(),
                before.Where(field => changedKeys.Contains(KeyOf(field))).ToList());
        }
        var shown = RowsOf(_member, Kind, previous).ToDictionary(row => row.Key, StringComparer.Ordinal);
        var deleted = shown.Keys.Concat(_edited).ToHashSet(StringComparer.Ordinal);
        var changed = new List<Row>();
        foreach (var row in RowsOf(_member, Kind, contents))
            if (!deleted.Remove(row.Key) || _edited.Contains(row.Key) || !shown[row.Key].Cells!.SequenceEqual(row.Cells!)) changed.Add(row);
        return [.. changed, .. deleted.Select(key => new Row(key, null))];
    }

    private string KeyOf(RecordField field) => Kind == RowKind.Map ? StoredItem.Of(field.Name).Key! : field.Name;

    /// <summary>
    /// Finds the object that a table name such as <c>theatre_seats</c> refers to: the member <c>seats</c> of the space
    /// <c>theatre</c>. Returns null if there is none.
    /// </summary>
    public static async Task<(string Name, ContentHash Space, SpaceMember Member)?> FindAsync(HhsNode node, string table, CancellationToken cancel)
    {
        foreach (var (name, id) in SqlNames.All(node.Journal))
        {
            if (!HasSpacePrefix(table, name)) continue;
            if ((await node.OpenAsync(id, cancel).ConfigureAwait(false)).TypeId != SpaceType.Id) continue;
            var members = await (await node.OpenAsync<SpaceHandle>(id, cancel).ConfigureAwait(false)).MembersAsync(cancel).ConfigureAwait(false);
            var found = members.FirstOrDefault(member => TableOf(name, member.Name).Equals(table, StringComparison.OrdinalIgnoreCase));
            if (found is not null) return (name, id, found);
        }
        return null;
    }

    /// <summary>
    /// Returns whether a table could belong to a space, judging by its name.
    /// For the space <c>theatre</c>, the name must start with <c>theatre_</c>.
    /// </summary>
    public static bool HasSpacePrefix(string table, string space) => table.StartsWith(TableOf(space, ""), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the table name for a member of a space. It joins the two names, as in <c>theatre_seats</c>.</summary>
    public static string TableOf(string space, string member) => SqlText.NameOf($"{space}_{member}");

    /// <summary>Returns whether a member of a space is a map, list, record, log or set, judging by its contents.</summary>
    public static RowKind KindOf(SpaceMember member, object? contents) => contents switch
    {
        IReadOnlyList<RecordField> { Count: > 0 } fields when fields.All(field => StoredItem.Of(field.Name).Key is not null) => RowKind.Map,
        IReadOnlyList<LogRecord> => RowKind.Log,
        IReadOnlyList<Literal> => member is ListMember ? RowKind.List : RowKind.Set,
        _ => RowKind.Record,
    };

    private static IEnumerable<Row> RowsOf(SpaceMember member, RowKind kind, object? contents) => contents switch
    {
        IReadOnlyList<RecordField> fields when kind == RowKind.Map => StoredItem.From(fields).Select(item => RowOf.Item(item)),
        IReadOnlyList<RecordField> fields => fields.Select(RowOf.Field),
        IReadOnlyList<LogRecord> records => records.Select(RowOf.Record),
        IReadOnlyList<Literal> items when member is ListMember => items.Select(RowOf.ByPosition),
        IReadOnlyList<Literal> elements => elements.Select(RowOf.Element),
        _ => [],   // The object no longer exists.
    };
}
