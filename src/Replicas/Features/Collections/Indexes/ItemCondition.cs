namespace Hhs.Replicas;

/// <summary>The comparison operators of a condition. An ordering comparison holds only between values of the same kind, and never for null.</summary>
internal enum ItemTest { Equal, NotEqual, Less, AtMost, Greater, AtLeast, In, StartsWith, ContainsIgnoringCase }

/// <summary>A comparison of one property with given values.</summary>
internal sealed class ItemCondition
{
    /// <param name="field">The property.</param>
    /// <param name="test">The comparison operator.</param>
    /// <param name="values">The operands in the encoding of <see cref="SortKey"/>: any number for <see cref="ItemTest.In"/>, and otherwise one.</param>
    public ItemCondition(ItemField field, ItemTest test, byte[][] values)
    {
        (Field, Test) = (field, test);
        Array.Sort(values, static (a, b) => a.AsSpan().SequenceCompareTo(b));
        var distinct = new List<byte[]>(values.Length);
        foreach (byte[] value in values) if (distinct.Count == 0 || !value.AsSpan().SequenceEqual(distinct[^1])) distinct.Add(value);
        Values = [.. distinct];
    }

    public ItemField Field { get; }

    public ItemTest Test { get; }

    /// <summary>The operands, sorted and without duplicates.</summary>
    public byte[][] Values { get; }

    /// <summary>True if the condition holds for exactly the values between two bounds.</summary>
    public bool IsRange => Test switch
    {
        ItemTest.Equal or ItemTest.NotEqual or ItemTest.In or ItemTest.ContainsIgnoringCase => false,
        ItemTest.StartsWith => Values[0][0] == (byte)SortKey.Kind.Text,
        _ => Values[0][0] != (byte)SortKey.Kind.Null,
    };

    /// <summary>The lower bound of the range. Matching values start with these bytes or with greater bytes.</summary>
    public ReadOnlySpan<byte> Low => Test is ItemTest.Less or ItemTest.AtMost ? Values[0].AsSpan(0, 1) : Bound;

    /// <summary>The upper bound of the range. Matching values start with these bytes or with smaller bytes.</summary>
    public ReadOnlySpan<byte> High => Test is ItemTest.Greater or ItemTest.AtLeast ? Values[0].AsSpan(0, 1) : Bound;

    private ReadOnlySpan<byte> Bound => Test == ItemTest.StartsWith ? Values[0].AsSpan(..^1) : Values[0];

    /// <summary>Creates a condition from untyped JSON values, as a query from JavaScript supplies them.</summary>
    public static ItemCondition Of(ItemField field, ItemTest test, params Literal[] values)
    {
        var key = new SortKey();
        byte[][] keys = new byte[values.Length][];
        for (int i = 0; i < values.Length; i++)
        {
            key.Clear();
            key.AddJson(JsonText.Write(values[i]));
            keys[i] = key.Bytes.ToArray();
        }
        return new(field, test, keys);
    }

    /// <summary>
    /// Returns true if an item's JSON meets all conditions, and false if it fails one.
    /// Returns null if the answer is known only after deserializing the item into the app's type.
    /// </summary>
    public static bool? AllHold(ItemCondition[] conditions, byte[] item, SortKey scratch)
    {
        bool isSure = true;
        foreach (var condition in conditions)
        {
            scratch.Clear();
            if (!condition.Field.TryAdd(item, scratch)) isSure = false;
            else if (!condition.HoldsFor(scratch.Bytes)) return false;
        }
        return isSure ? true : null;
    }

    public bool HoldsFor(ReadOnlySpan<byte> value)
    {
        if (value[0] == (byte)SortKey.Kind.Unreachable) return false;
        if (Test is ItemTest.Equal or ItemTest.In) return Has(value);
        if (Test == ItemTest.NotEqual) return !Has(value);
        if (Test == ItemTest.ContainsIgnoringCase)
            return value[0] == (byte)SortKey.Kind.Text && SortKey.TextOf(value).Contains(SortKey.TextOf(Values[0]), StringComparison.OrdinalIgnoreCase);
        if (!IsRange || value[0] != Values[0][0]) return false;
        int order = value.SequenceCompareTo(Values[0]);
        return Test switch
        {
            ItemTest.Less => order < 0,
            ItemTest.AtMost => order <= 0,
            ItemTest.Greater => order > 0,
            ItemTest.AtLeast => order >= 0,
            _ => value.StartsWith(Bound),
        };
    }

    private bool Has(ReadOnlySpan<byte> value)
    {
        for (int low = 0, high = Values.Length; low < high;)
        {
            int middle = (low + high) / 2;
            int order = value.SequenceCompareTo(Values[middle]);
            if (order == 0) return true;
            if (order < 0) high = middle;
            else low = middle + 1;
        }
        return false;
    }
}
