namespace Hhs.Model;

/// <summary>One change within an <see cref="ItemTransaction"/>, in stored values.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Values">The written properties, with <see cref="ItemLayout.Absent"/> for a removed one. An item's last step needs none.</param>
internal sealed record ItemStep(string Key, Literal.Map? Values = null)
{
    /// <summary>Returns the step that leads from one set of properties to another. Null stands for a missing item.</summary>
    public static ItemStep Between(string key, Literal.Map? before, Literal.Map? after)
    {
        if (before is null || after is null) return new(key, after);
        var values = new List<KeyValuePair<string, Literal>>();
        foreach (var property in after.Entries)
        {
            if (!property.Value.Equals(before[property.Key])) values.Add(property);
        }
        foreach (var (name, _) in before.Entries)
        {
            if (!after.Has(name)) values.Add(new(name, ItemLayout.Absent));
        }
        return new(key, Literal.Map.FromPairs([.. values]));
    }
}
