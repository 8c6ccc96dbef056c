using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Capabilities;

/// <summary>The difference between two versions of a capability object. All lists are in ordinal order.</summary>
/// <param name="IdentitiesAdded">The key ids that only the end version knows.</param>
/// <param name="IdentitiesGone">The key ids that only the start version knows. This happens only if the end does not include the start.</param>
/// <param name="Created">The capabilities that exist only at the end.</param>
/// <param name="Deleted">The capabilities that exist only at the start.</param>
/// <param name="Granted">The pairs of capability and holder that exist only at the end.</param>
/// <param name="Revoked">The pairs of capability and holder that exist only at the start.</param>
/// <param name="RevisionBound">A version below which nothing can have changed.</param>
public sealed record CapabilityDelta(
    IReadOnlyList<string> IdentitiesAdded, IReadOnlyList<string> IdentitiesGone,
    IReadOnlyList<string> Created, IReadOnlyList<string> Deleted,
    [property: JsonConverter(typeof(HoldersConverter))] IReadOnlyList<(string CapName, string KeyId)> Granted,
    [property: JsonConverter(typeof(HoldersConverter))] IReadOnlyList<(string CapName, string KeyId)> Revoked,
    DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty =>
        IdentitiesAdded.Count + IdentitiesGone.Count + Created.Count + Deleted.Count + Granted.Count + Revoked.Count == 0;

    /// <summary>
    /// Computes the difference between two versions. It reads only the entries after the revision bound, a version up to which nothing can differ.
    /// </summary>
    /// <remarks>
    /// <para>A holder is compared if one of its grants or revokes is after the bound.
    /// If a capability was created or deleted after the bound, all its past grantees are compared too.
    /// The TypeScript implementation omits that second step, so it does not report who loses a deleted capability.</para>
    /// <para>Under the
    /// newer TypeScript rules, a new revoke can also cancel old concurrent operations: see <see cref="SlotRevisions"/>.</para>
    /// </remarks>
    public static CapabilityDelta Between(ReplicatedCapabilities caps, DagVersion start, DagVersion end)
    {
        var (ids, names, pairs) = Touched(caps, start, end);
        CapabilityView before = caps.View(start), after = caps.View(end);
        var (idsGone, idsAdded) = Changes(ids, before.IsIdentity, after.IsIdentity);
        var (deleted, created) = Changes(names, before.Exists, after.Exists);
        var (revoked, granted) = Changes(pairs, p => before.HasCapability(p.KeyId, p.CapName), p => after.HasCapability(p.KeyId, p.CapName));
        return new(idsAdded, idsGone, created, deleted, granted, revoked, caps.BoundOf(start, end));
    }

    /// <summary>Returns the identities, capabilities and holders that may differ between two versions, in ordinal order.</summary>
    internal static (SortedSet<string> Identities, SortedSet<string> Capabilities, SortedSet<(string CapName, string KeyId)> Holders) Touched(
        ReplicatedCapabilities caps, DagVersion start, DagVersion end)
    {
        var ids = new SortedSet<string>(StringComparer.Ordinal);
        var names = new SortedSet<string>(StringComparer.Ordinal);
        var pairs = new SortedSet<(string CapName, string KeyId)>(OrdinalPairs);
        foreach (int entry in EntriesAbove(caps.Scope.Log, BoundOf(caps.Scope.Log, start, end), start, end)) Collect(entry);
        foreach (string name in names)
        {
            foreach (string grantee in caps.Index.GranteesOf(name)) pairs.Add((name, grantee));
        }
        foreach (string pair in caps.JudgeFrom(end).RevisedSince(start)) AddByKey(pair);
        return (ids, names, pairs);

        void Collect(int entry)
        {
            string? cap = null, pair = null;
            foreach (var tag in caps.Scope.Log.TagsOf(entry))
            {
                switch (tag.Key)
                {
                    case CapabilityTags.Ids: ids.Add(tag.Value); break;
                    case CapabilityTags.Caps: names.Add(tag.Value); break;
                    case CapabilityTags.GrantedCap: cap = tag.Value; break;
                    case CapabilityTags.Grants: pair = tag.Value; break;
                }
            }
            if (pair is null) return;
            pairs.Add((cap!, pair[(cap!.Length + 1)..]));
            AddByKey(pair);
        }

        // Splits the text "capability:grantee" before the fixed-length key id at its end, and adds that pair.
        // This pair can differ from the pair that the operation names.
        // For example, the TypeScript implementation accepts a revoke of the capability "a" from the grantee "b:key".
        // Its text is "a:b:key", so it also revokes "a:b" from "key".
        void AddByKey(string pair)
        {
            int colon = pair.Length - ContentHash.TextLength - 1;
            if (colon >= 0 && pair[colon] == ':') pairs.Add((pair[..colon], pair[(colon + 1)..]));
        }
    }

    private static (List<T> Before, List<T> After) Changes<T>(IEnumerable<T> all, Func<T, bool> before, Func<T, bool> after)
    {
        var lists = (Before: new List<T>(), After: new List<T>());
        foreach (var each in all)
        {
            bool was = before(each), isNow = after(each);
            if (was && !isNow) lists.Before.Add(each);
            if (!was && isNow) lists.After.Add(each);
        }
        return lists;
    }

    private static readonly Comparer<(string CapName, string KeyId)> OrdinalPairs = Comparer<(string CapName, string KeyId)>.Create(static (x, y) =>
        string.CompareOrdinal(x.CapName, y.CapName) is var order and not 0 ? order : string.CompareOrdinal(x.KeyId, y.KeyId));
}
