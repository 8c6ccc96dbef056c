namespace Hhs.Model;

/// <summary>
/// The variants of canonical JSON, the text over which hashes are computed.
/// They differ in whether control characters are escaped, and in the item order of arrays with more than ten items.
/// </summary>
/// <remarks>
/// <para>Old and new releases of the TypeScript implementation use different variants.
/// So an object that is shared with them accepts both ways of writing control characters.
/// That is safe, because both texts stand for the same value.</para>
/// <para>The same tolerance would be unsafe for array order.
/// Two different arrays could then have the same hash, and replicas could hold different data.
/// So long arrays must use the order of the object's own variant. Source: docs/protocol/canonical-text.md#the-two-spellings.</para>
/// </remarks>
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
    /// <summary>
    /// The canonical JSON of RFC 8785, which the TypeScript implementation writes since commit 08a3cfd.
    /// Arrays keep their order, and control characters are escaped. A received hash may also have been computed with unescaped control characters.
    /// </summary>
    Rfc8785,
}
