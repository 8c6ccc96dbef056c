using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Json;

/// <summary>A JSON value without null: a boolean, a finite number, a string, an array or a map. Payloads are made of literals.</summary>
/// <remarks>Literals are immutable and are compared by content. Source: docs/protocol/canonical-text.md#literals.</remarks>
[JsonConverter(typeof(LiteralConverter<Literal>))]
public abstract class Literal : IEquatable<Literal>, ISerializable
{
    private Literal() { }   // The constructor is private, so that the five nested classes are the only kinds.

    /// <summary>True or false.</summary>
    [JsonConverter(typeof(LiteralConverter<Boolean>)), Serializable]
    public sealed class Boolean : Literal
    {
        private Boolean(bool value) => Value = value;

        private Boolean(SerializationInfo info, StreamingContext context) => Value = Read<Boolean>(info).Value;

        /// <summary>The value.</summary>
        public bool Value { get; }

        /// <summary>The literal <c>true</c>.</summary>
        public static readonly Boolean True = new(true);

        /// <summary>The literal <c>false</c>.</summary>
        public static readonly Boolean False = new(false);

        /// <inheritdoc/>
        public override bool Equals(Literal? other) => other is Boolean b && b.Value == Value;   // A serializer makes further instances.

        /// <inheritdoc/>
        public override int GetHashCode() => Value ? 1 : 0;
    }

    /// <summary>A finite IEEE 754 double. Negative zero becomes zero, because both have the same canonical JSON.</summary>
    [JsonConverter(typeof(LiteralConverter<Number>)), Serializable]
    public sealed class Number : Literal
    {
        /// <summary>Wraps a number.</summary>
        /// <exception cref="ArgumentOutOfRangeException">The number is not finite.</exception>
        public Number(double value)
        {
            if (!double.IsFinite(value)) throw new ArgumentOutOfRangeException(nameof(value), "a literal number is finite");
            Value = value == 0 ? 0 : value;
        }

        private Number(SerializationInfo info, StreamingContext context) => Value = Read<Number>(info).Value;

        /// <summary>The value.</summary>
        public double Value { get; }

        /// <inheritdoc/>
        public override bool Equals(Literal? other) => other is Number n && n.Value == Value;

        /// <inheritdoc/>
        public override int GetHashCode() => Value.GetHashCode();
    }

    /// <summary>
    /// A well-formed string. Lone surrogates are replaced by U+FFFD on construction, so that strings with the same hash are stored identically.
    /// </summary>
    [JsonConverter(typeof(LiteralConverter<String>)), Serializable]
    public sealed class String : Literal
    {
        private readonly object _value;   // Either the string, or the bytes whose Base64 encoding is the string.

        /// <summary>Wraps a text, replacing lone surrogates by U+FFFD.</summary>
        /// <exception cref="ArgumentNullException">The text is null.</exception>
        public String(string value) => _value = Surrogates.Replace(value ?? throw NullError(nameof(value)));

        private String(object value) => _value = value;

        private String(SerializationInfo info, StreamingContext context) => _value = Read<String>(info)._value;

        /// <summary>Wraps a text that is known to have no lone surrogate, such as decoded UTF-8.</summary>
        internal static String FromWellFormed(string value) => new((object)value);

        /// <summary>
        /// Creates a string literal whose value is the Base64 encoding of the bytes, and takes ownership of the array.
        /// The encoding is put off until the string is read. This saves work for chunks of file attachments, which are rarely needed as text.
        /// </summary>
        internal String(byte[] bytes) => _value = bytes;

        /// <summary>The value, well-formed UTF-16.</summary>
        public string Value => _value as string ?? Convert.ToBase64String((byte[])_value);

        /// <summary>The bytes that the literal was created from, or null if it was created from a string.</summary>
        internal byte[]? Bytes => _value is string ? null : (byte[])_value;

        /// <inheritdoc/>
        public override bool Equals(Literal? other) => other is String s && s.Value == Value;

