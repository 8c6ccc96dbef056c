using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>A property in a page's query that the server has described, or whose kind the page has declared. It is read as C# reads it.</summary>
/// <param name="steps">The path from the item to the property.</param>
/// <param name="kind">The kind of its values, or null to compare them as they are stored.</param>
internal sealed class PageField(PageField.Step[] steps, PropertyKind? kind) : ItemField($"{string.Join('/', steps.Select(step => step.Id))} {kind?.Id}")
{
    public PropertyKind? Kind => kind;

    /// <summary>Returns the same property with another kind.</summary>
    public PageField As(PropertyKind? other) => new(steps, other);

    /// <inheritdoc/>
    public override bool TryAdd(ReadOnlySpan<byte> item, SortKey key)
    {
        foreach (var step in steps)
        {
            if (item is not [(byte)'{', ..] || JsonMembers.IsNull(item))
            {
                key.Add(SortKey.Kind.Unreachable);
                return true;
            }
            item = step.ValueIn(item);
        }
        AddValue(item, key);
        return true;
    }

    /// <summary>Returns the sort key of a value in a condition.</summary>
    public byte[] KeyOf(Literal operand)
    {
        var key = new SortKey();
        AddValue(JsonText.Write(operand), key);
        return key.Bytes.ToArray();
    }

    private void AddValue(ReadOnlySpan<byte> json, SortKey key)
    {
        if (json.IsEmpty || JsonMembers.IsNull(json)) key.Add(SortKey.Kind.Null);
        else if (kind is null) key.AddJson(json);
        // A value of another kind sorts last, and equals only itself.
        else if (!kind.TryAdd(json, key)) key.AddText(SortKey.Kind.Other, json);
    }

    /// <summary>One step of the path from an item to a property.</summary>
    /// <param name="names">The current name, then the former names.</param>
    /// <param name="ignoresCase">True if a name also matches in another letter case.</param>
    /// <param name="ifMissing">The value in an object that has none of the names, or null.</param>
    internal sealed class Step(string[] names, bool ignoresCase = false, Literal? ifMissing = null)
    {
        private readonly byte[] _member = MemberStart(names[0]);
        private readonly byte[] _default = ifMissing is null ? [] : JsonText.Write(ifMissing);

        public string Id => $"{CallResults.Texts(names)} {ignoresCase} {ifMissing}";

        /// <summary>Returns the JSON of the property in an object. It is empty if the property is missing and has no default.</summary>
        public ReadOnlySpan<byte> ValueIn(ReadOnlySpan<byte> json)
        {
            var value = ValueOf(json, _member);
            for (int i = 0; ignoresCase && value.IsEmpty && i < names.Length; i++) JsonMembers.FindIgnoringCase(json, names[i], out value);
            return value.IsEmpty ? _default : value;
        }
    }
}
