namespace Hhs.Model.Json;

/// <summary>The forms ("spellings") of canonical JSON. TypeScript releases differ in control characters and in arrays of over ten items.</summary>
/// <remarks>
/// Objects shared with the TypeScript version accept control characters in either form, because such a text is never ambiguous.
/// Long arrays must match the object's form. Otherwise one hash would fit two payloads, and replicas could hold different data.
/// Source: docs/protocol/canonical-text.md#the-two-spellings.
/// </remarks>
internal enum Spelling
{
    /// <summary>
    /// The form of the native types. Control characters are not escaped, and array items are ordered by their indexes as strings (0, 1, 10, 2).
    /// </summary>
    Ours,
    /// <summary>
    /// The form of the TypeScript version at commit d3c0937. It is written like <see cref="Ours"/>, but escaped control characters are accepted too.
    /// </summary>
    D3c0937,
    /// <summary>
    /// RFC 8785, which the TypeScript version writes since commit 08a3cfd. Arrays keep their order.
    /// Control characters are escaped, but are also accepted unescaped.
    /// </summary>
    Rfc8785,
}
