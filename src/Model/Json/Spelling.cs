namespace Hhs.Model;

/// <summary>
/// The variants of canonical JSON, the text over which hashes are computed.
/// They differ in whether control characters are escaped, and in the item order of arrays with more than ten items.
/// </summary>
/// <remarks>Source: docs/protocol/canonical-text.md#the-two-spellings.</remarks>
internal enum Spelling
{
    /// <summary>
    /// The canonical JSON that this library's own data types use. Control characters are not escaped.
    /// Array items are sorted by their indexes compared as strings (0, 1, 10, 2).
    /// </summary>
    Ours,
    /// <summary>
    /// The canonical JSON of the TypeScript implementation at commit d3c0937.
    /// It writes the same text as <see cref="Ours"/>, but checks hashes more leniently.
    /// A peer may also hash the text with escaped control characters.
    /// </summary>
    D3c0937,
    /// <summary>The canonical JSON of RFC 8785, as in hhs3-ts v0.1.0. Arrays keep their order, and control characters are escaped.</summary>
    Rfc8785,
}
