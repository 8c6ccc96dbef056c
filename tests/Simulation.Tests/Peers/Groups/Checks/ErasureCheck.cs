using System.Text;
using Hhs.Groups;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Searches the files of the relay and of all members for what the group has forgotten, including their deleted data.</summary>
internal sealed class ErasureCheck(Club club)
{
    public Violation? FindRemains()
    {
        var founder = club.Founder.Group!;
        if (founder.Replica.Parts.Dropper.ForgottenAt is not { } sealedBase) return null;
        var roster = founder.Replica.Roster;
        var dropped = club.Transactions.Where(each => roster.FindChapter(each.Value)?.Index < roster.ChapterAt(sealedBase.Number).Index);
        List<(string Name, byte[] Bytes)> traces = [.. dropped.Select(each => ("a dropped transaction", Convert.FromHexString(each.Key)))];

        // After a takeover, a deletion may count only in a later chapter.
        var erased = club.Erased.Where(each => !club.MayGoBack && ClubRules.ReceiptsIn(founder.View.Final).Contains(each.Deletion.Receipt));
        traces.AddRange(erased.Select(each => ($"'{each.Text}'", Encoding.UTF8.GetBytes(each.Text))));
        club.Counters.Add("erased traces that were searched for", traces.Count);

        var found = from peer in club.Members.Prepend(club.Relay)
                    from trace in traces
                    where peer.Holds(trace.Bytes)
                    select new Violation("erased", $"{peer.Name} still holds {trace.Name}");
        return found.FirstOrDefault();
    }

    /// <summary>Notes the transactions of a peer's present chapter, so that they can be searched for after its drop.</summary>
    public void NoteTransactions(GroupReplica replica)
    {
        var chapter = replica.Roster.Present;
        foreach (var entry in replica.Parts.Logs.Chapters.Of(chapter).AllEntries().Where(entry => entry.Body is ChapterEntry.Transaction))
            club.Transactions[Convert.ToHexString(entry.Bytes.Span[^TraceBytes..])] = chapter.Id;
    }

    private const int TraceBytes = 24;
}
