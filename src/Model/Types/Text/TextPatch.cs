using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>Builds the operations that undo changes of a text, or restore an earlier version of it.</summary>
internal sealed class TextPatch(ReplicatedText runs, Patch patch) : RunPatch(runs.View(patch.Now), patch)
{
    public static IEnumerable<Literal.Map> Of(ReplicatedText text, Patch patch)
    {
        var plan = new TextPatch(text, patch);
        plan.Plan();
        return plan.Operations();
    }

    // A surrogate pair must not be split between two inserts. So reserve one code unit, in case a full insert would end in the middle of a pair.
    protected override int SizeMax => TextPayloads.UnitsMax - 1;

    protected override int SizeOf(int element) => 1;

    protected override bool AreEqual(int element, int other) => UnitAt(element) == UnitAt(other);

    protected override Literal RunOf(IReadOnlyList<int> elements) => new string([.. elements.Select(UnitAt)]);

    private char UnitAt(int element) => runs.Units(element, 1)[0];
}
