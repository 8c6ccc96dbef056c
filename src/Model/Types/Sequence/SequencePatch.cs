namespace Hhs.Model.Types.Sequence;

/// <summary>Patch of a list.</summary>
internal sealed class SequencePatch(ReplicatedSequence sequence, Patch patch) : RunPatch(sequence.View(patch.Now), patch)
{
    public static IEnumerable<Literal.Map> Of(ReplicatedSequence list, Patch patch)
    {
        var plan = new SequencePatch(list, patch);
        plan.Plan();
        return plan.Operations();
    }

    /// <summary>The same for a list of keys, in which each has one place.</summary>
    /// <param name="list">The list.</param>
    /// <param name="patch">The patch.</param>
    /// <param name="isKept">Whether a key must not lose its place.</param>
    /// <param name="isWanted">Whether a key may get one.</param>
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

    // A short item takes its share of the room, so that no insert has too many.
    protected override int SizeOf(int element) => Math.Max(JsonText.Write(sequence.ItemAt(element)).Length + 1, SizeMax / SequencePayloads.ItemsMax);

    protected override bool AreEqual(int element, int other) => sequence.ItemAt(element).Equals(sequence.ItemAt(other));

    protected override Literal RunOf(IReadOnlyList<int> elements) => new Literal.Array([.. elements.Select(sequence.ItemAt)]);
}
