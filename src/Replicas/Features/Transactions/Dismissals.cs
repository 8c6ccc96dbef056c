using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Dismisses a rolled-back transaction, but not a payment that can still come back.</summary>
/// <remarks>With rules, a dismissal only clears the review. A user who trusts it too early, and pays again, could pay twice.</remarks>
internal static class Dismissals
{
    public static async Task<ContentHash> WriteAsync(SpaceHandle space, ContentHash transaction, CancellationToken cancel)
    {
        await space.LoadCreateAsync(cancel).ConfigureAwait(false);
        if (space.Create.HasRules && await MustWaitAsync(space, transaction, cancel).ConfigureAwait(false))
        {
            await WaitForSealAsync(space, transaction, cancel).ConfigureAwait(false);
            if (await MustWaitAsync(space, transaction, cancel).ConfigureAwait(false))
                throw new TransactionRefusedException(RejectCode.InvalidOperation, new(EntryJudge.Refusal(NotFinal), null, NotFinal));
        }
        return await space.Object.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Resolve(transaction, isRetried: false)), cancel).ConfigureAwait(false);
    }

    private static async Task<bool> MustWaitAsync(SpaceHandle space, ContentHash transaction, CancellationToken cancel)
    {
        var account = await space.ExplainAsync(transaction, cancel).ConfigureAwait(false);
        if (account.IsFinal || !account.Operations.Any(operation => operation.Payload.Text("action") == "increment")) return false;
        return await space.Object.AskAsync<bool>(new RollbackMessages.AwaitsSealer(transaction), null, cancel).ConfigureAwait(false);
    }

    // The loser usually sees her rollback a second before the seal arrives.
    private static async Task WaitForSealAsync(SpaceHandle space, ContentHash transaction, CancellationToken cancel)
    {
        if (await space.Object.ProgressAsync(cancel).ConfigureAwait(false) is { Peers: 0, Unheard: 0 }) return;
        var outcome = await space.OutcomeOfAsync(transaction).ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(SealTimeout, space.Object.Host.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        Task final = outcome.WhenFinalAsync(stop.Token);
        await final.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
    }

    private const string NotFinal = "The rollback is not final, so this transaction may still count. Retry it, or dismiss it after a sync with the sealer.";

    private static readonly TimeSpan SealTimeout = TimeSpan.FromSeconds(10);
}
