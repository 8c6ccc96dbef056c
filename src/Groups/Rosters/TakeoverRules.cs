using static Hhs.Groups.Ruling;

namespace Hhs.Groups;

/// <summary>Decides whether a takeover is valid in its own line. <see cref="LineChooser"/> decides whether a node follows it.</summary>
internal static class TakeoverRules
{
    public static Ruling Judge(Roster roster, Takeover takeover, JudgedSeal empty)
    {
        if (!MayWrite(roster, empty.Author, takeover)) return No("a takeover needs an owner's recovery phrase, or her device and a fork");
        long step = takeover.Term - roster.Term.Number;
        if (takeover.Proof is { } fork)
        {
            if (step != 0) return No("a repair keeps the term");
            if (!IsOpen(roster, fork)) return No("the fork is not in the present reign, so it was repaired already or is of another line");
            if (!Keeps(roster, fork, takeover.Last)) return No("a repair must not undo seals before its fork");
        }
        else if (step is < 1 or > GroupLimits.TermStepMax)
        {
            return Over($"a takeover raises the term by 1 to {GroupLimits.TermStepMax:N0}");
        }
        return empty with { EndsChapter = true, Detail = new SealDetail.Reign(takeover.Sealer, takeover.Term, takeover.IsRepair) };
    }

    /// <summary>Returns true if the author has the right to such a takeover at the end of a line.</summary>
    private static bool MayWrite(Roster roster, KeyId author, Takeover takeover)
    {
        if (!takeover.IsRepair) return roster.RightOf(author) == Right.Own;
        return roster.PowerOf(author) == Right.Own && takeover.Sealer == roster.Sealer;
    }

    /// <summary>Returns true if a fork is the present sealer's, and lies after the line's latest takeover. So each fork serves one repair.</summary>
    private static bool IsOpen(Roster roster, Fork fork)
    {
        var reign = roster.Reigns[^1];
        if (fork.One.Author != roster.Sealer) return false;
        return fork.IsInChapter ? roster.FindChapter(fork.Start)?.Start >= reign.Number : fork.Start == reign.Id;
    }

    private static bool Keeps(Roster roster, Fork fork, ChapterPlace last)
    {
        if (!fork.IsInChapter) return roster.Head.Number >= fork.Agreed;
        return last.ChapterId != fork.Start || last.Count >= fork.Agreed;
    }
}