        /// <inheritdoc/>
        public override int GetHashCode() => string.GetHashCode(Value, StringComparison.Ordinal);
    }

    /// <summary>An ordered list of literals.</summary>
    [JsonConverter(typeof(LiteralConverter<Array>)), Serializable]
    public sealed class Array : Literal
    {
        private Literal[]? _items;

        /// <summary>Wraps the items. The literal takes ownership of the array, so do not change it afterwards.</summary>
        /// <exception cref="ArgumentNullException">An item is null.</exception>
        public Array(params Literal[] items)
        {
            foreach (var item in items ?? throw NullError(nameof(items)))
            {
                if (item is null) throw NullError(nameof(items));
            }
            _items = items;
        }

        private Array(SerializationInfo info, StreamingContext context) => _items = Read<Array>(info).Items.ToArray();

        /// <summary>Wraps the JSON of an array that this process has written. The JSON is parsed when <see cref="Items"/> is first read.</summary>
        internal Array(JsonBuffer text) => Text = text;

        /// <summary>
        /// The JSON that the array was created from, which <see cref="JsonText"/> copies unchanged. Null if the array was created from items.
        /// </summary>
        internal JsonBuffer? Text { get; }

        /// <summary>The items of the array.</summary>
        public ReadOnlySpan<Literal> Items => _items ??= ((Array)LiteralReader.ReadTrusted(Text!.Written))._items;

        /// <inheritdoc/>
        public override bool Equals(Literal? other) => other is Array a && a.Items.SequenceEqual(Items);

        /// <inheritdoc/>
        public override int GetHashCode()
        {
            var hash = new HashCode();
            foreach (var item in Items) hash.Add(item);
            return hash.ToHashCode();
        }
    }

    /// <summary>A map from strings to literals. The keys are sorted by their UTF-16 code units.</summary>
    /// <remarks>
    /// Lone surrogates in keys are preserved. The TypeScript version distinguishes and sorts such keys by their code units,
    /// so replacing the surrogates would give the map a different hash than it has there.
    /// </remarks>
    [JsonConverter(typeof(LiteralConverter<Map>)), Serializable]
    public sealed class Map : Literal
    {
        private KeyValuePair<string, Literal>[]? _entries;
        private volatile byte[]? _unparsedText;

        private Map(KeyValuePair<string, Literal>[] sorted) => _entries = sorted;

        private Map(SerializationInfo info, StreamingContext context) => _entries = Read<Map>(info).Pairs;

        private Map(byte[] canonicalText) => _unparsedText = canonicalText;

        /// <summary>Wraps the text of a map that <see cref="CanonicalScanner"/> has accepted, and takes ownership of the array.</summary>
        internal static Map FromCanonicalText(byte[] text) => new(text);

        /// <summary>The canonical text of a map that was created from it, until the entries are first read. Otherwise null.</summary>
        internal byte[]? UnparsedText => _unparsedText;

        /// <summary>The map without entries.</summary>
        public static readonly Map Empty = new(System.Array.Empty<KeyValuePair<string, Literal>>());

        /// <summary>Creates a map. If a key occurs more than once, the last value wins, as when JSON is parsed.</summary>
        public static Map Of(params ReadOnlySpan<(string Key, Literal Value)> entries)
        {
            var pairs = new KeyValuePair<string, Literal>[entries.Length];
            for (int i = 0; i < pairs.Length; i++) pairs[i] = new(entries[i].Key, entries[i].Value);
            return FromPairs(pairs);
        }

