using Hhs.Actors.Node;
using Hhs.Model;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>Checks the recipes of docs/server/rules.md, and the C# of docs/server/life-of-a-write.md. Each test has its own collections.</summary>
public sealed class BusinessSample(BusinessServer server) : IClassFixture<BusinessServer>, IAsyncDisposable
{
    private readonly BusinessDevice _ann = server.LogIn("ann"), _bob = server.LogIn("bob"), _olga = server.LogIn("olga");

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        await _bob.DisposeAsync();
        await _olga.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Expenses_reach_only_their_owner_and_the_office()
    {
        await _ann.Peer.Map("expenses/ann", BusinessJson.Default.Expense).PutAsync("1", new("Taxi", 20));
        await _ann.SyncAsync();

        var refusal = await Assert.ThrowsAsync<HhsException>(() => _bob.OpenAsync("expenses/ann", BusinessJson.Default.Expense));
        Assert.Equal(RejectCode.Declined, refusal.Why.Code);
        Assert.Contains("no access", refusal.Message);
        var inOffice = await _olga.OpenAsync("expenses/ann", BusinessJson.Default.Expense);
        Assert.Equal(new("Taxi", 20), await inOffice.GetAsync("1"));
        await Assert.ThrowsAsync<HhsException>(() => inOffice.RemoveAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_author_edits_or_removes_a_comment()
    {
        await server.Map<Comment>("all").PutAsync([new("1", new("ann", "Hello")), new("2", new("ann", "Hello"))]);
        var comments = await _bob.OpenAsync("comments/all", BusinessJson.Default.Comment);
        await comments.PutAsync("1", new("bob", "Mine now"));
        await comments.RemoveAsync("2");
        await comments.PutAsync("3", new("ann", "I resign"));
        await comments.PutAsync("4", new("bob", "Hi"));
        await comments.PutAsync("4", new("bob", "Hi, Ann"));

        const string NotAuthor = "Only the author can change this.";
        Assert.Equal([NotAuthor, NotAuthor, "Write in your own name."], await _bob.ReasonsAsync("comments/all"));
        var saved = await server.Map<Comment>("all").ToDictionaryAsync();
        Assert.Equal(["Hello", "Hello", "Hi, Ann"], saved.Values.Select(comment => comment.Text).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_two_offline_devices_that_take_the_last_spare_part_the_first_to_connect_wins_and_the_other_is_refused()
    {
        await server.Map<Part>("all").PutAsync("pump", new("Pump", Stock: 1));
        foreach (var device in new[] { _bob, _ann })
        {
            var parts = await device.OpenAsync("parts/all", BusinessJson.Default.Part);
            await device.GoOfflineAsync();
            await parts.UpdateAsync("pump", part => part with { Stock = part.Stock - 1 });
        }

        Assert.Empty(await _ann.ReasonsAsync("parts/all"));
        Assert.Equal(["Sold out."], await _bob.ReasonsAsync("parts/all"));
        Assert.Equal(new("Pump", 0), await server.Map<Part>("all").GetAsync("pump"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_closed_job_is_frozen_and_has_one_invoice_and_an_audit_row_for_each_saved_change()
    {
        await server.Map<Customer>("all").PutAsync("17", new("Bakery"));
        await server.Map<Job>("17").PutAsync("oven", new("Oven", 90));
        var offline = await _bob.OpenAsync("jobs/17", BusinessJson.Default.Job);
        await _bob.GoOfflineAsync();
        await offline.UpdateAsync("oven", job => job with { Price = 1 });

        var jobs = await _olga.OpenAsync("jobs/17", BusinessJson.Default.Job);
        await jobs.UpdateAsync("oven", job => job with { IsClosed = true });
        await jobs.UpdateAsync("oven", job => job with { Title = "Large oven" });
        Assert.Empty(await _olga.ReasonsAsync("jobs/17"));
        Assert.Equal(["This job is closed."], await _bob.ReasonsAsync("jobs/17"));

        await server.Get<CustomerEraser>().WaitForWorkerAsync("17", TestContext.Current.CancellationToken);
        Assert.Equal(new("jobs/17", "oven", 90), await server.Get<Books>().Invoices.SingleAsync(row => row.Name == "jobs/17"));
        var trail = await AuditRowsAsync("jobs/17");
        Assert.Equal([null, "olga", "olga"], trail.Select(row => row.UserId));
        Assert.Matches("Before.*Oven.*After.*Large oven", trail[2].Details);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Erasing_a_customer_removes_the_data_from_the_store_the_devices_and_the_audit_trail_but_keeps_the_invoice()
    {
        await server.Map<Customer>("all").PutAsync([new("42", new("Mrs Quimby")), new("43", new("Garage"))]);
        var customers = await _ann.OpenAsync("customers/all", BusinessJson.Default.Customer);
        var jobs = _ann.Peer.Map("jobs/42", BusinessJson.Default.Job);
        await jobs.PutAsync("1", new("Stairlift", 70, IsClosed: true));
        await _ann.SyncAsync();
        var traces = new StoreTraces("Mrs Quimby", "Stairlift");
        Assert.NotEmpty(traces.InFolder(server.StoreFolder));

        await server.Get<CustomerEraser>().EraseAsync("42", TestContext.Current.CancellationToken);

        Assert.Empty(traces.InFolder(server.StoreFolder));
        await Eventually.Holds(async () => await jobs.CountAsync() == 0 && await customers.GetAsync("42") is null, "the device has erased its copy");
        Assert.NotNull(await server.Map<Customer>("all").GetAsync("43"));
        Assert.Equal([("ann", "erased"), (null, "erased")], (await AuditRowsAsync("jobs/42")).Select(row => (row.UserId, row.Details)));
        Assert.True(await server.Get<Books>().Invoices.AnyAsync(row => row.Name == "jobs/42"));
        await server.Get<CustomerEraser>().EraseAsync("42", TestContext.Current.CancellationToken);   // The page says that it can be repeated.

        await _ann.Peer.Map("jobs/44", BusinessJson.Default.Job).AddAsync(new("Roof", 10));
        Assert.Equal(["There is no such customer."], await _ann.ReasonsAsync("jobs/44"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_online_write_is_saved_and_an_offline_edit_merges_with_a_conflict_that_can_be_resolved()
    {
        await server.Map<Customer>("all").PutAsync("a", new("Farm"));
        var peer = _ann.Peer;
        var jobs = peer.Map("jobs/a", BusinessJson.Default.Job);
        await jobs.PutAsync("pump", new Job("Check the pump", Price: 90));   // stored on this device

        bool isSynced = await peer.SyncAsync(TimeSpan.FromMinutes(5));
        var rejected = await peer.RejectedAsync("jobs/a", BusinessJson.Default.Job);
        bool isSaved = isSynced && rejected.Count == 0;
        Assert.True(isSaved);

        await _ann.GoOfflineAsync();
        await jobs.UpdateAsync("pump", job => job with { Title = "Repair the pump" });
        await peer.SyncStatesAsync("jobs/a").FirstAsync(state => state.Unsaved == 1);
        await server.Map<Job>("a").PutAsync("pump", new("Replace the pump", Price: 400));
        Assert.Empty(await _ann.ReasonsAsync("jobs/a"));

        foreach (var conflict in await jobs.ConflictsAsync())
        {
            string[] values = [.. conflict.Under.Candidates.Select(candidate => $"{candidate.Value}")];   // both titles, as JSON
            await jobs.ResolveAsync(conflict, AskUser(conflict.Key, conflict.Property, values));         // the index of the value to keep
        }

        await _ann.SyncAsync();
        Assert.Equal(new("Repair the pump", 400), await server.Map<Job>("a").GetAsync("pump"));
        Assert.Empty(await server.Map<Job>("a").ConflictsAsync());

        static int AskUser(string key, string property, string[] values)
        {
            Assert.Equal(["pump", "title", "\"Repair the pump\"", "\"Replace the pump\""], [key, property, .. values.Order()]);
            return Array.IndexOf(values, "\"Repair the pump\"");
        }
    }

    private Task<List<AuditRow>> AuditRowsAsync(string name) =>
        server.Get<Books>().Audit.Where(row => row.Name == name).OrderBy(row => row.Id).ToListAsync();
}
