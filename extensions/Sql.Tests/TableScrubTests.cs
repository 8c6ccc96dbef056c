using System.Security.Claims;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Sql.Tests.Typed;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Sql.Tests;

/// <summary>A scrub of the server's store also reaches the live tables of its host.</summary>
public sealed class TableScrubTests(Databases databases) : IClassFixture<Databases>, IAsyncDisposable
{
    private const string Secret = "Acme Tiling Ltd";
    private Database _database = null!;
    private WebApplication? _app;

    private IReplicatedMaps<Job> Jobs => _app!.Services.GetRequiredService<IReplicatedMaps<Job>>();

    private ObjectTables Tables => _app!.Services.GetRequiredService<ObjectTables>();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task Scrubbing_leaves_no_byte_of_a_deleted_collection_in_the_database_files_of_the_SQL_tables(string kind)
    {
        await StartWithSecretAsync(kind);
        Assert.NotEmpty(Search());

        await Jobs.DeleteAsync("north");
        Assert.Null((await ScrubAsync()).Remaining);

        Assert.Empty(Search());
        _database.Ask("insert into jobs_south (key, title) values ('2', 'tap')");
        await Tables.WhenCurrentAsync();
        Assert.Equal(2, (await Jobs["south"].ToDictionaryAsync()).Count);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task Scrubbing_deleted_data_from_SQL_tables_is_incomplete_while_another_program_reads_the_old_rows(string kind)
    {
        await StartWithSecretAsync(kind);
        using (var report = _database.Open())
        {
            report.Execute(_database.IsSqlite ? "begin" : "begin isolation level repeatable read");
            Assert.Equal([Secret], report.QueryStrings("select title from jobs_north"));
            await Jobs.DeleteAsync("north");
            Assert.StartsWith("The live tables in ", (await ScrubAsync()).Remaining, StringComparison.Ordinal);
            report.Execute("rollback");
        }
        Assert.Null((await ScrubAsync()).Remaining);
        Assert.Empty(Search());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Scrubbing_deleted_data_is_reported_as_incomplete_after_the_SQL_tables_were_stopped()
    {
        await StartWithSecretAsync("sqlite");
        await Tables.DisposeAsync();
        Assert.Contains("stopped", (await ScrubAsync()).Remaining, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_tables_follow_a_deletion_in_a_PostgreSQL_database_that_publishes_all_tables_for_replication()
    {
        await StartWithSecretAsync("postgres");
        _database.Ask("alter table hhs_conflicts replica identity default");   // as earlier releases created it
        Superuser.Ask("create publication everything for all tables");
        try
        {
            await Jobs.DeleteAsync("north");
            await Tables.WhenCurrentAsync();
            Assert.Empty(_database.Ask("select key from jobs_north"));
        }
        finally
        {
            Superuser.Ask("drop publication everything");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is null) return;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private Database Superuser => _database with { Settings = _database.Settings + ";Username=postgres" };

    private Task<ScrubResult> ScrubAsync() => _app!.Services.GetRequiredService<HhsStorage>().ScrubAsync();

    // Returns the files that contain the secret.
    private List<string> Search()
    {
        if (_database.IsSqlite) return [.. new[] { _database.Target, _database.Target + "-wal" }.Where(HasSecret)];
        Superuser.Ask("checkpoint");
        return Superuser.Ask($"""
            select relname::text from pg_class where relnamespace = '{_database.Ask("select current_schema()::text")[0]}'::regnamespace
                and case when relkind in ('r', 'i') then position('{Secret}'::bytea in pg_read_binary_file(pg_relation_filepath(oid))) > 0 end
            """);
    }

    private static bool HasSecret(string path)
    {
        using var file = new StreamReader(File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return file.ReadToEnd().Contains(Secret, StringComparison.Ordinal);
    }

    private async Task StartWithSecretAsync(string kind)
    {
        _database = databases.New(kind);
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization();
        builder.Services.AllowMemoryStore().AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Job>("jobs");
        builder.Services.AddTables(_database.Target, [TableChoice.Typed<Job>("jobs/north"), TableChoice.Typed<Job>("jobs/south")], takeEdits: true);
        _app = builder.Build();
        _app.MapHhs("/sync", (ClaimsPrincipal user, string name) => Access.Write).RequireAuthorization();
        await _app.StartAsync();
        await Jobs["north"].PutAsync("1", new(Secret));
        await Jobs["south"].PutAsync("1", new("roof"));
        await Tables.WhenCurrentAsync();
    }

    internal sealed record Job(string Title);
}
