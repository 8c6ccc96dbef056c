using Hhs.Actors.Node;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Actors.Spaces;

/// <summary>
/// The local result of a transaction. Its conditions held when it was written, but concurrent writes of other peers can still roll it back.
/// </summary>
public sealed class TransactionOutcome
{
    private readonly ProcessLocal<SpaceHandle> _space = new();

    internal TransactionOutcome(SpaceHandle space, Explanation account) =>
        (_space, Account, CanBeFinal) = (ProcessLocal<SpaceHandle>.Of(space), account, space.HasFinality);

    // For Newtonsoft.Json, the default serializer of Akka.NET, which then sets the properties.
    private TransactionOutcome() => Account = null!;

    /// <summary>The transaction's entry.</summary>
    public ContentHash Entry => Account.Entry;

    /// <summary>
    /// Whether the transaction is in effect or rolled back, and why. It is based on the entries that were known locally when this outcome was created.
    /// </summary>
    public SettledVerdict Verdict => Account.Verdict;

    /// <summary>Whether the transaction was in effect when this outcome was created.</summary>
    public bool IsLive => Verdict.IsLive;

    /// <summary>Whether the verdict is final, so that later entries cannot change it.</summary>
    public bool IsFinal => Account.IsFinal;

    /// <summary>
    /// Whether the transaction's outcome can ever become final.
    /// It is false if the space was created without a seal authority (the key that may declare transactions final).
    /// </summary>
    public bool CanBeFinal { get; private init; }

    /// <summary>The full explanation of the verdict.</summary>
    public Explanation Account { get; private init; }

    /// <summary>Returns true if a relay or another peer has stored the transaction, and false while it is only on this device.</summary>
    public Task<bool> IsDeliveredAsync(CancellationToken cancel = default) => Space.Object.IsDeliveredAsync(Entry, cancel);

    /// <summary>Streams what happens to the transaction after this outcome was created, such as a rollback, until cancelled.</summary>
    /// <remarks>If <see cref="CanBeFinal"/> is true, you can stop reading at <see cref="TransactionFate.Final"/>.</remarks>
    public IAsyncEnumerable<TransactionFate> FatesAsync(CancellationToken cancel = default) => Space.FatesAsync(Account, cancel);

    /// <summary>Waits until the outcome is final. Returns true if the transaction is committed, and false if it is rolled back or rejected.</summary>
    /// <remarks>
    /// For a retry, it is true if any attempt of the transaction is committed.
    /// In a space of your server, the outcome is final as soon as the server has saved or rejected the transaction.
    /// </remarks>
    /// <exception cref="HhsException">The space has no seal authority, or was closed first.</exception>
    public async Task<bool> WhenFinalAsync(CancellationToken cancel = default)
    {
        if (IsFinal) return await CountsAsync(Account, cancel).ConfigureAwait(false);
        if (!CanBeFinal) throw HhsException.Invalid("the space has no seal authority, so no transaction becomes final");
        try
        {
            if (await Space.WaitUntilFinalAsync(Entry, cancel).ConfigureAwait(false) is { } final)
                return await CountsAsync(final, cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (cancel.IsCancellationRequested && Space.Create.HasRules)
        {
            throw WaitNotice.Cancelled("the sealer, which seals only while it runs, and after it has synced with a peer", cancelled, cancel);
        }
        throw HhsException.Invalid("the object was closed before the transaction became final");
    }

    // A retry gives way to another attempt that counts. A caller who took that for a failure would pay again.
    private async Task<bool> CountsAsync(Explanation final, CancellationToken cancel)
    {
        if (final is not { Transaction: { } retried, Operations.Count: > 0, Verdict.Reason: { } reason }) return final.Verdict.IsLive;
        if (reason is SettledReason.Revived) return true;
        if (reason is not SettledReason.Resolved) return false;
        return await Space.Object.AskAsync<bool>(new RollbackMessages.IsRetried(retried), null, cancel).ConfigureAwait(false);
    }

    private SpaceHandle Space =>
        _space.Target ?? throw HhsException.Invalid("this outcome is a serializer's copy, which cannot wait: pass its Account to SpaceHandle.FatesAsync");
}
