using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A server of <see cref="TicketDb"/>, whose database a test damages and repairs. Rep 2 has a ticket and a voucher.</summary>
internal sealed class TicketApp : IAsyncDisposable
{
    private readonly JumpingClock _clock = new();
    private readonly TestDatabase _database;
    private readonly Dictionary<string, (string Key, string Title)> _others = [];
    private int _titles;

    private TicketApp(Provider provider)
    {
        _database = new(provider);
        Server = new(_database, TicketDb.AddRows) { Configure = builder => builder.Services.AddSingleton<TimeProvider>(_clock) };
    }

    public RowsServer<TicketDb> Server { get; }

    public static async Task<TicketApp> StartAsync(Provider provider)
    {
        var app = new TicketApp(provider);
        await app.Server.StartAsync();
        foreach (string table in (string[])["Ticket", "Voucher"])
        {
            var (key, title) = app._others[table] = (TestEntry.NewKey(table), app.NextTitle());
            Assert.Null(await app.WriteAsync(new TestEntry(rep: 2).Add(key, new { title })));
        }
        return app;
    }

    public Task<string?> WriteAsync(TestEntry entry) => Server.WriteAsync(entry.Changes);

    public Task SqlAsync(string sql) => Server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(_database.WithQuotes(sql)));

    /// <summary>Requires that an addition waits beyond the time limit during a fault, and is saved after the repair.</summary>
    public async Task AssertWaitsAsync(string fault, string repair, string advice, TestEntry? entry = null)
    {
        entry ??= new TestEntry().Add("Ticket", new { title = NextTitle() });
        await SqlAsync(fault);
        await FailUntilOverdueAsync(entry);
        Assert.Contains(advice, $"{await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(entry))}");
        await SqlAsync(repair);
        Assert.Null(await WriteAsync(entry));
    }

    /// <summary>Lets a write fail for the time limit, while another rep's edit of its table is saved.</summary>
    public async Task FailUntilOverdueAsync(TestEntry entry)
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(entry));
        _clock.Offset += TimeSpan.FromMinutes(1);
        string table = entry.Changes[0].Key.Split(':')[0];
        var (key, seen) = _others[table];
        _others[table] = (key, NextTitle());
        Assert.Null(await WriteAsync(new TestEntry(rep: 2).Edit(key, new { title = seen }, new { title = _others[table].Title })));
        _clock.Offset += TimeSpan.FromMinutes(1);
        await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(entry));
        _clock.Offset += WaitingWrites.RefuseAfter;
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _database.Dispose();
    }

    private string NextTitle() => $"title {++_titles}";
}
