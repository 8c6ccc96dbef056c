namespace Hhs.Hosting;

/// <summary>The state of a saved write after a <see cref="HistoryRepair"/>.</summary>
internal enum RepairOutcome
{
    /// <summary>The server has written corrections, so that writes count once.</summary>
    Corrected,

    /// <summary>The write, or a part of it, counts twice, because its data type cannot take it back.</summary>
    CountsTwice,

    /// <summary>The write, or a part of it, may count twice, because the object has refused the correction.</summary>
    NotCorrected,

    /// <summary>The write does not count.</summary>
    NotApplied,

    /// <summary>The write no longer counts, because a lost revocation of its key has come back.</summary>
    Voided,

    /// <summary>The write counts, although the restored server had refused it, so its author sees it as rejected.</summary>
    CountsThoughRefused,

    /// <summary>The write counts, although the restored server had retired its key and refused it. No replay of it has arrived.</summary>
    CountsThoughRetired,
}

/// <summary>A line for the report of a recovery.</summary>
/// <param name="Outcome">The state of the write.</param>
/// <param name="Entries">The entries of the write; none for <see cref="RepairOutcome.Corrected"/>.</param>
/// <param name="Contents">The write's operation as JSON; null for <see cref="RepairOutcome.Corrected"/>.</param>
internal sealed record RepairFinding(RepairOutcome Outcome, IReadOnlyList<ContentHash> Entries, string? Contents);
