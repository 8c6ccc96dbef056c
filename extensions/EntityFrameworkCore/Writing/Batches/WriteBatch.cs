using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore;

/// <summary>The rows of one write that are saved in one database transaction. A single write is a batch of one row.</summary>
/// <param name="Rows">At least one, and no more than an entry can hold. They have different keys, and the same scope, user and write id.</param>
internal sealed record WriteBatch(IReadOnlyList<DeviceWrite> Rows)
{
    /// <summary>Takes the key of the row that is handled next, and restarts the timeout. So the time for a batch grows with its size.</summary>
    public Action<string> BeginRow { get; init; } = _ => { };

    /// <summary>The hostile steps of a transaction, or none.</summary>
    public IReadOnlyList<TransactionStep> Steps { get; init; } = [];

    /// <summary>The device's writes that wait behind this one, as far as they are known. They serve only for a <see cref="DryRun"/>.</summary>
    public IEnumerable<WriteBatch> Later { get; init; } = [];

    /// <summary>The order in which the rows are tried now, or null if there is only one.</summary>
    public OrderTrial? Trial { get; init; }

    /// <summary>The row that stands for the batch if no single row is at fault.</summary>
    public DeviceWrite First => Rows[0];

    /// <summary>Identifies the batch while it waits. It is the same in a replay.</summary>
    public Guid Id => Rows.Min(row => ReceiptId.Of(row.Change));

    /// <summary>False for several rows that their device has not marked as a transaction. They may also be saved singly.</summary>
    public bool IsAtomic => Rows.Count == 1 || First.Change.IsInTransaction;

    /// <summary>The batch itself if it is atomic, and otherwise a batch for each row.</summary>
    public List<WriteBatch> AtomicParts => IsAtomic ? [this] : [.. Rows.Select(row => this with { Rows = [row] })];

    /// <summary>True if a refusal ends the batch. Otherwise its rows are tried singly next, or in another order.</summary>
    public bool IsRefusalFinal => IsAtomic && Trial is null;

    /// <summary>True if a duplicate can be a link that a concurrent write has just added. The next attempt then finds that link.</summary>
    public bool AddsLink => Rows.Any(row => row.IsAddition && row.Family.TableOf(row.Change.Key) is { } table && SameLinks.KeyOf(table) is not null);
}
