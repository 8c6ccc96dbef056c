using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.States;

/// <summary>Root hash of an object's state at a version: equal on all replicas that have the version.</summary>
/// <param name="Object">The object's id.</param>
/// <param name="TypeId">The id of its type.</param>
/// <param name="Tips">The version: entries that do not reach one another.</param>
/// <param name="Entries">How many entries its history has.</param>
/// <param name="Collections">The root of the tree that has the roots of the collections, by their names.</param>
/// <remarks>Source: docs/protocol/states.md#the-root-of-a-state.</remarks>
[EditorBrowsable(Never)] public sealed record StateHead(ContentHash Object, string TypeId, Position Tips, int Entries, ContentHash Collections)
{
    /// <summary>The root of the state.</summary>
    public ContentHash Root => CanonicalJson.Hash(ToLiteral());

    /// <summary>The head as JSON.</summary>
    public Literal.Map ToLiteral() => Literal.Map.Of(
        ("collections", Collections.ToString()), ("entries", Entries), ("object", Object.ToString()), ("tips", Tips.ToLiteral()), ("type", TypeId));

    /// <summary>Reads what a peer sent. Never throws.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</remarks>
    public static bool TryRead(Literal literal, [NotNullWhen(true)] out StateHead? head, out Reject why)
    {
        head = null;
        why = new(RejectCode.Malformed, "the head of a state has a field missing, unknown or out of bounds");
        if (literal is not Literal.Map { Count: 5 } map || map.Text("type") is not { Length: > 0 and <= TypeIdUnitsMax } type) return false;
        if (!ContentHash.TryParse(map.Text("object"), out var id) || !ContentHash.TryParse(map.Text("collections"), out var collections)) return false;
        if (map["entries"] is not Literal.Number { Value: >= 1 and <= int.MaxValue and var entries } || entries != Math.Floor(entries)) return false;
        if (!Position.TryRead(map["tips"], Limits.PrevEntryHashesReadMax, out var tips, out var wrong))
        {
            why = wrong;
            return false;
        }
        if (tips.Count == 0) return false;
        (head, why) = (new(id, type, tips, (int)entries, collections), default);
        return true;
    }

    private const int TypeIdUnitsMax = 128;
}
