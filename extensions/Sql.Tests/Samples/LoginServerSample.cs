using System.Security.Claims;
using System.Text.Json.Serialization;
using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Files;
using Hhs.Hosting;
using Hhs.Peer;
using Hhs.Sql.Tests.Typed;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Sql.Tests.Samples;

/// <summary>The claims about a server with a login in docs/data/tables.md, docs/data/sql-copies.md and docs/data/files.md.</summary>
public sealed partial class LoginServerSample(Databases databases) : IClassFixture<Databases>
{
    private readonly Database _database = databases.New("sqlite");

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Rows_copied_imported_or_edited_by_SQL_on_the_server_bypass_its_write_check_and_reach_a_device()
    {
        await using var app = await StartAsync();
        var jobs = app.Services.GetRequiredService<IReplicatedMaps<Job>>();
        var tables = app.Services.GetRequiredService<ObjectTables>();
        await using var db = new Office(databases.New("sqlite"));
        await db.Database.EnsureCreatedAsync();
        db.AddRange(new JobRow(1, "north", "boiler", 80), new JobRow(2, "south", "roof", 900));
        await db.SaveChangesAsync();

        foreach (string team in await db.Jobs.Select(row => row.Team).Distinct().ToListAsync())
        {
            var items = await db.Jobs.Where(row => row.Team == team).ToDictionaryAsync(row => $"{row.Id}", row => new Job(row.Title, row.Price));
            await jobs[team].PutAsync(items);
        }

        string csv = $"{_database.Target}.csv";
        await File.WriteAllTextAsync(csv, "id,Title,Price\n3,tap,20\n");
        await jobs["north"].ImportAsync(csv);
        await tables.WhenCurrentAsync();
        _database.Ask("update jobs_north set Price = 90 where key = '1'");
        await tables.WhenCurrentAsync();

        await using var device = new HhsPeer
        {
            Folder = $"{_database.Target}.device", Server = new($"{app.Urls.Single()}/sync"), Token = _ => Task.FromResult<string?>("ann"),
        };
        var north = device.Map("jobs/north", JobJson.Default.Job);
        await north.PutAsync("4", new("refused", 1));
        Assert.True(await device.SyncAsync(Hang.Wait));
        Assert.Equal([new("tap", 20), new("boiler", 90)], (await north.ToDictionaryAsync()).Values.OrderBy(job => job.Price));
        await tables.WhenCurrentAsync();
        Assert.Equal(["boiler", "tap"], Titles());

        await jobs["south"].ExportAsync(csv);
        Assert.Contains("roof", await File.ReadAllTextAsync(csv), StringComparison.Ordinal);
        var expensive = await jobs["north"].QueryAsync($"price > 50 order by title");
        Assert.Equal(["1"], expensive.Keys);
        var node = app.Services.GetRequiredService<HhsNode>();
        await using var rows = await node.QueryAsync($"select title from jobs_north union all select title from jobs_south");
        Assert.Equal(["boiler", "roof", "tap"], rows.Parse<string>().Order());
        await app.StopAsync();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_app_starts_although_its_typed_SQL_table_missed_a_deletion_or_history_erasure_and_the_table_catches_up(bool deletes)
    {
        await using (var first = await StartAsync())
        {
            var jobs = first.Services.GetRequiredService<IReplicatedMaps<Job>>();
            var tables = first.Services.GetRequiredService<ObjectTables>();
            await jobs["north"].PutAsync("1", new("boiler", 80));
            await tables.WhenCurrentAsync();
            await tables.DisposeAsync();
            await jobs["north"].PutAsync("1", new("tap", 20));
            await (deletes ? jobs.DeleteAsync("north") : jobs.ForgetHistoryAsync("north"));
            await first.StopAsync();
        }
        await using var app = await StartAsync();
        Assert.Equal(deletes ? [] : ["tap"], Titles());
        await app.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_inserted_by_SQL_gets_the_JSON_property_names_that_web_pages_read()
    {
        await using var app = await StartAsync();
        Assert.Contains("\"title\"", await InsertAsync(app), StringComparison.Ordinal);
        await app.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_created_with_class_property_names_keeps_its_columns_and_writes_the_JSON_names_that_the_server_uses()
    {
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = $"{_database.Target}.data" }))
        {
            await node.Map<Job>("jobs/north").ToDictionaryAsync();
            await (await node.TablesAsync(_database.Target, [TableChoice.Typed<Job>("jobs/north")], takeEdits: true)).DisposeAsync();
        }
        await using var app = await StartAsync();
        Assert.Contains("\"title\"", await InsertAsync(app), StringComparison.Ordinal);
        Assert.Equal(["boiler"], Titles());
        await app.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_JSON_column_has_the_names_of_the_class_unless_the_app_passes_other_metadata()
    {
        await using var app = await StartAsync();
        var tours = app.Services.GetRequiredService<IReplicatedMaps<Tour>>();
        foreach (string team in (string[])["north", "south"]) await tours[team].PutAsync("1", new(new Job("boiler", 80)));
        var other = databases.New("sqlite");
        TableChoice[] chosen = [TableChoice.Typed<Tour>("tours/north"), TableChoice.Typed("tours/south", JobJson.Default.Tour)];
        await (await app.Services.GetRequiredService<HhsNode>().TablesAsync(other.Target, chosen)).DisposeAsync();
        Assert.Equal(["boiler"], other.Ask("select Job ->> 'Title' from tours_north"));
        Assert.Equal(["boiler"], other.Ask("select Job ->> 'title' from tours_south"));
        await app.StopAsync();
    }

    // Returns the map's items as they are stored.
    private async Task<string> InsertAsync(WebApplication app)
    {
        _database.Ask("insert into jobs_north (key, Title, Price) values ('1', 'boiler', 80)");
        await app.Services.GetRequiredService<ObjectTables>().WhenCurrentAsync();
        string json = $"{_database.Target}.json";
        await app.Services.GetRequiredService<IReplicatedMaps<Job>>()["north"].ExportAsync(json);
        return await File.ReadAllTextAsync(json);
    }

    private List<string> Titles() => _database.Ask("select Title from jobs_north order by Title");

    private async Task<WebApplication> StartAsync()
    {
        string file = _database.Target;
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Hhs:data-directory", $"{file}.data"]);
        builder.Logging.ClearProviders();
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthorization().AddAuthentication().AddBearerToken(bearer => bearer.Events.OnMessageReceived = login =>
        {
            login.Principal = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, "ann")], "Test"));
            login.Success();
            return Task.CompletedTask;
        });
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Tour>("tours")
            .AddMaps<Job>("jobs").Check((Change<Job> change) => $"{change.Key} is refused.");
        builder.Services.AddTables(file, [TableChoice.Typed<Job>("jobs/north")], takeEdits: true);
        var app = builder.Build();
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) => Access.Write).RequireAuthorization();
        await app.StartAsync();
        return app;
    }

    internal sealed record Job(string Title, int Price);

    internal sealed record Tour(Job Job);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase), JsonSerializable(typeof(Tour))]
    internal sealed partial class JobJson : JsonSerializerContext;

    private sealed record JobRow(int Id, string Team, string Title, int Price);

    private sealed class Office(Database database) : DbContext(new DbContextOptionsBuilder().UseSqlite(database.Settings).Options)
    {
        public DbSet<JobRow> Jobs => Set<JobRow>();
    }
}
