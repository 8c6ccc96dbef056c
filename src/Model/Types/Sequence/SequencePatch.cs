namespace Hhs.Model.Types.Sequence;

/// <summary>Undo and restore for a list.</summary>
internal sealed class SequencePatch(ReplicatedSequence sequence, Patch patch) : RunPatch(sequence.View(patch.Now), patch)
{
    public static IEnumerable<Literal.Map> Of(ReplicatedSequence list, Patch patch)
    {
        var plan = new SequencePatch(list, patch);
        plan.Plan();
        return plan.Operations();
    }

    /// <summary>Returns the patch operations for the key list of a typed list, in which each key must appear only once.</summary>
    /// <param name="list">The list of keys.</param>
    /// <param name="patch">The versions to patch between.</param>
    /// <param name="isKept">Returns true if a key must stay in the list.</param>
    /// <param name="isWanted">Returns true if a key may be inserted again.</param>
    public static IEnumerable<Literal.Map> OfKeys(ReplicatedSequence list, Patch patch, Func<Literal, bool> isKept, Func<Literal, bool> isWanted)
    {
        var plan = new SequencePatch(list, patch);
        plan.Plan();
        var going = plan.Going.Keys.ToLookup(list.ItemAt);
        if (plan.Coming.Count > 0)
        {
            var placed = list.View(patch.Now).Items().Where(key => !going.Contains(key)).ToHashSet();
            plan.Coming.RemoveAll(arrival => !isWanted(list.ItemAt(arrival.Element)) || !placed.Add(list.ItemAt(arrival.Element)));
        }
        var coming = plan.Coming.Select(arrival => list.ItemAt(arrival.Element)).ToHashSet();
        foreach (var places in going.Where(key => isKept(key.Key) && !coming.Contains(key.Key))) plan.Going.Remove(places.First());
        return plan.Operations();
    }

    protected override int SizeMax => Patch.OperationBytesMax;

    // A short item is given a minimum size, so that the size limit also enforces the limit on items per insert.
    protected override int SizeOf(int element) => Math.Max(JsonText.Write(sequence.ItemAt(element)).Length + 1, SizeMax / SequencePayloads.ItemsMax);

    protected override bool AreEqual(int element, int other) => sequence.ItemAt(element).Equals(sequence.ItemAt(other));

    protected override Literal RunOf(IReadOnlyList<int> elements) => new Literal.Array([.. elements.Select(sequence.ItemAt)]);
}
