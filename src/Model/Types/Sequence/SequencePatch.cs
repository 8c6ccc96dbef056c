using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>Undo and restore for a list.</summary>
internal sealed class SequencePatch(ReplicatedSequence sequence, Patch patch) : RunPatch(sequence.View(patch.Now), patch)
{
    public static IEnumerable<Literal.Map> Of(ReplicatedSequence list, Patch patch)
    {
        var plan = new SequencePatch(list, patch);
        plan.Plan();
        return plan.Operations();
    }

    /// <summary>
    /// Computes an undo or restore for a list of keys. Such a list stores the order of an app's objects, so each key must appear only once.
    /// </summary>
    /// <param name="list">The list of keys.</param>
    /// <param name="patch">The versions to patch between.</param>
    /// <param name="mustStay">Returns true if a key must stay in the list.</param>
    /// <param name="mayInsert">Returns true if a key may be inserted again.</param>
    public static IEnumerable<Literal.Map> OfKeyList(ReplicatedSequence list, Patch patch, Func<Literal, bool> mustStay, Func<Literal, bool> mayInsert)
    {
        var plan = new SequencePatch(list, patch);
        plan.Plan();
        var deletedByKey = plan.ToDelete.Keys.ToLookup(list.ItemAt);
        if (plan.ToInsert.Count > 0)
        {
            var placed = list.View(patch.Now).Items().Where(key => !deletedByKey.Contains(key)).ToHashSet();
            plan.ToInsert.RemoveAll(placement => !mayInsert(list.ItemAt(placement.Element)) || !placed.Add(list.ItemAt(placement.Element)));
        }
        var insertedKeys = plan.ToInsert.Select(placement => list.ItemAt(placement.Element)).ToHashSet();
        foreach (var places in deletedByKey.Where(key => mustStay(key.Key) && !insertedKeys.Contains(key.Key))) plan.ToDelete.Remove(places.First());
        return plan.Operations();
    }

    protected override int SizeMax => Patch.OperationBytesMax;

    // An insert is limited both in bytes and in items. Each item counts as at least SizeMax / ItemsMax bytes, so that one check enforces both limits.
    protected override int SizeOf(int element) => Math.Max(JsonText.Write(sequence.ItemAt(element)).Length + 1, SizeMax / SequencePayloads.ItemsMax);

    protected override bool AreEqual(int element, int other) => sequence.ItemAt(element).Equals(sequence.ItemAt(other));

    protected override Literal RunOf(IReadOnlyList<int> elements) => new Literal.Array([.. elements.Select(sequence.ItemAt)]);
}
