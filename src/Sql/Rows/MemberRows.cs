using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Space;

namespace Hhs.Sql;

/// <summary>Reads an object inside a space as table rows.</summary>
internal sealed class MemberRows : IObjectRows
{
    private readonly SpaceMember _member;
    private readonly object? _held, _was;
    private readonly HashSet<string> _edited;

    private MemberRows(SpaceMember member, object? held, object? was, HashSet<string> edited) =>
        (_member, _held, _was, _edited, Kind) = (member, held, was, edited, KindOf(member, held));

    /// <summary>Returns the rows of an object in a space; null if the object is a single value. An object that no longer exists has no rows.</summary>
    /// <param name="member">The object in the space.</param>
    /// <param name="now">The current contents of the space.</param>
    /// <param name="before">The earlier contents of the space, if the caller needs the changed rows.</param>
    /// <param name="edited">The keys of rows that were edited in the table meanwhile, and must be reset to the contents of the space.</param>
    public static MemberRows? Of(SpaceMember member, SpaceSnapshot now, SpaceSnapshot? before = null, IEnumerable<string>? edited = null)
    {
        if (member is CounterMember or RegisterMember or TextMember) return null;
        object? held = now.PlainOf(member);
        return held is null or Literal && now.Members.Contains(member) ? null : new(member, held, before?.PlainOf(member), [.. edited ?? []]);
    }

    /// <summary>Returns the value of a counter, register or text in a space.</summary>
    public static Literal? ValueOf(SpaceSnapshot space, SpaceMember member) =>
        member is CounterMember ? ObjectRows.NumberOf(space.ValueOf(member)) : space.ValueOf(member);

    /// <inheritdoc/>
    public RowKind Kind { get; }

    /// <summary>Whether the object had no rows in the earlier snapshot, or there is no earlier snapshot.</summary>
    public bool AreFirst => _was is null or IReadOnlyCollection<object> { Count: 0 };

    /// <summary>Whether the object has no rows now.</summary>
    public bool AreNone => _held is null or IReadOnlyCollection<object> { Count: 0 };

    /// <inheritdoc/>
    public IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel) => RowsOf(_member, Kind, _held).ToAsyncEnumerable();

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> SinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult((KindOf(_member, _was) == Kind ? Changed() : null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<Disputed>> DisputedAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        var fields = (_held as IReadOnlyList<RecordField> ?? []).Where(field => field.IsDisputed);
        var all = Disputed.In(fields.Select(field => new Conflict(field.Name, field.Candidates)), Kind);
        return Task.FromResult<IReadOnlyList<Disputed>>([.. all.Where(each => keys?.Contains(each.Key) != false)]);
    }

    private IReadOnlyList<Row> Changed()
    {
        var (held, was) = (_held, _was);
        // An unchanged field keeps the same list of candidates, so a reference comparison skips most of a record.
        if (held is IReadOnlyList<RecordField> fields && was is IReadOnlyList<RecordField> before)
        {
            var old = before.ToDictionary(field => field.Name, field => field.Candidates, StringComparer.Ordinal);
            var differ = new HashSet<string>(_edited, StringComparer.Ordinal);
            differ.UnionWith(fields.Where(field => !old.Remove(field.Name, out var same) || !ReferenceEquals(same, field.Candidates)).Select(KeyOf));
            differ.UnionWith(before.Where(field => old.ContainsKey(field.Name)).Select(KeyOf));
            (held, was) = (fields.Where(field => differ.Contains(KeyOf(field))).ToList(), before.Where(field => differ.Contains(KeyOf(field))).ToList());
        }
        var shown = RowsOf(_member, Kind, was).ToDictionary(row => row.Key, StringComparer.Ordinal);
        var gone = shown.Keys.Concat(_edited).ToHashSet(StringComparer.Ordinal);
        var changed = new List<Row>();
        foreach (var row in RowsOf(_member, Kind, held))
            if (!gone.Remove(row.Key) || _edited.Contains(row.Key) || !shown[row.Key].Cells!.SequenceEqual(row.Cells!)) changed.Add(row);
        return [.. changed, .. gone.Select(key => new Row(key, null))];
    }

    private string KeyOf(RecordField field) => Kind == RowKind.Map ? StoredItem.Of(field.Name).Key! : field.Name;

    /// <summary>Finds the object in a space whose table has the given name, in the form SPACE_OBJECT. Returns null if there is none.</summary>
    public static async Task<(string Name, ContentHash Space, SpaceMember Member)?> FindAsync(HhsNode node, string table, CancellationToken cancel)
    {
        foreach (var (name, id) in SqlNames.In(node.Journal))
        {
            if (!CanBeIn(table, name)) continue;
            if ((await node.OpenAsync(id, cancel).ConfigureAwait(false)).TypeId != SpaceType.Id) continue;
            var members = await (await node.OpenSpaceAsync(id, cancel).ConfigureAwait(false)).MembersAsync(cancel).ConfigureAwait(false);
            var found = members.FirstOrDefault(member => TableOf(name, member.Name).Equals(table, StringComparison.OrdinalIgnoreCase));
            if (found is not null) return (name, id, found);
        }
        return null;
    }

    /// <summary>Returns whether the table's name starts with the prefix that the tables of this space have.</summary>
    public static bool CanBeIn(string table, string space) => table.StartsWith(TableOf(space, ""), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the table name for an object in a space.</summary>
    public static string TableOf(string space, string member) => SqlText.NameOf($"{space}_{member}");

    /// <summary>Returns the kind of an object in a space, judging by its contents.</summary>
    public static RowKind KindOf(SpaceMember member, object? held) => held switch
    {
        IReadOnlyList<RecordField> { Count: > 0 } fields when fields.All(field => StoredItem.Of(field.Name).Key is not null) => RowKind.Map,
        IReadOnlyList<LogRecord> => RowKind.Log,
        IReadOnlyList<Literal> => member is ListMember ? RowKind.List : RowKind.Set,
        _ => RowKind.Record,
    };

    private static IEnumerable<Row> RowsOf(SpaceMember member, RowKind kind, object? held) => held switch
    {
        IReadOnlyList<RecordField> fields when kind == RowKind.Map => StoredItem.From(fields).Select(item => RowOf.Item(item)),
        IReadOnlyList<RecordField> fields => fields.Select(RowOf.Field),
        IReadOnlyList<LogRecord> records => records.Select(RowOf.Record),
        IReadOnlyList<Literal> items when member is ListMember => items.Select(RowOf.Placed),
        IReadOnlyList<Literal> elements => elements.Select(RowOf.Element),
        _ => [],   // The object no longer exists.
    };
}
