using System.Net;
using System.Net.Sockets;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Node;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>The EF Core worker of docs/server/feed.md, in real processes, with its tables in PostgreSQL.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed partial class InvoiceWorkerTests : IDisposable
{
    private const int Teams = 8, JobsPerTeam = 4;
    private readonly DataFolder _folder = new();
    private PostgresServer? _database;

    private sealed record Job(decimal Price, bool Closed);

    private PostgresServer Database
    {
        get
        {
            Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
            return _database ??= PostgresServer.Start();
        }
    }

    private long InvoiceCount => (long)Database.Sql("""SELECT count(*) FROM "Invoices" """)!;

    public void Dispose()
    {
        _database?.Dispose();
        _folder.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_closed_job_gets_one_invoice_if_the_worker_is_killed_before_and_after_a_commit()
    {
        Platform.NeedsUnix("it sends SIGKILL");
        var withoutWorker = new TeamServer { Collections = hhs => hhs.AddMaps<Job>("jobs"), Callback = (string name) => Access.Write };
        await using (var server = await withoutWorker.StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = At("data")))
        {
            await using var ann = new HhsPeer { Folder = At("ann"), Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };
            await WorkAsync(ann, "ann");
        }

        string data = $"Hhs:DataDirectory={At("data")}";
        using (var app = Start(data, "Kill=after")) await app.KilledAsync();
        long committed = InvoiceCount;
        Assert.InRange(committed, 1, JobsPerTeam / 2);
        using (var app = Start(data, "Kill=before")) await app.KilledAsync();
        Assert.Equal(committed, InvoiceCount);
        using (Start(data)) await AssertBooksAsync(shifts: 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_closed_job_gets_one_invoice_on_two_instances_of_which_one_is_killed()
    {
        Platform.NeedsUnix("it sends SIGKILL");
        // The victim is the only seed, and has the lower address. So only the lease lets the other instance go on.
        int[] ports = [.. Enumerable.Range(Random.Shared.Next(20_000, 30_000), 1_000).Where(IsFree).Take(2)];
        using var victim = StartInCluster(ports[0], seed: ports[0]);
        await victim.ReadyAsync();
        using var survivor = StartInCluster(ports[1], seed: ports[0]);
        await survivor.ReadyAsync();
        await using var ann = await survivor.LogInAsync("ann", At("ann"));
        await using (var bob = await victim.LogInAsync("bob", At("bob"))) await Task.WhenAll(WorkAsync(ann, "ann"), WorkAsync(bob, "bob"));
        await AssertBooksAsync(shifts: 2);
        Assert.Equal("bob bob", await victim.GetAsync("author/0/bob-0"));
        Assert.Equal("bob bob", await survivor.GetAsync("author/0/bob-0"));

        await WorkAsync(ann, "ann-late", halfway: victim.Kill);
        await victim.KilledAsync();
        await AssertBooksAsync(shifts: 3);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Jobs_whose_keys_differ_only_in_case_or_contain_a_null_character_each_get_an_invoice()
    {
        using var app = Start($"Hhs:DataDirectory={At("data")}");
        await app.ReadyAsync();
        // This is how SQL Server and MySQL compare by default.
        Database.Sql("""
            CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
            ALTER TABLE "Cursors" ALTER "Name" TYPE text COLLATE any_case;
            ALTER TABLE "Invoices" ALTER "Name" TYPE text COLLATE any_case, ALTER "Job" TYPE text COLLATE any_case
            """);
        await using var ann = await app.LogInAsync("ann", At("ann"));
        long invoices = 0;
        foreach (var (name, key) in new[] { ("jobs/Berlin", "A1"), ("jobs/Berlin", "a1"), ("jobs/berlin", "A1"), ("jobs/berlin", "A\01") })
        {
            await ann.Map(name, JobJson.Default.Job).PutAsync(key, new(100, Closed: true));
            invoices++;
            await Eventually.Holds(() => InvoiceCount == invoices, $"invoice number {invoices}");
        }
        Assert.Equal(invoices, Database.Sql("""SELECT count(*) FROM "Audit" WHERE "RecordedAt" >= "DeviceTime" """));
    }

    // One shift: adds jobs to every team, changes their prices, and closes every second one. Each key begins with the user's id.
    private static async Task WorkAsync(HhsPeer device, string shift, Action? halfway = null)
    {
        for (int job = 0; job < JobsPerTeam; job++)
        {
            if (job == JobsPerTeam / 2) halfway?.Invoke();
            for (int team = 0; team < Teams; team++)
            {
                var jobs = device.Map($"jobs/{team}", JobJson.Default.Job);
                await jobs.PutAsync($"{shift}-{job}", new(1, Closed: false));
                await jobs.PutAsync($"{shift}-{job}", new(100, Closed: job % 2 == 1));
            }
        }
        Assert.True(await device.SyncAsync(Hang.Wait));
    }

    // A shift's last write in each team closes a job, so the audit rows are complete when the invoices are.
    private async Task AssertBooksAsync(int shifts)
    {
        long jobs = shifts * Teams * JobsPerTeam;
        await Eventually.Holds(() => InvoiceCount >= jobs / 2, "all invoices");
        Assert.Equal(jobs / 2 * 100m, Database.Sql("""SELECT sum("Amount") FROM "Invoices" """));
        Assert.Equal(jobs * 2, Database.Sql("""SELECT count(*) FROM "Audit" """));
        Assert.Equal(jobs, Database.Sql("""
            SELECT count(*) FROM (
                SELECT FROM "Audit" WHERE starts_with("Job", "UserId") AND "DeviceTime" IS NOT NULL GROUP BY "Name", "Job" HAVING count(*) = 2) AS complete
            """));
    }

    private InvoiceApp Start(params string[] settings) => new(_folder.Path, [$"Books={Database.ConnectionString}", .. settings]);

    private InvoiceApp StartInCluster(int port, int seed) => Start(
        $"Hhs:DataDirectory={At($"data-{port}")}", $"Hhs:IdentityFile={At("identity.json")}",
        "Hhs:Journal:Provider=postgresql", $"Hhs:Journal:PostgreSql:ConnectionString={Database.ConnectionString}",
        $"Hhs:cluster:listen=127.0.0.1:{port}", $"Hhs:cluster:seeds:0=127.0.0.1:{seed}");

    private string At(string name) => Path.Combine(_folder.Path, name);

    // The candidates are below the ports that the system gives out, so no other test is given one before it is used.
    private static bool IsFree(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        return Record.Exception(listener.Start) is null;
    }

    [JsonSerializable(typeof(Job))]
    private sealed partial class JobJson : JsonSerializerContext;
}
