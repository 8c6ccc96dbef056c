using Hhs.Actors.Replay;
using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>New entries of a restored server's log that may be concurrent with other copies of their writes. They are not stored yet.</summary>
/// <param name="Local">The object.</param>
/// <param name="Server">The server's key.</param>
/// <param name="Verdicts">The server's earlier verdicts.</param>
/// <param name="Entries">The log indices, in ascending order.</param>
/// <param name="IsHistory">True for lost history, and false for any other entries.</param>
internal sealed record MergedEntries(LocalObject Local, SecretKey Server, EarlierVerdicts Verdicts, IReadOnlyList<int> Entries, bool IsHistory)
{
    /// <summary>The index of the log by write id.</summary>
    public AcceptedReplays Replays => Verdicts.Accepted;

    /// <summary>Returns true if a correction has applied the write of an ignored entry again.</summary>
    public bool IsAppliedAgain(int entry) => Replays.EntriesOfWrite(entry).Any(other => Corrections.IsCorrection(Local.Replica.Object!, other));
}
