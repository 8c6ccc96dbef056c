namespace Hhs.Model.Json;

/// <summary>
/// The variants of canonical JSON, the text over which hashes are computed.
/// The variants differ in whether control characters are escaped, and in the item order of arrays with more than ten items.
/// </summary>
/// <remarks>
/// Old and new releases of the TypeScript implementation use different variants.
/// An object that is shared with them accepts control characters both escaped and unescaped, because neither text can be mistaken for
/// another value. Long arrays must use the order of the object's own variant.
/// Otherwise two differently ordered arrays could have the same hash, and replicas could hold different data.
/// Source: docs/protocol/canonical-text.md#the-two-spellings.
/// </remarks>
internal enum Spelling
{
    /// <summary>
    /// The canonical JSON that this library's own data types use. Control characters are not escaped.
    /// Array items are sorted by their indexes compared as strings (0, 1, 10, 2).
    /// </summary>
    Ours,
    /// <summary>
    /// The canonical JSON of the TypeScript implementation at commit d3c0937. The text is the same as for <see cref="Ours"/>.
    /// The difference is that a received hash may also have been computed with escaped control characters.
    /// </summary>
    D3c0937,
    /// <summary>
    /// The canonical JSON of RFC 8785, which the TypeScript implementation writes since commit 08a3cfd.
    /// Arrays keep their order, and control characters are escaped. A received hash may also have been computed with unescaped control characters.
    /// </summary>
    Rfc8785,
}
