using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>A kind of values whose stored JSON does not sort as the values do in C#, such as decimals, times or the names of an enum.</summary>
internal sealed class PropertyKind
{
    private readonly Encoder _encode;

    private PropertyKind(Literal description, Encoder encode) => (Id, _encode) = (description.ToString(), encode);

    // Appends the sort key of a string or number, given without quotes. Returns false and appends nothing if it is not of the kind.
    private delegate bool Encoder(ReadOnlySpan<byte> text, SortKey key);

    public string Id { get; }

    /// <summary>Parses the name of a kind, an array of an enum's names, or an object with the number of each name. Returns null for anything else.</summary>
    public static PropertyKind? Parse(Literal? description) => description switch
    {
        Literal.String { Value: "number" } => new(description, NumberKey.TryAdd),
        Literal.String { Value: "dateTime" } => new(description, TryAddDateTime),
        Literal.String { Value: "time" } => new(description, TryAddTime),
        Literal.String { Value: "guid" } => new(description, TryAddGuid),
        not null when EnumNames.Parse(description) is { } names => new(description, (text, key) => TryAddEnum(names, text, key)),
        _ => null,
    };

    /// <summary>Appends the sort key of a JSON value. Returns false and appends nothing if the value is not of this kind.</summary>
    public bool TryAdd(ReadOnlySpan<byte> json, SortKey key)
    {
        if (json[0] != '"') return _encode(json, key);
        return _encode(json.Contains((byte)'\\') ? Encoding.UTF8.GetBytes(JsonMembers.TextOf(json)) : json[1..^1], key);
    }

    public bool Accepts(Literal value) => TryAdd(JsonText.Write(value), new());

    private static bool TryAddDateTime(ReadOnlySpan<byte> text, SortKey key) => TryAddInteger(IsoDateTime.UtcTicksOf(text), key);

    // Without a colon, the parser would take the prefix '10' for ten days.
    private static bool TryAddTime(ReadOnlySpan<byte> text, SortKey key) =>
        text.Contains((byte)':') && Utf8Parser.TryParse(text, out TimeSpan time, out int used, 'c') && used == text.Length && TryAddInteger(time.Ticks, key);

    private static bool TryAddGuid(ReadOnlySpan<byte> text, SortKey key)
    {
        Span<byte> lowerCase = stackalloc byte[GuidLength];
        if (text.Length != GuidLength || !Ascii.IsValid(text)) return false;
        Ascii.ToLower(text, lowerCase, out _);
        key.AddText(SortKey.Kind.Text, lowerCase);
        return true;
    }

    private static bool TryAddEnum(EnumNames names, ReadOnlySpan<byte> text, SortKey key) => TryAddInteger(names.ValueOf(Encoding.UTF8.GetString(text)), key);

    private static bool TryAddInteger(long? value, SortKey key)
    {
        if (value is null) return false;
        key.Add(SortKey.Kind.Number);
        BinaryPrimitives.WriteInt64BigEndian(key.Reserve(sizeof(long)), value.Value ^ long.MinValue);
        return true;
    }

    private const int GuidLength = 36;

    private sealed class EnumNames
    {
        private readonly Dictionary<string, long> _exact = new(StringComparer.Ordinal), _anyCase = new(StringComparer.OrdinalIgnoreCase);

        public static EnumNames? Parse(Literal description)
        {
            var names = new EnumNames();
            bool isValid = description switch
            {
                Literal.Array list => list.Items.ToArray().Select((name, index) => names.TryAdd((name as Literal.String)?.Value, index)).All(added => added),
                Literal.Map numbers => Array.TrueForAll(numbers.Entries.ToArray(), name => names.TryAdd(name.Key, NumberOf(numbers.Text(name.Key)))),
                _ => false,
            };
            return isValid ? names : null;
        }

        // C# stores flags as "Read, Write", and a value without a name as its number.
        public long? ValueOf(string text)
        {
            if (_exact.TryGetValue(text, out long value)) return value;
            long? flags = 0;
            foreach (string name in text.Split(',', StringSplitOptions.TrimEntries))
                flags |= _exact.TryGetValue(name, out value) || _anyCase.TryGetValue(name, out value) ? value : NumberOf(name);
            return flags;
        }

        private bool TryAdd(string? name, long? value)
        {
            if (name is null || value is null) return false;
            _anyCase[name] = value.Value;
            return _exact.TryAdd(name, value.Value);
        }

        private static long? NumberOf(string? text) => long.TryParse(text, provider: null, out long number) ? number : null;
    }
}
