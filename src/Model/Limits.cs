namespace Hhs.Model;

/// <summary>Limits on the memory and work that a peer's data can cause. Each constant says what happens when it is exceeded.</summary>
/// <remarks>The limits are far above normal use. An entry over a limit is refused and logged, even if the TypeScript version accepts it.</remarks>
[EditorBrowsable(Never)] public static class Limits
{
    /// <summary>The maximum nesting depth of arrays and maps in a payload. Objects that follow newer TypeScript versions allow more.</summary>
    /// <remarks>A deeper payload is refused as <see cref="RejectCode.OverLimit"/>.</remarks>
    public const int JsonDepthMax = 64;

    /// <summary>The maximum nesting depth of a payload in an object that follows the rules of a newer TypeScript version.</summary>
    internal const int TypeScriptDepthMax = 128;

    /// <summary>
    /// The maximum nesting depth of JSON text, which allows for a message around a payload. Deeper text is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    internal const int JsonTextDepthMax = TypeScriptDepthMax + 8;

    /// <summary>The maximum length of one payload's JSON text, in UTF-8 bytes. A longer payload is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    /// <remarks>
    /// The limit applies both to the received text and to the stored text, in which numbers are written out and a control character takes six bytes.
    /// </remarks>
    public const int PayloadBytesMax = 1 << 20;

    /// <summary>The maximum number of predecessors of a locally written entry. Released nodes do not read more.</summary>
    /// <remarks>It also limits how many entries of a permissions object one operation (a ref-advance) can refer to.</remarks>
    public const int PrevEntryHashesMax = 1024;

    /// <summary>The maximum number of predecessors in a header that is read. This many hashes fit into one message.</summary>
    /// <remarks>
    /// A header with more is refused as <see cref="RejectCode.OverLimit"/>.
    /// The limit is higher than for writing, because earlier releases wrote and stored such entries.
    /// </remarks>
    public const int PrevEntryHashesReadMax = 60_000;

    /// <summary>The maximum length of a serialized public key, in bytes. A longer key is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    /// <remarks>The TypeScript version's types accept at most 8192 characters of Base64, and its longest key format takes 2005 bytes.</remarks>
    public const int PublicKeyBytesMax = 8192;

    /// <summary>The maximum length of a decoded signature, in bytes. A longer signature is refused as <see cref="RejectCode.Malformed"/>.</summary>
    /// <remarks>The TypeScript version's longest signature has 3373 bytes, so no valid signature exceeds the limit.</remarks>
    public const int SignatureBytesMax = 8192;

    /// <summary>The maximum length of a transaction condition's canonical JSON, in bytes. This is twice the longest value of the native types.</summary>
    /// <remarks>A longer condition is refused as <see cref="RejectCode.OverLimit"/>.</remarks>
    public const int ConditionBytesMax = 131_072;

    /// <summary>
    /// The maximum nesting depth of <c>allOf</c> and <c>anyOf</c> in a condition. A deeper condition is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    public const int ConditionDepthMax = 4;

    /// <summary>
    /// The maximum number of parts in a condition, counting the condition itself and every <c>allOf</c> and <c>anyOf</c>.
    /// A condition with more is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    public const int ConditionPartsMax = 64;

    /// <summary>
    /// The maximum length, in bytes of canonical JSON, of the actual value that a condition reports. A longer value is reported by its hash and length.
    /// </summary>
    public const int ConditionSeenBytesMax = 4096;

    /// <summary>The maximum number of objects in a space. A further object is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const int SpaceMembersMax = 1024;

    /// <summary>The maximum number of conditions in a transaction. A transaction with more is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const int TransactionConditionsMax = 64;

    /// <summary>The maximum number of operations in a transaction. A transaction with more is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const int TransactionOperationsMax = 1024;

    /// <summary>
    /// The maximum number of winners, and also of losers, listed in the explanation of a transaction's outcome. The explanation still gives the totals.
    /// </summary>
    public const int WinnersMax = 16;
}
