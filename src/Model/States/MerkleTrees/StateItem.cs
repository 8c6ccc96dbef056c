namespace Hhs.Model;

/// <summary>One item of a snapshot collection, identified by a key or by its position.</summary>
/// <param name="Key">The item's key. It is empty in a collection without keys.</param>
/// <param name="Value">The item's value, as canonical JSON in UTF-8.</param>
/// <param name="Size">The number of elements that the item represents. Only a run of text has more than one.</param>
internal readonly record struct StateItem(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, int Size = 1);