        /// <summary>Creates a map from pairs in any order, and takes ownership of the array. If a key occurs more than once, the last value wins.</summary>
        /// <exception cref="ArgumentNullException">A key or a value is null.</exception>
        public static Map FromPairs(KeyValuePair<string, Literal>[] pairs)
        {
            foreach (var (key, value) in pairs ?? throw NullError(nameof(pairs)))
            {
                if (key is null || value is null) throw NullError(key ?? nameof(key));
            }
            if (pairs.Length == 0) return Empty;
            for (int i = 1; i < pairs.Length; i++)
            {
                if (CompareKeys(pairs[i - 1].Key, pairs[i].Key) < 0) continue;
                return new(pairs.Length <= InsertionSortMax ? InsertionSortKeepingLast(pairs) : SortKeepingLast(pairs));
            }
            return new(pairs);
        }

        /// <summary>Wraps pairs whose keys are strictly ascending, and takes ownership of the array.</summary>
        internal static Map FromSorted(KeyValuePair<string, Literal>[] pairs) => new(pairs);

        /// <summary>Compares keys ordinally. Most are the same constant or differ early, which saves a call that is slow in a browser.</summary>
        internal static int CompareKeys(string left, string right)
        {
            if ((object)left == right) return 0;
            if (left is { Length: > 1 } && right is { Length: > 1 })
            {
                if (left[0] != right[0]) return left[0] - right[0];
                if (left[1] != right[1]) return left[1] - right[1];
            }
            return string.CompareOrdinal(left, right);
        }

        private static KeyValuePair<string, Literal>[] SortKeepingLast(KeyValuePair<string, Literal>[] pairs)
        {
            var last = new Dictionary<string, Literal>(pairs.Length, StringComparer.Ordinal);
            foreach (var (key, value) in pairs) last[key] = value;
            var sorted = last.ToArray();
            System.Array.Sort(sorted, static (x, y) => string.CompareOrdinal(x.Key, y.Key));
            return sorted;
        }

        // Most maps have few entries, and a dictionary would cost several times as much as sorting them.
        private static KeyValuePair<string, Literal>[] InsertionSortKeepingLast(KeyValuePair<string, Literal>[] pairs)
        {
            var sorted = new KeyValuePair<string, Literal>[pairs.Length];
            for (int i = 0; i < pairs.Length; i++)
            {
                int at = i;
                for (; at > 0; at--)
                {
                    int order = string.CompareOrdinal(sorted[at - 1].Key, pairs[i].Key);
                    if (order == 0) return SortKeepingLast(pairs);
                    if (order < 0) break;
                    sorted[at] = sorted[at - 1];
                }
                sorted[at] = pairs[i];
            }
            return sorted;
        }

        private const int InsertionSortMax = 12;

        /// <summary>The entries in ordinal key order.</summary>
        public ReadOnlySpan<KeyValuePair<string, Literal>> Entries => Pairs;

        private KeyValuePair<string, Literal>[] Pairs => _entries ?? Parse();

        // Several threads may do this at once, and get equal results.
        private KeyValuePair<string, Literal>[] Parse()
        {
            if (_unparsedText is { } text) _entries = ((Map)LiteralReader.ReadTrusted(text))._entries;
            _unparsedText = null;
            return _entries!;
        }

        /// <summary>Number of entries.</summary>
        public int Count => Pairs.Length;

        /// <summary>Gets the value for a key. Returns false if the key is missing.</summary>
        public bool TryGet(string key, [NotNullWhen(true)] out Literal? value)
        {
            var entries = Pairs;
            int at = IndexOf(entries, key);
            value = at < 0 ? null : entries[at].Value;
            return at >= 0;
        }

        private static int IndexOf(KeyValuePair<string, Literal>[] entries, string key)
        {
            int low = 0, high = entries.Length - 1;
            while (low <= high)
            {
                int middle = (low + high) >> 1;
                int order = CompareKeys(entries[middle].Key, key);
                if (order == 0) return middle;
                if (order < 0) low = middle + 1; else high = middle - 1;
            }
            return -1;
        }

        /// <summary>Returns the value for a key, or null if the key is missing.</summary>
        public Literal? this[string key] => TryGet(key, out var value) ? value : null;

        /// <summary>Returns true if the map contains the key.</summary>
        public bool Has(string key) => TryGet(key, out _);

