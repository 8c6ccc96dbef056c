using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Json;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests;

/// <summary>Objects as tables in a file, which other programs read.</summary>
public sealed class TablesTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-tables-").FullName;
    private HhsNode _node = null!;

    private sealed record Person(string Name, string City, string? Phone = null);

    private string Path => System.IO.Path.Combine(_folder, "shop.db");

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Maps_lists_sets_logs_and_counters_are_SQL_tables_that_follow_their_objects()
    {
        var people = await _node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk", "0471"));
        await people.PutAsync("bob", new("Bob", "Hasselt"));
        var todo = await _node.ListAsync<string>("to do");
        await todo.AddAsync("second");
        var set = await _node.Objects.CreateAsync<SetHandle>();
        var log = await _node.Objects.CreateAsync<LogHandle>();
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        var names = new LocalNames(_node.Journal);
        names.Assign("shopping", set.Id);
        names.Assign("order", log.Id);
        names.Assign("visitors", counter.Id);
        await set.AddAsync("bread");
        await log.AppendAsync(Literal.Map.Of(("what", "bread"), ("price", "1.10")));

        await using var tables = await _node.TablesAsync(Path, ["people", "to do", "shopping", "order", "visitors"]);
        Assert.Equal(["ann Genk Ann 0471", "bob Hasselt Bob "], Read("select * from people order by key"));
        Assert.Equal(["real"], Read("select typeof(price) from order_"));

        await people.UpdateAsync("ann", person => person with { City = "Gent" });
        await people.RemoveAsync("bob");
        await todo.InsertAsync(0, "first");
        await set.AddAsync("milk");
        await set.RemoveAsync("bread");
        await log.AppendAsync(Literal.Map.Of(("what", "milk"), ("price", "2.30"), ("new", "not there when the table was made")));
        await counter.IncrementAsync(3);
        await Eventually.Holds(() => Read("select value from hhs_values where name = 'visitors'") is ["3"], "the table follows by itself");
        await tables.WhenCurrentAsync();
        Assert.Equal(["ann Gent"], Read("select key, city from people"));
        Assert.Equal(["1 first", "2 second"], Read("select place, value from to_do order by place"));
        Assert.Equal(["milk"], Read("select value from shopping"));
        Assert.Equal(["3.4"], Read("select round(sum(price), 2) from order_"));
        Assert.Equal(["{\"new\":\"not there when the table was made\"}"], Read("select more from order_ where more is not null"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Read_only_SQL_tables_refuse_writes_resume_after_reopening_and_do_not_replace_user_tables()
    {
        var people = await _node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk"));
        await using (await _node.TablesAsync(Path, ["people"]))
            Assert.Contains("change the object", Assert.Throws<SqliteException>(() => Read("update people set name = 'Eve'")).Message, StringComparison.Ordinal);
        Read("create table notes (key, note); create index by_city on people(city); create view in_genk as select * from people where city = 'Genk'");
        await people.PutAsync("bob", new("Bob", "Genk"));
        await using var tables = await _node.TablesAsync(Path, ["people"]);
        Assert.Equal(["Ann", "Bob"], Read("select name from in_genk order by 1"));
        Assert.Contains("another table 'notes'", (await Assert.ThrowsAsync<HhsException>(() => NotesAsync(people))).Message, StringComparison.Ordinal);

        async Task NotesAsync(IReplicatedMap<Person> map)
        {
            new LocalNames(_node.Journal).Assign("notes", (await map.RecordAsync()).Id);
            await using var never = await _node.TablesAsync(Path, ["notes"]);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_SQL_table_of_an_encrypted_map_needs_consent_and_follows_its_changes()
    {
        var notes = await _node.MapAsync<Person>("notes", isPrivate: true);
        await notes.PutAsync("a", new("Ann", "Genk"));
        Assert.Contains("AllowPrivate", (await Assert.ThrowsAsync<HhsException>(() => _node.TablesAsync(Path, ["notes"]))).Message, StringComparison.Ordinal);
        Assert.False(File.Exists(Path));

        await using var tables = await _node.TablesAsync(Path, [TableChoice.Of("notes").AllowPrivate()]);
        await notes.PutAsync("b", new("Bob", "Genk"));
        await notes.RemoveAsync("a");
        await tables.WhenCurrentAsync();
        Assert.Equal(["Bob"], Read("select name from notes"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_blocked_by_a_user_constraint_lags_alone_and_catches_up_when_the_constraint_is_dropped()
    {
        var (people, places) = (await _node.MapAsync<Person>("people"), await _node.MapAsync<Person>("places"));
        await people.PutAsync("ann", new("Ann", "Genk"));
        await places.PutAsync("a", new("a", ""));
        await using var tables = await _node.TablesAsync(Path, ["people", "places"]);
        Read("create unique index one_a_city on people(city)");
        await people.PutAsync("bob", new("Bob", "Genk"));
        await places.PutAsync("b", new("b", ""));
        Assert.Contains("people: UNIQUE constraint failed: people.City", (await Assert.ThrowsAsync<HhsException>(() => tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(["1 2"], Read("select (select count(*) from people), (select count(*) from places)"));
        Read("drop index one_a_city");
        await tables.WhenCurrentAsync();
        Assert.Equal(["2"], Read("select count(*) from people"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Other_SQL_tables_are_updated_at_once_while_a_failed_table_waits_for_its_retry()
    {
        var (people, places) = (await _node.MapAsync<Person>("people"), await _node.MapAsync<Person>("places"));
        await people.PutAsync("ann", new("Ann", "Genk"));
        await places.PutAsync("a", new("a", ""));
        await using var tables = NodeTables.Open(_node, Path);
        tables.MinBackoff = TimeSpan.FromMilliseconds(Hang.Test);
        foreach (var map in (IReplicatedMap<Person>[])[people, places])
            await tables.AddAsync(map == people ? "people" : "places", (await map.RecordAsync()).Id, isWritable: true, default);
        tables.Start();
        await tables.WhenCurrentAsync();
        Read("create unique index one_a_city on people(city)");
        await people.PutAsync("bob", new("Bob", "Genk"));
        await Eventually.Holds(() => Read("select name from hhs_tables where trouble is not null") is ["people"], "it cannot go on");
        Read("update people set name = 'Eve'");
        for (int i = 0; i < 3; i++)
        {
            await places.PutAsync($"{i}", new("b", ""));
            await Eventually.Holds(() => Read("select count(*) from places")[0] == $"{2 + i}", "the other one follows");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_tables_can_be_disposed_from_several_threads_at_once()   // WebApplicationFactory and app.Run both stop a hosted service
    {
        await _node.MapAsync<Person>("people");
        for (int round = 0; round < 10; round++)
        {
            var tables = await _node.TablesAsync(Path, ["people"]);
            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() => tables.DisposeAsync().AsTask())));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_table_of_another_program_that_replaces_a_synced_SQL_table_is_reported_and_left_unchanged()
    {
        var people = await _node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk"));
        await using var tables = await _node.TablesAsync(Path, ["people"], takeEdits: true);
        Read("begin; drop table people; create table people (\"index\", name); insert into people values (0, 'mine'); commit");   // as pandas does
        Assert.Contains("table of its own", (await Assert.ThrowsAsync<HhsException>(() => tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(["0 mine"], Read("select * from people"));
        Read("alter table people rename to mine");
        await tables.WhenCurrentAsync();
        Assert.Equal(["Ann"], Read("select name from people"));

        Read("alter table people rename to old");   // with the triggers
        await people.PutAsync("bob", new("Bob", "Genk"));
        await tables.WhenCurrentAsync();
        Read("update old set name = 'nobody'; update people set city = 'Gent'");
        await tables.WhenCurrentAsync();
        Assert.Equal([new("Ann", "Gent"), new("Bob", "Gent")], (await people.ToDictionaryAsync()).Values.OrderBy(person => person.Name));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_SQL_table_whose_object_was_deleted_reports_an_error_and_blocks_no_other_table()
    {
        var (people, places) = (await _node.MapAsync<Person>("people"), await _node.MapAsync<Person>("places"));
        await people.PutAsync("ann", new("Ann", "Genk"));
        await places.PutAsync("a", new("a", ""));
        await using var tables = await _node.TablesAsync(Path, ["people", "places"]);
        await _node.Objects.DropAsync((await places.RecordAsync()).Id);
        await people.PutAsync("bob", new("Bob", "Genk"));
        await Eventually.Holds(() => Read("select count(*) from people") is ["2"], "the other one follows");
        Assert.Contains("places: its object is not here", (await Assert.ThrowsAsync<HhsException>(() => tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(["1"], Read("select count(*) from places"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task WatchAsync_reruns_its_SQL_query_after_each_change_and_emits_only_different_results()
    {
        var people = await _node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk", "0471"));
        await using var tables = await _node.TablesAsync(Path, ["people"]);
        int asked = 0;
        await using var told = tables.WatchAsync(database =>
        {
            Interlocked.Increment(ref asked);
            return database.Query<string>("select city from people order by key");
        }).GetAsyncEnumerator();
        Assert.True(await told.MoveNextAsync());
        Assert.Equal(["Genk"], told.Current);
        var next = told.MoveNextAsync().AsTask();
        await people.UpdateAsync("ann", person => person with { Phone = "0472" });
        await Eventually.Holds(() => Volatile.Read(ref asked) == 2, "it is asked again");
        await people.PutAsync("bob", new("Bob", "Gent"));
        Assert.True(await next);
        Assert.Equal(["Genk", "Gent"], told.Current);
        next = told.MoveNextAsync().AsTask();
        await tables.DisposeAsync();
        Assert.False(await next);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_that_is_not_a_database_is_refused_by_name_and_left_unchanged()
    {
        await File.WriteAllTextAsync(Path, "this is a letter, and no database, and longer than the header of one would be: it has to be left alone as it is.");
        Assert.Contains("shop.db cannot have tables: file is not a database", (await Assert.ThrowsAsync<HhsException>(() => _node.TablesAsync(Path, []))).Message, StringComparison.Ordinal);
        Assert.StartsWith("this is a letter", await File.ReadAllTextAsync(Path), StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(1), InlineData(2)]
    public async Task SQL_tables_match_direct_queries_after_random_changes(int seed)
    {
        var random = new Random(seed);
        var map = await _node.MapAsync<Dictionary<string, string>>("map");
        var list = await _node.ListAsync<string>("list");
        await map.PutAsync("stays", new() { ["a"] = "first", ["b"] = "" });
        await list.AddAsync("first");
        for (int round = 0; round < 6; round++)
        {
            await using var tables = await _node.TablesAsync(Path, ["map", "list"]);
            for (int i = 0; i < 12; i++)
            {
                string key = $"{random.Next(8)}";
                switch (random.Next(5))
                {
                    case 0: await map.RemoveAsync(key); break;
                    case 1: await list.InsertAsync(random.Next(3), $"{i}"); break;
                    case 2: await list.RemoveAsync((await list.ToListAsync()).ElementAtOrDefault(random.Next(4))?.Key ?? "none"); break;
                    default: await map.PutAsync(key, new() { [random.Next(2) == 0 ? "a" : "b"] = $"{random.Next(3)}" }); break;
                }
            }
            await tables.WhenCurrentAsync();
            foreach (string question in (string[])["select key, a, b from map order by key", "select key, place, value from list order by place"])
            {
                await using var rows = await _node.QueryRawAsync(question);
                Assert.Equal(TextRows.Of(rows), Read(question));
            }
        }
    }

    private List<string> Read(string sql) => TextRows.Read(Path, sql);
}
