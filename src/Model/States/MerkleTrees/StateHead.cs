using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>The header of an object's snapshot at one version. It is equal on all replicas that have that version.</summary>
/// <param name="Object">The object's id.</param>
/// <param name="TypeId">The id of the object's type.</param>
/// <param name="Tips">The heads of the version. None of them is in the history of another.</param>
/// <param name="Entries">The number of entries in the version's history.</param>
/// <param name="Collections">The root hash of the tree that maps each collection's name to its root hash.</param>
/// <remarks>Source: docs/protocol/states.md#the-root-of-a-state.</remarks>
internal sealed record StateHead(ContentHash Object, string TypeId, Position Tips, int Entries, ContentHash Collections)
{
    /// <summary>The root hash of the snapshot, which is the hash of this header.</summary>
    public ContentHash Root => CanonicalJson.Hash(ToLiteral());

    /// <summary>Returns the header as JSON.</summary>
    public Literal.Map ToLiteral() => Literal.Map.Of(
        ("collections", Collections.ToString()), ("entries", Entries), ("object", Object.ToString()), ("tips", Tips.ToLiteral()), ("type", TypeId));

    /// <summary>Reads a header that a peer sent. Returns false if it is invalid, and never throws.</summary>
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
