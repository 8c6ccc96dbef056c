namespace Hhs.Protocols;

/// <summary>Identifies one connection to a peer. A peer that is connected twice with the same key has two ids.</summary>
/// <param name="Text">The id as text. It is unique among this node's open connections, and appears in logs.</param>
internal readonly record struct PeerId(string Text) : IComparable<PeerId>
{
    /// <summary>Compares the ids as ordinal strings, so that every choice among peers is deterministic.</summary>
    public int CompareTo(PeerId other) => string.CompareOrdinal(Text, other.Text);

    /// <inheritdoc/>
    public override string ToString() => Text;
}
