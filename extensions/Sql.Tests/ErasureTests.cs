using System.Security.Claims;
using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Sql.Tests.Typed;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Sql.Tests;

/// <summary>Live tables of collections that an app's server deletes, or whose history it forgets.</summary>
public sealed class ErasureTests(Databases databases) : IClassFixture<Databases>, IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-erasure-").FullName;
    private Database _database = databases.New("sqlite");
    private WebApplication? _app;

    private IReplicatedMaps<Job> Jobs => _app!.Services.GetRequiredService<IReplicatedMaps<Job>>();

    private IReplicatedSpaces<Shop> Shops => _app!.Services.GetRequiredService<IReplicatedSpaces<Shop>>();

    private ObjectTables Tables => _app!.Services.GetRequiredService<ObjectTables>();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("sqlite", true)]
    [InlineData("sqlite", false)]
    [InlineData("postgres", true)]
    [InlineData("postgres", false)]
    public async Task A_SQL_table_stays_in_sync_through_forgetting_history_deleting_the_collection_and_reusing_its_name(string kind, bool isTyped)
    {
        _database = databases.New(kind);
        await StartAsync(Choose("jobs/north", isTyped), Choose("jobs/south", isTyped));
        await Jobs["south"].PutAsync("1", new("roof"));
        await Jobs["north"].PutAsync("1", new("boiler"));
        Assert.Equal(["1"], await CurrentKeysAsync("jobs_north"));

        await Jobs.ForgetHistoryAsync("north");
        await Jobs["north"].PutAsync("2", new("tap"));
        Assert.Equal(["1", "2"], await CurrentKeysAsync("jobs_north"));

        await Jobs.DeleteAsync("north");
        Assert.Empty(await CurrentKeysAsync("jobs_north"));
        Assert.Equal(["1"], Keys("jobs_south"));
        Assert.All(await Tables.StatusAsync(), table => Assert.True(table.IsCurrent));

        var refused = await Assert.ThrowsAsync<HhsException>(() => Tables.TransactAsync(sql => sql.Execute(InsertLateJob)));
        Assert.Contains("was deleted", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Keys("jobs_north"));
        Assert.Single(await Jobs.NamesAsync());

        await Jobs["north"].PutAsync("3", new("sink"));
        await Tables.TransactAsync(sql => sql.Execute(InsertLateJob));
        Assert.Equal(["3", "4"], await CurrentKeysAsync("jobs_north"));
        Assert.Equal(2, (await Jobs["north"].ToDictionaryAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_text_is_removed_from_the_shared_values_table_automatically()
    {
        await StartAsync("notes/a", "notes/b");
        var notes = _app!.Services.GetRequiredService<IReplicatedTexts>();
        foreach (string name in (string[])["a", "b"]) await (await notes.OpenAsync(name)).InsertAsync(0, name);
        await Tables.WhenCurrentAsync();
        Assert.Equal(["a", "b"], _database.Ask("select value from hhs_values order by 1"));

        await notes.DeleteAsync("a");
        await notes.ForgetHistoryAsync("b");
        await (await notes.OpenAsync("b")).InsertAsync(1, "c");
        await Eventually.Holds(() => _database.Ask("select value from hhs_values") is ["bc"], "only the other text is left");
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task After_a_restart_SQL_tables_catch_up_on_deleted_collections_and_history_and_keep_the_user_columns_of_remaining_rows(bool isTyped)
    {
        string[] teams = ["east", "north", "south", "west"];
        TableChoice[] chosen = [.. teams.Select(team => Choose($"jobs/{team}", isTyped))];
        await StartAsync(chosen);
        foreach (string team in teams) await Jobs[team].PutAsync("1", new("boiler"));
        await Tables.WhenCurrentAsync();
        await Tables.DisposeAsync();
        _database.Ask("alter table jobs_north add column remark; update jobs_north set remark = 'mine'");
        _database.Ask(InsertLateJob);
        await Jobs.DeleteAsync("east");
        await Jobs.ForgetHistoryAsync("north");
        await Jobs.DeleteAsync("west");

        await StartAsync(chosen[..^1]);   // The app no longer asks for jobs_west.
        Assert.Empty(Keys("jobs_east"));
        Assert.Empty(Keys("jobs_west"));
        Assert.Equal(["1", "4"], Keys("jobs_north"));
        Assert.Equal(["mine"], _database.Ask("select remark from jobs_north where key = '1'"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("shops/a", false)]
    [InlineData("shops/a_Orders", true)]
    public async Task The_SQL_tables_of_a_deleted_transaction_space_stay_empty_across_a_restart_until_its_name_is_used_again(string name, bool isTyped)
    {
        await StartAsync();
        await Shops["a"].TransactAsync((shop, tx) => tx.Put(shop.Orders, "1", new Job("pen")));
        await StartAsync(Choose(name, isTyped));
        Assert.Equal(["1"], Keys("shops_a_Orders"));

        await Shops.DeleteAsync("a");
        Assert.Empty(await CurrentKeysAsync("shops_a_Orders"));
        await StartAsync(Choose(name, isTyped));
        Assert.Empty(await Shops.NamesAsync());

        await Shops["a"].TransactAsync((shop, tx) => tx.Put(shop.Orders, "2", new Job("ink")));
        Assert.Equal(["2"], await CurrentKeysAsync("shops_a_Orders"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_SQL_insert_concurrent_with_ForgetHistoryAsync_is_applied_once_or_listed_as_refused()
    {
        await StartAsync(TableChoice.Of<Job>("jobs/north"));
        var forgetting = Task.Run(async () =>
        {
            for (int i = 0; i < 5; i++) await Jobs.ForgetHistoryAsync("north");
        });
        List<string> inserted = [];
        do
        {
            inserted.Add($"{inserted.Count}");
            _database.Ask($"insert into jobs_north (key, title) values ('{inserted[^1]}', 'tap')");
            await Tables.SyncAsync(CancellationToken.None);
        }
        while (!forgetting.IsCompleted);
        await forgetting;

        var shown = await CurrentKeysAsync("jobs_north");
        Assert.Equal(shown.Order(), (await Jobs["north"].ToDictionaryAsync()).Keys.Order());
        Assert.Equal(inserted.Order(), shown.Concat(_database.Ask("select key from hhs_refused")).Order());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("visits", 1)]
    [InlineData("visits", 2)]
    [InlineData("plans", 1)]
    [InlineData("jobs", 1)]
    public async Task A_SQL_insert_that_is_still_pending_when_history_is_forgotten_is_applied_once(string family, int forgettings)
    {
        var (choice, table) = (Choose($"{family}/north", isTyped: true), $"{family}_north");
        await StartAsync(choice);
        await Tables.DisposeAsync();
        _database.Ask($"insert into {table} (key, title) values ('1', 'written')");
        var interrupted = SqliteTables.Open(_database.Target);
        interrupted.OnStep = step => _ = step == RoundStep.Written ? throw new OperationCanceledException() : 0;
        await using (var tables = new ObjectTables(_app!.Services.GetRequiredService<HhsNode>(), interrupted))
            await Assert.ThrowsAsync<OperationCanceledException>(() => tables.WhenCurrentAsync());
        _database.Ask($"insert into {table} (key, title) values ('2', 'not written')");

        for (int i = 0; i < forgettings; i++)
        {
            await (family switch
            {
                "visits" => _app.Services.GetRequiredService<IReplicatedLogs<Job>>().ForgetHistoryAsync("north"),
                "plans" => _app.Services.GetRequiredService<IReplicatedLists<Job>>().ForgetHistoryAsync("north"),
                _ => Jobs.ForgetHistoryAsync("north"),
            });
        }

        await StartAsync(choice);
        await Tables.WhenCurrentAsync();
        Assert.Equal(["not written", "written"], _database.Ask($"select title from {table} order by 1"));
        Assert.Empty(_database.Ask("select reason from hhs_refused"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_SQL_table_that_has_missed_two_ForgetHistoryAsync_calls_does_not_treat_them_as_a_deletion()
    {
        await StartAsync(Choose("jobs/north", isTyped: true));
        await Jobs["north"].PutAsync("1", new("boiler"));
        await Tables.WhenCurrentAsync();
        await using var slow = NodeTables.Open(_app!.Services.GetRequiredService<HhsNode>(), _database.Target);
        await slow.AddByNameAsync(Choose("jobs/north", isTyped: true).ForFamily(), isWritable: true, CancellationToken.None);
        await Jobs.ForgetHistoryAsync("north");
        await Tables.WhenCurrentAsync();
        await Tables.DisposeAsync();
        await Jobs.ForgetHistoryAsync("north");
        _database.Ask(InsertLateJob);

        await slow.SyncAsync(CancellationToken.None);
        Assert.Equal(["1", "4"], Keys("jobs_north"));
        await slow.WhenCurrentAsync();
        Assert.Equal(2, (await Jobs["north"].ToDictionaryAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_trigger_that_keeps_the_rows_of_a_deleted_collection_is_reported()
    {
        await StartAsync("jobs/north");
        await Jobs["north"].PutAsync("1", new("boiler"));
        await Tables.WhenCurrentAsync();
        _database.Ask("create trigger keep before delete on jobs_north begin select raise(ignore); end");

        await Jobs.DeleteAsync("north");
        var failure = await Assert.ThrowsAsync<HhsException>(() => Tables.WhenCurrentAsync());
        Assert.Contains("a trigger keeps", failure.Message, StringComparison.Ordinal);
        _database.Ask("drop trigger keep");
        Assert.Empty(await CurrentKeysAsync("jobs_north"));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static TableChoice Choose(string name, bool isTyped) => isTyped ? TableChoice.Typed<Job>(name) : name;

    private List<string> Keys(string table) => _database.Ask($"select key from {table} order by key");

    private async Task<List<string>> CurrentKeysAsync(string table)
    {
        await Tables.WhenCurrentAsync();
        return Keys(table);
    }

    private async Task StartAsync(params TableChoice[] chosen)
    {
        await StopAsync();
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Hhs:data-directory", _folder]);
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization();
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Job>("jobs").AddTexts("notes").AddSpaces<Shop>("shops")
            .AddLogs<Job>("visits").AddLists<Job>("plans");
        builder.Services.AddTables(_database.Target, chosen, takeEdits: true);
        _app = builder.Build();
        _app.MapHhs("/sync", (ClaimsPrincipal user, string name) => Access.Write).RequireAuthorization();
        await _app.StartAsync();
    }

    private async Task StopAsync()
    {
        if (_app is null) return;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    internal sealed record Job(string Title);

    internal sealed record Shop(MapMember<Job> Orders, MapMember<Job> Returns);

    private const string InsertLateJob = "insert into jobs_north (key, title) values ('4', 'late')";
}
