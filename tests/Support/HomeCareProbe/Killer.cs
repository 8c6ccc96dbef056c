using System.Data.Common;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Hhs.HomeCareProbe;

/// <summary>Sends SIGKILL to this process when it has passed a point a given number of times.</summary>
internal sealed class Killer : DbTransactionInterceptor, IDbCommandInterceptor
{
    /// <summary>A device's write and its receipt are about to be committed.</summary>
    public const string BeforeCommit = "before-commit";

    /// <summary>The tables have a device's write, but the map does not.</summary>
    public const string AfterCommit = "after-commit";

    /// <summary>A publication has taken the lease and raised the scope's version, but has not written the map.</summary>
    public const string Leased = "leased";

    /// <summary>The map has received the id of a row that a device has added.</summary>
    public const string Published = "published";

    private volatile string? _point;
    private int _remaining;

    public void Arm(string point, int count) => (_remaining, _point) = (count, point);

    /// <summary>Returns when the map is being watched.</summary>
    public async Task WatchAsync(IReplicatedMap<JsonObject> map)
    {
        var batches = map.ChangesSinceAsync(null).GetAsyncEnumerator();
        await batches.MoveNextAsync();
        _ = Task.Run(async () =>
        {
            while (await batches.MoveNextAsync())
                foreach (var _ in batches.Current.Changes.Where(change => change.Item?["id"] is not null)) Pass(Published);
        });
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        if (HasReceipt(eventData)) Pass(BeforeCommit);
        return ValueTask.FromResult(result);
    }

    public override Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        if (HasReceipt(eventData)) Pass(AfterCommit);
        return Task.CompletedTask;
    }

    public ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        bool isLease = command.CommandText.Contains("\"LeaseOwner\"", StringComparison.Ordinal);
        if (isLease && result > 0 && command.CommandText.Contains("\"Version\" + 1", StringComparison.Ordinal)) Pass(Leased);
        return ValueTask.FromResult(result);
    }

    private static bool HasReceipt(TransactionEventData commit) => commit.Context!.ChangeTracker.Entries<HhsWrite>().Any();

    private void Pass(string point)
    {
        if (point == _point && Interlocked.Decrement(ref _remaining) == 0) Process.GetCurrentProcess().Kill();
    }
}
