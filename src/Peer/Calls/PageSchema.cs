using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Finds the properties of a page's query in the server's schema, and in the argument <c>compareAs</c>.</summary>
/// <remarks>Create it on the event loop. A declared kind wins over the server's. Source: docs/protocol/login.md.</remarks>
internal sealed class PageSchema
{
    private readonly Literal.Array? _classes;
    private readonly string? _table;
    private readonly Dictionary<string, PropertyKind> _declared = new(StringComparer.Ordinal);

    public PageSchema(CallArguments call)
    {
        _classes = LoginCalls.SchemaOf(call);
        _table = call.TextOrNull("table");
        foreach (var (name, kind) in (call.Has("compareAs") ? call.Map("compareAs") : Literal.Map.Empty).Entries)
        {
            _declared[name] = PropertyKind.Parse(kind) ?? throw CallArguments.InvalidArgument($"compareAs.{Reject.Excerpt(name)}",
                "is to be 'number', 'dateTime', 'time' or 'guid', or the names of an enum in their order");
        }
    }

    /// <summary>Returns the field for a path such as <c>address.city</c>. It is untyped if the property is neither described nor declared.</summary>
    public ItemField FieldOf(string[] path)
    {
        var described = FindDescribed(TableEntry, path) ?? FindDescribed(ItemEntry, path);
        if (_declared.GetValueOrDefault(string.Join('.', path)) is not { } kind) return described ?? (ItemField)new UntypedField(path);
        return described?.As(kind) ?? new PageField([.. path.Select(name => new PageField.Step([name]))], kind);
    }

    // A table has a class for those of its columns whose kind differs in another table.
    private Literal.Map TableEntry => ClassOf(ItemEntry)?[$"{_table}:"] as Literal.Map ?? Literal.Map.Empty;

    private PageField? FindDescribed(Literal.Map property, string[] path)
    {
        var steps = new PageField.Step[path.Length];
        for (int i = 0; i < path.Length; i++)
        {
            if (ClassOf(property) is not { } outer || FindProperty(outer, path[i]) is not var (facts, step)) return null;
            (property, steps[i]) = (facts, step);
        }
        return new(steps, PropertyKind.Parse(property["kind"]));
    }

    private Literal.Map? ClassOf(Literal.Map property) =>
        property["class"] is Literal.Number { Value: >= 0 and var index } && index < _classes?.Items.Length ? _classes.Items[(int)index] as Literal.Map : null;

    private static (Literal.Map Facts, PageField.Step Step)? FindProperty(Literal.Map outer, string name)
    {
        if (outer[AnyKey] is Literal.Map element) return (element, new([name]));
        // C# ignores the case of a name, unless that would confuse two properties.
        var namesakes = Array.FindAll(outer.Entries.ToArray(), property => property.Key.Equals(name, StringComparison.OrdinalIgnoreCase));
        bool ignoresCase = namesakes.Length == 1;
        if ((ignoresCase ? namesakes[0].Value : outer[name]) is not Literal.Map facts) return null;
        var former = (facts["formerNames"] as Literal.Array)?.Items.ToArray().OfType<Literal.String>().Select(text => text.Value) ?? [];
        return (facts, new([name, .. former], ignoresCase, facts["default"]));
    }

    private const string AnyKey = "";
    private static readonly Literal.Map ItemEntry = Literal.Map.Of(("class", 0));
}
