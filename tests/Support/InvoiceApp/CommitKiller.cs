using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Hhs.InvoiceApp;

/// <summary>Sends SIGKILL to this process just before or after the worker's next commit with an invoice.</summary>
internal sealed class CommitKiller : DbTransactionInterceptor
{
    /// <summary>"before" or "after", or null to let the process live.</summary>
    public string? Moment { get; init; }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        KillAt("before", eventData);
        return ValueTask.FromResult(result);
    }

    public override Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        KillAt("after", eventData);
        return Task.CompletedTask;
    }

    private void KillAt(string moment, TransactionEventData commit)
    {
        if (moment == Moment && commit.Context!.ChangeTracker.Entries<Invoice>().Any()) Process.GetCurrentProcess().Kill();
    }
}
