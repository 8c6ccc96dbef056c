namespace Hhs.Model.Types.Members;

/// <summary>One operation on an object inside a space, as it is applied in the total order of the space's entries.</summary>
/// <param name="Id">The operation's id, which also identifies the elements and values that it writes.</param>
/// <param name="Payload">The operation, without author and signature. It may have a nonce.</param>
/// <param name="Author">The key id of the author.</param>
/// <param name="Entry">The number of the space's entry that contains the operation.</param>
/// <param name="IsBelow">
/// Takes an entry's number, and returns true if that entry is in this operation's history. Null if the operation is part of a transaction.
/// A transaction acts as if its author had seen all earlier entries in the order.
/// </param>
public readonly record struct MemberOperation(ContentHash Id, Literal.Map Payload, string Author, int Entry, Func<int, bool>? IsBelow)
{
    /// <summary>Returns true if this operation overwrites the value that an earlier operation wrote.</summary>
    /// <param name="earlier">The number of the entry that contains the earlier operation.</param>
    internal bool Supersedes(int earlier) => IsBelow is null || earlier == Entry || IsBelow(earlier);
}
