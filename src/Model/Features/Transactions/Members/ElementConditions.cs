namespace Hhs.Model.Types.Members;

/// <summary>Conditions on sets: <c>has</c> and <c>lacks</c>. Both see whether the element is in the set.</summary>
internal static class ElementConditions
{
    /// <summary>The condition of a kind on a set of literals, which is looked at by asking for the hash of an element; null if there is none.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="element">The element that it is about.</param>
    /// <param name="canFalsify">Whether an operation could falsify that the element is in (true) or is not in (false).</param>
    /// <param name="spelling">Spelling by which the set hashes elements.</param>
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
