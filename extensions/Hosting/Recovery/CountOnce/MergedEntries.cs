using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>New entries of a restored server's log that may be concurrent with other copies of their writes. They are not stored yet.</summary>
/// <param name="Local">The object.</param>
/// <param name="Server">The server's key.</param>
/// <param name="Verdicts">The server's earlier verdicts.</param>
/// <param name="Entries">The log indices, in ascending order.</param>
/// <param name="IsHistory">True for lost history, and false for any other entries.</param>
internal sealed record MergedEntries(LocalObject Local, SecretKey Server, EarlierVerdicts Verdicts, IReadOnlyList<int> Entries, bool IsHistory)
{
    /// <summary>The only fields to repair, which are counters. If there are none, the repair covers all fields of the entries.</summary>
    public IReadOnlyList<string> Counters { get; init; } = [];

    /// <summary>True if the entries are revocations. They need a repair even if a later entry has already merged the log's heads.</summary>
    public bool AreRevocations { get; init; }

    /// <summary>Returns true while a returned generation awaits the present permissions. That step reports the voided writes itself.</summary>
    public Func<bool> IsReturnedGeneration { get; init; } = () => false;

    /// <summary>Returns the first entries of the rounds in which the server has refused an author's writes.</summary>
    public Func<KeyId, IEnumerable<ContentHash>> RefusedRootsOf { get; init; } = _ => [];

    /// <summary>The index of the log by write id.</summary>
    public AcceptedReplays Replays => Verdicts.Accepted;
}
