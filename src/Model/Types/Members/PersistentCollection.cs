using System.Collections.Immutable;
using System.Text;

namespace Hhs.Model;

/// <summary>Builds snapshot collections from the immutable dictionaries in which an object inside a space keeps its state.</summary>
internal static class PersistentCollection
{
    /// <summary>Creates the collection for a dictionary whose keys are names.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="map">The dictionary.</param>
    /// <param name="item">Encodes the item for a key and value, or returns null to omit it.</param>
    /// <param name="touched">Returns the keys that an operation can change.</param>
    public static StateCollection Of<TValue>(
        string name,
        ImmutableSortedDictionary<string, TValue> map,
        Func<ReadOnlyMemory<byte>, TValue, StateItem?> item,
        Func<Literal.Map, IEnumerable<string>> touched) =>
        Of(name, map, CollectionItems.IsKey, CollectionItems.KeyOf, key => Encoding.UTF8.GetString(key.Span), item, touched);

    /// <summary>Creates the collection for a dictionary whose keys are hashes.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="map">The dictionary.</param>
    /// <param name="item">Encodes the item for a key and value, or returns null to omit it.</param>
    /// <param name="touched">Returns the keys that an operation can change.</param>
    public static StateCollection Of<TValue>(
        string name,
        ImmutableDictionary<ContentHash, TValue> map,
        Func<ReadOnlyMemory<byte>, TValue, StateItem?> item,
        Func<Literal.Map, IEnumerable<ContentHash>> touched) =>
        Of(name, map, _ => true, CollectionItems.KeyOf, key => key.Length == ContentHash.SizeBytes ? ContentHash.FromDigest(key.Span) : default, item, touched);

    private static StateCollection Of<TKey, TValue>(
        string name, IImmutableDictionary<TKey, TValue> map, Func<TKey, bool> isKey, Func<TKey, byte[]> write, Func<ReadOnlyMemory<byte>, TKey> read,
        Func<ReadOnlyMemory<byte>, TValue, StateItem?> item, Func<Literal.Map, IEnumerable<TKey>> touched) =>
        new(name, IsKeyed: true, () => map.Where(each => isKey(each.Key)).Select(each => item(write(each.Key), each.Value)).OfType<StateItem>())
        {
            KeysChangedBy = operation => touched(operation).Where(isKey).Select(key => (ReadOnlyMemory<byte>)write(key)),
            Find = key => map.TryGetValue(read(key), out var value) ? item(key, value) : null,
        };
}
