using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>A property in a page's query whose kind is unknown. A string that can stand for a C# <c>decimal</c> or <c>long</c> counts as a number.</summary>
/// <remarks>
/// <see cref="ItemJson"/> stores a number as a string if a double would change its text. Such a number has a decimal point, or many digits.
/// So other strings of digits, such as postcodes, stay texts.
/// </remarks>
/// <param name="path">The names of the enclosing objects, followed by the name of the property.</param>
internal sealed class UntypedField(string[] path) : ItemField($"{CallResults.Texts(path)} untyped")
{
    private readonly byte[][] _names = Array.ConvertAll(path, MemberStart);

    /// <summary>The same property, with each string as a text.</summary>
    public ItemField AsStored { get; } = new(path);

    /// <summary>Returns the condition for a comparison. A text in a query asks for the stored strings, unless it is a bound such as <c>'2.50'</c>.</summary>
    public ItemCondition ConditionOf(ItemTest test, Literal[] operands)
    {
        bool isBound = test is ItemTest.Less or ItemTest.AtMost or ItemTest.Greater or ItemTest.AtLeast;
        bool hasNumber = Array.Exists(operands, operand => operand is Literal.Number || (isBound && IsQuotedNumber(JsonText.Write(operand))));
        return hasNumber ? new(this, test, Array.ConvertAll(operands, KeyOf)) : ItemCondition.Of(AsStored, test, operands);
    }

    /// <inheritdoc/>
    public override bool TryAdd(ReadOnlySpan<byte> item, SortKey key)
    {
        foreach (byte[] name in _names) item = item.IsEmpty || JsonMembers.IsNull(item) ? default : ValueOf(item, name);
        AddValue(item, key);
        return true;
    }

    private static byte[] KeyOf(Literal operand)
    {
        var key = new SortKey();
        AddValue(JsonText.Write(operand), key);
        return key.Bytes.ToArray();
    }

    private static void AddValue(ReadOnlySpan<byte> json, SortKey key)
    {
        if (json.IsEmpty) key.Add(SortKey.Kind.Null);
        else if (IsQuotedNumber(json)) NumberKey.TryAdd(json[1..^1], key);
        else if (json[0] is (byte)'-' or (>= (byte)'0' and <= (byte)'9')) NumberKey.TryAdd(json, key);
        else key.AddJson(json);
    }

    private static bool IsQuotedNumber(ReadOnlySpan<byte> json)
    {
        if (json[0] != '"') return false;
        var digits = json[1] == '-' ? json[2..^1] : json[1..^1];
        int wholeLength = digits.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        if (digits is [(byte)'0', not (byte)'.', ..]) return false;
        if (wholeLength < 0) return digits.Length > ExactDigitsMax;
        return wholeLength > 0 && digits[wholeLength..] is [(byte)'.', _, ..] fraction && !fraction[1..].ContainsAnyExceptInRange((byte)'0', (byte)'9');
    }

    private const int ExactDigitsMax = 15;
}
