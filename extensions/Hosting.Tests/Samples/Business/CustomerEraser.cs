using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>The erasure of docs/server/erasing.md#erase-a-customer.</summary>
internal sealed class CustomerEraser(IReplicatedMaps<Customer> customers, IReplicatedMaps<Job> jobs, HhsStorage storage, Books db)
{
    public async Task EraseAsync(string id, CancellationToken cancel)
    {
        await customers["all"].RemoveAsync(id, cancel);      // the check now refuses writes to this customer's jobs
        await customers.ForgetHistoryAsync("all", cancel);   // a removed item would stay in the map's history

        await WaitForWorkerAsync(id, cancel);                // the last closed jobs get their invoices
        await jobs.DeleteAsync(id, cancel);
        await WaitForWorkerAsync(id, cancel);                // no further audit rows can follow
        await db.Audit.Where(row => row.Name == "jobs/" + id).ExecuteUpdateAsync(set => set.SetProperty(row => row.Details, "erased"), cancel);

        var result = await storage.ScrubAsync(cancel);       // removes the deleted bytes from the store's files
        if (!result.IsComplete) throw new InvalidOperationException(result.Remaining);
    }

    public async Task WaitForWorkerAsync(string id, CancellationToken cancel)
    {
        var cursor = db.Cursors.Where(row => row.Name == "jobs/" + id).Select(row => row.At);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while ((await cursor.SingleOrDefaultAsync(cancel) ?? "") != await jobs.CursorAsync(id, cancel)) await poll.WaitForNextTickAsync(cancel);
    }
}
