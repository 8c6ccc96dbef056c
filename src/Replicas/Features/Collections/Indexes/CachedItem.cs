namespace Hhs.Replicas;

/// <summary>An item in the cache of a map: its JSON text, and its fields in the record. A field's number is that of its tag in the log.</summary>
internal sealed class CachedItem(string key)
{
    public readonly string Key = key;

    /// <summary>Null if the item is not read yet, and empty if it does not exist.</summary>
    public byte[]? Text = [];

    /// <summary>The number of the field that holds the item as it was added, or -1 if that field is not known.</summary>
    public int MainField = -1;

    /// <summary>The properties that were changed after the item was added, or null. Each has a field of its own.</summary>
    public ICollection<string>? ChangedProperties;

    /// <summary>The numbers of those fields, in the order in which they were added.</summary>
    public IntList ChangedFields;

    public void AddChanged(string property, int field)
    {
        // A list needs a quarter of the memory of a set, so only a long list becomes a set.
        if (ChangedFields.Count == ListCountMax) ChangedProperties = ChangedProperties!.ToHashSet(StringComparer.Ordinal);
        (ChangedProperties ??= new List<string>()).Add(property);
        ChangedFields.Add(field);
    }

    private const int ListCountMax = 512;
}
