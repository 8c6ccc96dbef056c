namespace Hhs.Model;

/// <summary>The conditions <c>has</c> and <c>lacks</c> on sets. The observed value of both is whether the element is in the set.</summary>
internal static class ElementConditions
{
    /// <summary>
    /// Creates the condition that a set has or lacks an element, or returns null for an unknown kind.
    /// The condition is evaluated on a function that tells whether the set contains a given element hash.
    /// </summary>
    /// <param name="kind">The kind of condition: <c>has</c> or <c>lacks</c>.</param>
    /// <param name="element">The element to test.</param>
    /// <param name="canFalsify">
    /// Returns true if an operation could make the condition false.
    /// Its arguments are the operation, the element, and true for <c>has</c> or false for <c>lacks</c>.
    /// </param>
    /// <param name="spelling">The canonical encoding with which the set hashes its elements.</param>
    public static ConditionRule<Func<ContentHash, bool>>? Of(
        string kind, Literal element, Func<Literal.Map, Literal, bool, bool> canFalsify, Spelling spelling = Spelling.Ours)
    {
        if (kind is not ("has" or "lacks")) return null;
        bool wanted = kind == "has";
        var hash = CanonicalJson.Hash(element, spelling);
        return new(contains =>
        {
            bool has = contains(hash);
            return (has == wanted, has);
        }, operation => canFalsify(operation, element, wanted));
    }
}
