namespace Hhs.Model.Types.Ruled;

/// <summary>One version of an item, as a parsed value, a JSON text or both. Each form is made on demand, on any thread.</summary>
internal sealed class RuledItem
{
    private volatile Literal.Map? _value;
    private volatile byte[]? _text;

    public RuledItem(string key, Literal.Map value) => (Key, _value) = (key, value);

    public RuledItem(string key, byte[] text) => (Key, _text) = (key, text);

    public string Key { get; }

    /// <summary>The parsed item. It is cached, or many small transactions on a large item would each pay for its size.</summary>
    public Literal.Map Value => _value ??= (Literal.Map)LiteralReader.ReadTrusted(_text);

    public byte[] Text => _text ??= JsonText.Write(Value);

    /// <summary>Keeps only the text, which needs far less memory.</summary>
    public void Compact()
    {
        _text = Text;
        _value = null;
    }

    public static bool AreEqual(RuledItem? one, RuledItem? other)
    {
        if (one == other) return true;
        return one is not null && other is not null && one.Key == other.Key && one.Value.Equals(other.Value);
    }
}
