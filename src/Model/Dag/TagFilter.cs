namespace Hhs.Model.Dag;

/// <summary>An immutable filter for log queries. It matches the entries that have all listed tags and all listed tag keys.</summary>
/// <remarks>An empty filter matches every entry. Source: docs/protocol/entries.md#covers.</remarks>
public sealed class TagFilter
{
    private readonly Tag[] _tags;
    private readonly string[] _keys;

    private TagFilter(Tag[] tags, string[] keys) => (_tags, _keys) = (tags, keys);

    /// <summary>The filter that matches every entry.</summary>
    public static readonly TagFilter Any = new([], []);

    /// <summary>
    /// Returns a filter for entries that have all the given index tags. The protocol's TypeScript implementation calls this <c>containsValues</c>.
    /// </summary>
    public static TagFilter Of(params ReadOnlySpan<Tag> tags) => new(tags.ToArray(), []);

    /// <summary>
    /// Returns a filter for entries that have an index tag with each of the keys. The protocol's TypeScript implementation calls this <c>containsKeys</c>.
    /// </summary>
    public static TagFilter OfKeys(params ReadOnlySpan<string> keys) => new([], keys.ToArray());

    /// <summary>Returns a copy of this filter that also requires a tag with the key.</summary>
    public TagFilter WithKey(string key) => new(_tags, [.. _keys, key]);

    /// <summary>Returns a copy of this filter that also requires the tag.</summary>
    public TagFilter With(Tag tag) => new([.. _tags, tag], _keys);

    /// <summary>The required tags.</summary>
    public ReadOnlySpan<Tag> Tags => _tags;

    /// <summary>The required tag keys.</summary>
    public ReadOnlySpan<string> Keys => _keys;
}
