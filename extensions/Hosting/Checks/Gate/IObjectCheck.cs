using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The app's check of an object, and the quota of its writers. Either can be missing.</summary>
internal sealed record ObjectRules(IObjectCheck? Check, IWriteQuota? Quota = null)
{
    /// <summary>Works like <see cref="IObjectCheck.Repair"/>, for entries that pass no check. Optional.</summary>
    public Action<MergedEntries>? Repair { get; init; }

    /// <summary>Returns true if the server has ever been restored. Optional.</summary>
    public Func<bool>? WasRestored { get; init; }
}

/// <summary>The app's check of one object. All members are called on the object's thread, so they must not block.</summary>
internal interface IObjectCheck
{
    /// <summary>Reads entries of the object's kind.</summary>
    IWritePreview Preview { get; }

    /// <summary>True if a verdict can depend on other collections, so that a refusal must wait for the device's earlier writes to them.</summary>
    bool MayReadOtherCollections { get; }

    /// <summary>True if the check applies each write that it approves. It is then asked only about the next entry, and only once.</summary>
    bool IsOncePerWrite => false;

    /// <summary>Applies several additions in one call, or is null. Only a check that runs once for each write can have it.</summary>
    IAdditionsCheck? Additions => null;

    /// <summary>True while the server recovers from a restore. Saved writes then come back, and all others wait without a verdict.</summary>
    bool IsPaused => false;

    /// <summary>The clock that dates refusals. It must be the one that numbers the collection's generations.</summary>
    TimeProvider Time => TimeProvider.System;

    /// <summary>Asks the app about a write, and returns the refused items. An empty list approves the write.</summary>
    /// <remarks>
    /// The next call comes only after the task has ended, so the task needs a timeout.
    /// If the task fails, the write is neither approved nor refused, and is tried again later.
    /// </remarks>
    /// <param name="author">The key that has signed the write. It may write at present.</param>
    /// <param name="changes">The write's <see cref="ProposedWrite.Changes"/>; at least one.</param>
    Task<IReadOnlyList<ItemRefusal>> CheckAsync(KeyId author, IReadOnlyList<IProposedChange> changes);

    /// <summary>Works like <see cref="CheckAsync"/> for a device's first queued write, and also offers the writes that wait behind it.</summary>
    /// <param name="author">The key that has signed the writes.</param>
    /// <param name="changes">The changes to judge.</param>
    /// <param name="later">See <see cref="LaterWrites"/>. Enumerate it only before the call returns, because that reads the object.</param>
    Task<IReadOnlyList<ItemRefusal>> CheckFirstAsync(KeyId author, IReadOnlyList<IProposedChange> changes, IEnumerable<ProposedWrite> later) =>
        CheckAsync(author, changes);

    /// <summary>Tells a device that the app would refuse its entry. The answer arrives as <see cref="ObjectProtocol.Recheck"/>.</summary>
    void OnHeld(KeyId device, ContentHash entry);

    /// <summary>Tells a device that its writes wait, because of <see cref="IsPaused"/>. An <see cref="ObjectProtocol.Recheck"/> fetches them again.</summary>
    void OnPaused(KeyId device) { }

    /// <summary>Reports the lost entries that a device cannot bring back, although its receipts may name them.</summary>
    void OnLacking(KeyId device, Position lacked) { }

    /// <summary>Called when entries that were admitted without a check are stored.</summary>
    void OnHistoryStored() { }

    /// <summary>Sends a stored part of a round to the device that offered the entries. The call is repeated if a device offers them again.</summary>
    void OnRefused(KeyId device, RefusalRound round);

    /// <summary>Makes each write count once after a restore, and reports the others. Entries that it appends go into the same commit.</summary>
    void Repair(MergedEntries merged)
    {
    }
}

/// <summary>The part of a check that applies consecutive additions together, because that is cheaper. See <see cref="AdditionRuns"/>.</summary>
internal interface IAdditionsCheck
{
    /// <summary>Applies the first few additions, or all, or none, and returns their number. The task needs a timeout.</summary>
    /// <param name="author">The key that has signed the writes. It may write at present.</param>
    /// <param name="additions">At least two. Each is a write of its own, and they come in the device's order.</param>
    Task<int> ApplyAsync(KeyId author, IReadOnlyList<IProposedChange> additions);
}
