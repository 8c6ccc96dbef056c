using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Compares the stored JSON of an item with the object that the app's class has made of it.</summary>
/// <remarks>
/// <para>
/// The check sees the object, whereas pages show the JSON. Setters, constructors, computed properties and converters can make the two differ.
/// This class walks through both, and <see cref="ScalarComparer"/> compares the single values.
/// </para>
/// <para>
/// It calls only the getters of stored properties. Serializing the whole item would also run getters that throw for an honest, incomplete item.
/// Missing and unknown properties are left to <see cref="ItemValidator"/>. The class is thread-safe.
/// </para>
/// </remarks>
/// <param name="itemType">The JSON metadata of the item's type.</param>
/// <param name="readOptions">The options with which items are deserialized.</param>
/// <param name="shapes">The shapes of the item's classes.</param>
/// <param name="allowUnknownProperties">True to let properties pass that a converter drops.</param>
internal sealed class RoundTripComparer(JsonTypeInfo itemType, JsonSerializerOptions readOptions, ClassShapes shapes, bool allowUnknownProperties)
{
    private readonly ScalarComparer _values = new(itemType.Options, readOptions, allowUnknownProperties);

    /// <summary>Describes the first difference that a change causes, or returns null. An item can still be edited if it had differences before.</summary>
    /// <param name="change">A change that is no removal.</param>
    /// <param name="before">The deserialized item before the change.</param>
    /// <param name="after">The deserialized item after the change.</param>
    public string? FindNewDifference(StoredItemChange change, object? before, object after)
    {
        // A merge can outdate a computed collection. The writer's own value of it has been compared in the written item.
        var old = change.IsMerged ? change.After : change.Before;
        var differences = DifferencesIn(change.After!, after, new(change.IsStoredWhole, old as Literal.Map));
        if (differences.Count == 0) return null;
        var earlier = change.Before is null ? [] : DifferencesIn(change.Before, before, new(change.IsStoredWhole, Old: null));
        var counts = earlier.CountBy(difference => difference.Identity).ToDictionary();
        foreach (var difference in differences)
        {
            int left = counts.GetValueOrDefault(difference.Identity);
            if (left == 0) return difference.ToString();
            counts[difference.Identity] = left - 1;
        }
        return null;
    }

    private List<ValueDifference> DifferencesIn(Literal item, object? value, Walk walk)
    {
        // A map stores an object without properties as true.
        if (!walk.IsStoredWhole && value is not bool && item is Literal.Boolean { Value: true }) item = Literal.Map.Empty;
        Compare(new(item, value, itemType.Type), walk);
        return walk.Differences;
    }

    private void Compare(ReadValue node, Walk walk, object? owner = null)
    {
        try
        {
            if (owner is not null) node = node with { Value = node.Property!.Json.Get!(owner) };
            if (!ScalarComparer.IsPlainlyEqual(node)) CompareByKind(node, walk);
        }
        // The app's getters and converters can throw any exception on a device's data.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            walk.Differences.Add(new(node));
        }
    }

    private void CompareByKind(ReadValue node, Walk walk)
    {
        var type = itemType.Options.GetTypeInfo(Nullable.GetUnderlyingType(node.Type) ?? node.Type);
        bool isSingleValue = node.Value is null || node.IsNull || node.HasOwnConverter;
        switch (isSingleValue ? JsonTypeInfoKind.None : type.Kind, node.Stored)
        {
            case (JsonTypeInfoKind.Object, Literal.Map properties): CompareProperties(node, properties, type, walk); break;
            case (JsonTypeInfoKind.Dictionary, Literal.Map entries): CompareEntries(node, entries, type, walk); break;
            case (JsonTypeInfoKind.Enumerable, Literal.Array elements): CompareElements(node, elements, type.ElementType!, walk); break;
            default: _values.Compare(node, type, walk.Differences); break;
        }
    }

    private void CompareProperties(ReadValue node, Literal.Map stored, JsonTypeInfo type, Walk walk)
    {
        bool isItem = node.Parent is null;
        var shape = shapes.Of(type, stored, isItem);
        foreach (var property in shape.Properties)
        {
            if (shape.StoredNamesOf(property, stored) is not [var name, ..]) continue;
            if (isItem && !walk.IsStoredWhole && IsExemptInMap(property, stored[name]!, walk.Old?[name])) continue;
            Compare(node.Child(property, stored[name]!), walk, owner: node.Value);
        }
    }

    // A map does not store the computed properties of an item, so they count as unknown there.
    // It does store a computed collection, whose old value stays in place when a page edits another property.
    private static bool IsExemptInMap(PropertyShape property, Literal stored, Literal? old) =>
        property.IsComputed || (property.Json is { Set: null, AssociatedParameter: null } && stored.Equals(old));

    private void CompareEntries(ReadValue node, Literal.Map stored, JsonTypeInfo type, Walk walk)
    {
        var entries = node.Value as IDictionary;
        if (entries is not null && entries.Count != stored.Count)
        {
            walk.Differences.Add(new(node));
            return;
        }
        foreach (var (name, literal) in stored.Entries)
        {
            object key = entries is null ? name : KeyOf(name, literal, type);
            var entry = node.Child(name, literal, entries is null ? _values.Read(literal, type.ElementType!) : entries[key], type.ElementType!);
            if (ScalarComparer.FindForbidden(key, node.AllowsNonFinite) is { } problem) walk.Differences.Add(new(entry, $"has a key that {problem}"));
            else if (!ScalarComparer.Holds(key, name)) walk.Differences.Add(new(entry, $"has a key that {NumberRounding.Problem}"));
            Compare(entry, walk);
        }
    }

    // Different texts, such as "1" and "01", can be the same key.
    private object KeyOf(string name, Literal value, JsonTypeInfo type) => type.KeyType == typeof(string)
        ? name
        : ((IDictionary)_values.Read(Literal.Map.Of((name, value)), type.Type)!).Keys.Cast<object>().Single();

    private void CompareElements(ReadValue node, Literal.Array stored, Type elementType, Walk walk)
    {
        int count = stored.Items.Length;
        // Memory<T> cannot be enumerated, and a computed sequence can be endless.
        object?[] elements = node.Value is IEnumerable sequence
            ? [.. sequence.Cast<object?>().Take(count + 1)]
            : [.. stored.Items.ToArray().Select(element => _values.Read(element, elementType))];
        if (elements.Length != count)
        {
            walk.Differences.Add(new(node));
            return;
        }
        // A set may put its elements into another order.
        var set = count > 1 && IsSet(node.Value!) ? elements.ToHashSet() : null;
        for (int i = 0; i < count; i++)
        {
            object? element = set is not null && set.TryGetValue(_values.Read(stored.Items[i], elementType), out object? equal) ? equal : elements[i];
            Compare(node.Child(i, stored.Items[i], element, elementType), walk);
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Only servers check items, and they are never trimmed.")]
    private static bool IsSet(object collection) =>
        collection is not IList { IsReadOnly: false }
        && collection.GetType().GetInterfaces().Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ISet<>));

    // One pass over an item. Old has the item's properties before the change.
    private sealed record Walk(bool IsStoredWhole, Literal.Map? Old)
    {
        public List<ValueDifference> Differences { get; } = [];
    }
}
