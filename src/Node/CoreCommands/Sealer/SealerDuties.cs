using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The things that a sealer must do. A failure of an earlier one can cause that of a later one.</summary>
internal enum SealerDuty { Connect, Decrypt, Deliver, Seal }

/// <summary>Finds out from repeated readings whether a sealer's work gets done.</summary>
/// <remarks>It judges by results, so that it also notices a cause that nobody has foreseen. Times count from the first reading.</remarks>
internal sealed class SealerDuties
{
    /// <summary>How long a duty may stay undone. A seal normally takes a second.</summary>
    public static readonly TimeSpan OverdueAfter = TimeSpan.FromSeconds(10);

    private readonly Dictionary<SealerDuty, TimeSpan> _doneAt = [];
    private int? _sealedEntries;

    /// <summary>True if each duty was done in at least one reading.</summary>
    public bool WereAllDone => All.All(_doneAt.ContainsKey);

    /// <summary>Records a reading of the appointed sealer.</summary>
    public void Record(ObjectProtocol.Status status, SealerStatus sealer, SyncProgress progress, TimeSpan now)
    {
        // The backlog of a busy space may never be empty, so a growing number of sealed entries counts too.
        int sealedEntries = status.Entries - status.WaitingForKey - sealer.Unsealed;
        bool hasSealed = sealer.Unsealed == 0 || sealedEntries > _sealedEntries;
        _sealedEntries = Math.Max(sealedEntries, _sealedEntries ?? 0);

        if (progress.Peers > 0) _doneAt[SealerDuty.Connect] = now;
        if (status.WaitingForKey == 0) _doneAt[SealerDuty.Decrypt] = now;
        if (hasSealed && sealer.MayWrite) _doneAt[SealerDuty.Seal] = now;
        if (progress.Untaken == 0) _doneAt[SealerDuty.Deliver] = now;
    }

    /// <summary>Records that the device is not the sealer, so that nothing is due.</summary>
    public void RecordIdle(TimeSpan now)
    {
        foreach (var duty in All) _doneAt[duty] = now;
    }

    /// <summary>Returns the first duty that is overdue, or null if there is none.</summary>
    public SealerDuty? FindOverdue(TimeSpan now) =>
        All.Where(duty => now - _doneAt.GetValueOrDefault(duty) >= OverdueAfter).Cast<SealerDuty?>().FirstOrDefault();

    private static readonly SealerDuty[] All = Enum.GetValues<SealerDuty>();
}
