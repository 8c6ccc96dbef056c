namespace Hhs.Model;

/// <summary>The part of a file of rules that all its expressions share: the names of <c>let</c>, and the features that the expressions use.</summary>
/// <remarks>A name is parsed once, and its uses share the result. So names that double each other need no more memory than their texts.</remarks>
/// <param name="texts">The expression of each name.</param>
internal sealed class RuleContext(SortedList<string, string> texts)
{
    private readonly Dictionary<string, ParsedRule?> _parsed = new(StringComparer.Ordinal);   // Null while the name is being parsed.

    /// <summary>The lowest format of a group that has all the syntax read so far.</summary>
    public int Format { get; set; } = 1;

    /// <summary>The properties that <c>where</c> names.</summary>
    public HashSet<(string Map, string Field)> Searched { get; } = [];

    /// <inheritdoc cref="RuleBook.ReadMaps"/>
    public HashSet<string?> ReadMaps { get; } = [];

    /// <summary>The names of <c>let</c>.</summary>
    public IEnumerable<string> Names => texts.Keys;

    public bool Defines(string name) => texts.ContainsKey(name);

    /// <summary>Returns the expression of a name, or null if it is malformed.</summary>
    /// <param name="name">A name of <c>let</c>.</param>
    /// <param name="depth">The nesting at which the name is used. It bounds the recursion through names that are not parsed yet.</param>
    /// <param name="why">The mistake.</param>
    public ParsedRule? Parse(string name, int depth, out Reject why)
    {
        why = default;
        if (_parsed.TryAdd(name, null)) return _parsed[name] = RuleParser.TryParse(texts[name], this, depth, out why);
        if (_parsed[name] is null) why = new(RejectCode.Malformed, "the name refers to itself");
        return _parsed[name];
    }
}

/// <summary>An expression, with the number of levels that it nests.</summary>
internal sealed record ParsedRule(RuleExpression Expression, int Depth);
