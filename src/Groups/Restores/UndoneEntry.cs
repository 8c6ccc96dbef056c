using Hhs.Model.Types.Record;

namespace Hhs.Groups;

/// <summary>The subjects of an <see cref="UndoneEntry"/>. The numbers are stored.</summary>
internal enum UndoneKind { Item, Rules, Right, Notice }

/// <summary>Something that was final on a branch which this device has left. Source: docs/protocol/groups.md#undone-writes.</summary>
/// <param name="Kind">The subject.</param>
/// <param name="Map">The map of an item.</param>
/// <param name="Key">The key of an item, or the person of a right.</param>
/// <param name="Value">The item or null if it was deleted, the text of the rules, the name of the right, or the end of a notice's sentence.</param>
internal sealed record UndoneEntry(UndoneKind Kind, string Map, string Key, Literal? Value)
{
    /// <summary>True if an undone write has incremented the item. An equal value then proves nothing: both branches may have raised it.</summary>
    public bool IsCounted { get; init; }

    public ContentHash Id => field == default ? field = ContentHash.Of(Subject.Written) : field;

    public string Reason => Kind switch
    {
        UndoneKind.Item when Value is null => $"{EntryJudge.WentBack} the deletion of this item.",
        UndoneKind.Item => $"{EntryJudge.WentBack} this version of the item.",
        UndoneKind.Rules => $"{EntryJudge.WentBack} these rules.",
        UndoneKind.Right when Value!.Equals(NameOf(Right.None)) => $"{EntryJudge.WentBack} the removal of {Key}.",
        UndoneKind.Right => $"{EntryJudge.WentBack} the right of {Key} to {((Literal.String)Value).Value}.",
        _ => $"{EntryJudge.WentBack} {((Literal.String)Value!).Value}.",
    };

    public static UndoneEntry OfRight(KeyId person, Right right) => new(UndoneKind.Right, "", $"{person}", NameOf(right));

    public static UndoneEntry Notice(string what) => new(UndoneKind.Notice, "", "", what);

    public static UndoneEntry Read(FieldReader reader) =>
        new((UndoneKind)reader.Byte(), reader.Text(), reader.Text(), reader.Bytes() is { IsEmpty: false } json ? LiteralReader.ReadTrusted(json.Span) : null)
        {
            IsCounted = reader.Flag(),
        };

    public byte[] ToBytes() => Subject.Flag(IsCounted).ToArray();

    /// <summary>Returns the value that the subject has in the line.</summary>
    public Literal? ValueIn(GroupItems items, Roster roster) => Kind switch
    {
        UndoneKind.Item => items[Map]?[Key],
        UndoneKind.Rules => items.Rules.Text,
        UndoneKind.Right => NameOf(roster.RightOf(KeyId.Parse(Key))),
        _ => null,
    };

    public bool IsMetBy(Literal? present) => Equals(Value, present) && !(IsCounted && Value is not null);

    /// <summary>Returns the write that puts an item or the rules back. For any other subject, it has no operations.</summary>
    /// <param name="present">The result of <see cref="ValueIn"/>, which the write requires of an item.</param>
    public Literal.Map ToTransaction(Literal? present) => Kind switch
    {
        UndoneKind.Item => SpacePayloads.Transact([ConditionOn(present as Literal.Map)], [(Map, Operation)], isReviewed: true),
        UndoneKind.Rules => GroupPayloads.Rules(((Literal.String)Value!).Value),
        _ => SpacePayloads.Transact([], [], isReviewed: true),
    };

    private FieldWriter Subject => new FieldWriter().Byte((int)Kind).Text(Map).Text(Key).Bytes(Value is null ? [] : JsonText.Write(Value));

    private Literal.Map Operation => Value is Literal.Map item ? GroupPayloads.Put(Key, item) : GroupPayloads.Delete(Key);

    private static Literal NameOf(Right right) => right == Right.None ? "" : Rights.NameOf(right);

    // Of a very large item, only the smaller properties fit into a condition. Under a long key, only those with short names do.
    private Literal.Map ConditionOn(Literal.Map? present)
    {
        if (present is null) return SpacePayloads.Condition(Map, "absent", ItemLayout.Field(Key, ""));
        var names = present.Entries.ToArray().Concat((Value as Literal.Map ?? present).Entries.ToArray()).Select(property => property.Key).Distinct();
        var fields = names.Select(name => KeyValuePair.Create(ItemLayout.Field(Key, name), present[name] ?? ItemMap.Null))
            .Where(field => RecordPayloads.IsName(field.Key));
        int bytes = 0;
        var fitting = fields.OrderBy(SizeOf).TakeWhile(field => (bytes += SizeOf(field)) <= ConditionBytesMax).Take(FieldsMax - 1);
        return SpacePayloads.Condition(Map, "equals", Literal.Map.FromPairs([new(ItemLayout.Field(Key, ""), true), .. fitting]));

        static int SizeOf(KeyValuePair<string, Literal> field) => JsonText.Write(Literal.Map.FromPairs([field])).Length;
    }

    private const int FieldsMax = 64, ConditionBytesMax = 120_000;
}
