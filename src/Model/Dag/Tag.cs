namespace Hhs.Model.Dag;

/// <summary>A key and value under which the log indexes an entry. Each replica derives tags from the payload, so tags are never sent.</summary>
/// <remarks>Most values are hashes, which are held as 32 bytes to keep the index small. Other values are held as strings.</remarks>
public readonly record struct Tag
{
    private readonly ContentHash _hash;
    private readonly string? _text;

    /// <summary>Creates a tag whose value is a hash.</summary>
    public Tag(string key, ContentHash value) => (Key, _hash, _text) = (key, value, null);

    /// <summary>Creates a tag with a string value. If the string is the text of a hash, the tag equals the tag created from that hash.</summary>
    public Tag(string key, string value)
    {
        Key = key;
        if (value is not { Length: ContentHash.TextLength } || !ContentHash.TryParse(value, out _hash)) _text = value;
    }

    /// <summary>The key that says what kind of index tag this is, such as <c>elmts</c> for the elements of a set.</summary>
    public string Key { get; }

    /// <summary>The value as text.</summary>
    public string Value => _text ?? _hash.ToString();

    /// <summary>The value, or null if it is a hash.</summary>
    internal string? Text => _text;

    /// <summary>The value as a hash, or null if the value is not a hash.</summary>
    public ContentHash? ValueAsHash => _text is null ? _hash : null;
}