        /// <summary>Returns the string for a key, or null if the key is missing or its value is not a string.</summary>
        public string? Text(string key) => TryGet(key, out var value) && value is String s ? s.Value : null;

        /// <summary>Returns a copy of this map in which the key has the given value.</summary>
        public Map With(string key, Literal value)
        {
            var pairs = new KeyValuePair<string, Literal>[Count + 1];
            Entries.CopyTo(pairs);
            pairs[^1] = new(key, value);
            return FromPairs(pairs);
        }

        /// <summary>Returns a copy of this map without the key, or this map if the key is missing.</summary>
        public Map Without(string key)
        {
            int at = IndexOf(Pairs, key);
            return at < 0 ? this : new(sorted: [.. Entries[..at], .. Entries[(at + 1)..]]);
        }

        /// <inheritdoc/>
        public override bool Equals(Literal? other)
        {
            if (other is not Map map || map.Count != Count) return false;
            var (ours, theirs) = (Pairs, map.Pairs);
            for (int i = 0; i < ours.Length; i++)
            {
                if (ours[i].Key != theirs[i].Key || !ours[i].Value.Equals(theirs[i].Value)) return false;
            }
            return true;
        }

        /// <inheritdoc/>
        public override int GetHashCode()
        {
            var hash = new HashCode();
            foreach (var (key, value) in Pairs) { hash.Add(key, StringComparer.Ordinal); hash.Add(value); }
            return hash.ToHashCode();
        }
    }

    /// <summary>Converts a string to a literal.</summary>
    /// <exception cref="ArgumentNullException">The text is null.</exception>
    public static implicit operator Literal(string value) => new String(value);

    /// <summary>Converts a boolean to a literal.</summary>
    public static implicit operator Literal(bool value) => value ? Boolean.True : Boolean.False;

    /// <summary>Converts a number to a literal.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The number is not finite.</exception>
    public static implicit operator Literal(double value) => new Number(value);

    /// <summary>Converts an integer to a literal.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A double cannot hold the number, as with many 64-bit ids. Pass it as a string instead.</exception>
    public static implicit operator Literal(long value) => NumberText.FitsDouble(value) ? new Number(value) : throw PrecisionError(value, value);

    /// <summary>Converts an integer to a literal.</summary>
    public static implicit operator Literal(uint value) => new Number(value);

    /// <summary>Converts an integer to a literal.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A double cannot hold the number, as with many 64-bit ids. Pass it as a string instead.</exception>
    public static implicit operator Literal(ulong value) => NumberText.FitsDouble(value) ? new Number(value) : throw PrecisionError(value, value);

    /// <summary>Converts a decimal to a literal.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// A double cannot hold the number, as with most numbers of over 15 digits. Pass it as a string instead.
    /// </exception>
    public static implicit operator Literal(decimal value) =>
        NumberText.FitsDouble(value, out double same) ? new Number(same) : throw PrecisionError(value, same);

    private static ArgumentNullException NullError(string name) => new(name, "an object cannot hold null: leave the value out, or give an empty text");

    private static ArgumentOutOfRangeException PrecisionError(IFormattable value, double to) =>
        new(nameof(value), $"the number {value.ToString(null, CultureInfo.InvariantCulture)} would become {new Number(to)}: give it as text");

    /// <inheritdoc/>
    public abstract bool Equals(Literal? other);

    /// <inheritdoc/>
    public sealed override bool Equals(object? obj) => Equals(obj as Literal);

    /// <inheritdoc/>
    public abstract override int GetHashCode();

    /// <summary>Returns the value as ordinary JSON. Unlike in canonical JSON, arrays keep their order and control characters are escaped.</summary>
    public override string ToString() => Encoding.UTF8.GetString(JsonText.Write(this));

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => TextTuple.Write(info, ToString());

    private static T Read<T>(SerializationInfo info) where T : Literal => TextTuple.Parse<T>(TextTuple.Read(info)[0]);
}
