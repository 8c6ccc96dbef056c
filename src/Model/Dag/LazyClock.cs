using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>The history of some entries, whose vector clock is computed on demand and cached only for a while.</summary>
/// <param name="owner">The clocks of the log.</param>
/// <param name="tips">The entries and <see cref="SharedMerges"/>, in ascending order.</param>
internal sealed class LazyClock(EntryClocks owner, int[] tips)
{
    // The latest results of searches: an entry's number plus one if the history has the entry, and the negative of that if it does not.
    private Answers _answers;

    public int[] Tips => tips;

    /// <summary>The latest entries of the history.</summary>
    public int[] Heads => owner.HeadsOf(this);

    /// <summary>The clock while it is among the log's recently computed ones, and otherwise null.</summary>
    public HistoryClock? Cached { get; set; }

    public HistoryClock Value => Cached ?? owner.Compute(this);

    /// <summary>The steps of all searches in this history since its clock was last computed.</summary>
    public int SearchSteps { get; set; }

    /// <summary>The number of the last <see cref="ClockWalk"/> that has visited the tips.</summary>
    public long LastWalk { get; set; }

    /// <summary>Returns whether the history has the entry, or null if no recent search has found that out.</summary>
    public bool? Recall(int entry)
    {
        int answer = _answers[entry % AnswerCount];
        return Math.Abs(answer) == entry + 1 ? answer > 0 : null;
    }

    public void Remember(int entry, bool isIncluded) => _answers[entry % AnswerCount] = isIncluded ? entry + 1 : -(entry + 1);

    [InlineArray(AnswerCount)]
    private struct Answers
    {
        private int _first;
    }

    private const int AnswerCount = 5;
}
