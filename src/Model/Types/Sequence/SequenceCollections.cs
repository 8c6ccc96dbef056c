using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>Snapshot contents of a list: its visible items with their ids.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class SequenceCollections
{
    public static IEnumerable<StateCollection> Of(ReplicatedSequence sequence, SequenceView view) =>
        [new(StateNames.Items, IsKeyed: false, () => Items(sequence, view))];

    private static IEnumerable<StateItem> Items(ReplicatedSequence sequence, SequenceView view)
    {
        foreach (var run in VisibleRun.Of(view))
        {
            string entry = sequence.Scope.Log.HashOf(run.Entry).ToString();
            for (int i = 0; i < run.Length; i++)
                yield return new(default, CanonicalJson.Write(new Literal.Array(entry, run.Offset + i, sequence.ItemAt(run.First + i))));
        }
    }
}
