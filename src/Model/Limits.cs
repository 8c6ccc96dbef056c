namespace Hhs.Model;

/// <summary>Limits on the memory and work that a peer's data can cause. Each constant says what happens when it is exceeded.</summary>
/// <remarks>
/// The limits are far above normal use. An entry over a limit is refused and logged, even if the TypeScript implementation of the protocol accepts it.
/// </remarks>
internal static class Limits
{
    /// <summary>
    /// The maximum nesting depth of arrays and maps in a payload.
    /// A higher limit applies to objects that follow the rules of newer releases of the protocol's TypeScript implementation.
    /// </summary>
    /// <remarks>A deeper payload is refused as <see cref="RejectCode.OverLimit"/>.</remarks>
    public const int JsonDepthMax = 64;

    /// <summary>The higher limit for the nesting depth of a payload. It applies to objects that follow the rules of newer TypeScript releases.</summary>
    internal const int TypeScriptDepthMax = 128;

    /// <summary>
    /// The maximum nesting depth of any JSON text. It exceeds the limit for payloads, because a message wraps a payload in further levels.
    /// Deeper text is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    internal const int JsonTextDepthMax = TypeScriptDepthMax + 8;

    /// <summary>The maximum length of one payload's JSON text, in UTF-8 bytes. A longer payload is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    /// <remarks>
    /// The limit applies both to the text as received and to the text as stored.
    /// The stored text can be longer, because numbers are written out in full and each control character becomes a six-byte escape.
    /// </remarks>
    public const int PayloadBytesMax = 1 << 20;

    /// <summary>The maximum number of predecessors of a locally written entry.</summary>
    /// <remarks>
    /// An operation can switch an object to a newer version of its permissions.
    /// The same limit applies to the number of entry hashes that name that version.
    /// </remarks>
    public const int PrevEntryHashesMax = 1024;

    /// <summary>The maximum number of predecessors in an entry header that is received or loaded. This many hashes fit into one message.</summary>
    /// <remarks>
    /// A header with more is refused as <see cref="RejectCode.OverLimit"/>.
    /// The limit for writing new entries is much lower.
    /// This one must be higher, because earlier releases wrote and stored entries with very many predecessors.
    /// </remarks>
    public const int PrevEntryHashesReadMax = 60_000;

    /// <summary>The maximum length of a serialized public key, in bytes. A longer key is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    /// <remarks>
    /// For comparison, the protocol's TypeScript implementation accepts keys of at most 8192 Base64 characters, and its longest key format takes 2005 bytes.
    /// </remarks>
    public const int PublicKeyBytesMax = 8192;

    /// <summary>The maximum length of a decoded signature, in bytes. A longer signature is refused as <see cref="RejectCode.Malformed"/>.</summary>
    /// <remarks>The longest signature of the protocol's TypeScript implementation has 3373 bytes, so no valid signature exceeds the limit.</remarks>
    public const int SignatureBytesMax = 8192;

    /// <summary>
    /// The maximum length of one precondition of a transaction, in bytes of canonical JSON.
    /// This is twice the size of the largest value that this library's own data types store.
    /// </summary>
    /// <remarks>A longer condition is refused as <see cref="RejectCode.OverLimit"/>.</remarks>
    public const int ConditionBytesMax = 131_072;

    /// <summary>
    /// The maximum nesting depth of <c>allOf</c> and <c>anyOf</c> in a transaction's precondition.
    /// A deeper condition is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    public const int ConditionDepthMax = 4;

    /// <summary>
    /// The maximum number of parts in a transaction's precondition, counting the condition itself and every nested <c>allOf</c> and
    /// <c>anyOf</c>. A condition with more is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    public const int ConditionPartsMax = 64;

    /// <summary>
    /// The maximum length of a value in the report on a transaction's precondition, in bytes of canonical JSON.
    /// The report shows the value that the check actually found. A longer value is shown only by its hash and length.
    /// </summary>
    public const int ConditionSeenBytesMax = 4096;

    /// <summary>
    /// The maximum number of objects in a space, which is a set of objects that transactions change together.
    /// A further object is refused as <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    public const int SpaceMembersMax = 1024;

    /// <summary>The maximum number of conditions in a transaction. A transaction with more is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const int TransactionConditionsMax = 64;

    /// <summary>The maximum number of operations in a transaction. A transaction with more is refused as <see cref="RejectCode.OverLimit"/>.</summary>
    public const int TransactionOperationsMax = 1024;

    /// <summary>
    /// The explanation of a transaction's outcome has two lists of conflicting transactions: the winners and the losers.
    /// This is the maximum length of each list. The explanation still gives the totals.
    /// </summary>
    public const int WinnersMax = 16;
}
