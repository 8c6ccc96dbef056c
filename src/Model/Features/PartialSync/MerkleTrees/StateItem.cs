namespace Hhs.Model.States;

/// <summary>Item of a collection, under a key, or at a place where it has no keys.</summary>
/// <param name="Key">Its key; empty in a collection without keys.</param>
/// <param name="Value">Canonical JSON in UTF-8.</param>
/// <param name="Size">How many elements it stands for: more than one only for a run of text.</param>
internal readonly record struct StateItem(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, int Size = 1);
