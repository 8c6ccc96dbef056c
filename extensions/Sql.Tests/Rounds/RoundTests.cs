using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests.Rounds;

/// <summary>Single situations between a table and its object. No round runs unless the test asks for it.</summary>
public sealed class RoundTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-round-").FullName;
    private HhsNode _node = null!;
    private SqliteTables _database = null!;
    private ObjectTables _tables = null!;

    private string File => Path.Combine(_folder, "shop.db");

    public async ValueTask InitializeAsync()
    {
        _node = await HhsNode.StartAsync(new());
        _tables = new(_node, _database = SqliteTables.Open(File));
    }

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Properties_named_like_special_columns_such_as_key_value_or_rowid_are_ordinary_columns()
    {
        var settings = await MapAsync("settings", ("theme", [("value", "dark")]));
        var odd = await MapAsync("odd", ("a", [("key", "k"), ("more", "m"), ("rowid", 2), ("oid", 2), ("_rowid_", 2), ("current_date", "then")]), ("b", [("rowid", 1)]));
        Read("update settings set value = 'light'; insert into settings values ('lang', 'de')");
        Read("update odd set key_ = 'K', more = 'M', current_date_ = current_date_ || '!' where key = 'a'; insert into odd (rowid, more) values (1, 'new')");
        await odd.ApplyAsync(Put("b", ("late", 1)));
        await _tables.WhenCurrentAsync();
        Assert.Equal(["{\"value\":\"de\"}", "{\"value\":\"light\"}"], await ItemsAsync(settings));
        Assert.Equal(["{\"_rowid_\":2,\"current_date\":\"then!\",\"key\":\"K\",\"more\":\"M\",\"oid\":2,\"rowid\":2}", "{\"late\":1,\"rowid\":1}", "{\"more\":\"new\",\"rowid\":1}"],
            await ItemsAsync(odd));
        Assert.Equal(["{\"late\":1}"], Read("select more_2 from odd where more_2 is not null"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task TransactAsync_reports_only_on_its_own_edits_even_if_another_table_cannot_be_updated()
    {
        var (sales, people) = (await MapAsync("sales", ("0", [("what", "tea")])), await MapAsync("people", ("1", [("name", "Ann")])));
        Read("create unique index one_name on people (name)");
        await people.ApplyAsync(Put("2", ("name", "Ann")));
        await _tables.TransactAsync(db => db.Execute("insert into sales (what) values ('ticket')"));
        Assert.Equal(2, (await ItemsAsync(sales)).Count);
        Assert.Equal([false, true], (await _tables.StatusAsync()).Select(table => table.IsCurrent));

        // Edits go on in the table that is behind, too.
        await _tables.TransactAsync(db => db.Execute("insert into people values ('3', 'Cem')"));
        Assert.Equal(3, (await ItemsAsync(people)).Count);
        Assert.Equal(["Ann", "Cem"], Read("select name from people order by 1"));

        await _node.Objects.DropAsync(sales.Id);
        var waits = await Assert.ThrowsAsync<HhsException>(() => _tables.TransactAsync(db => db.Execute("delete from sales")));
        Assert.Equal((RejectCode.TimedOut, 2), (waits.Why.Code, (await _tables.StatusAsync())[1].Waiting));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task TransactAsync_reports_its_refusal_even_after_a_thousand_other_refused_edits()
    {
        await MapAsync("a", ("0", [("n", 1)]));
        await MapAsync("b", ("0", [("n", 1)]));
        Read($"insert into b select value, x'00' from {Numbers(1_001)}");
        await Assert.ThrowsAsync<HhsException>(() => _tables.TransactAsync(db => db.Execute("update a set n = x'00'")));
        Assert.Equal(["b 1000"], Read("select source, count(*) from hhs_refused group by 1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rows_changed_while_a_trigger_was_missing_are_reverted_and_listed_as_refused()
    {
        var people = await MapAsync("people", ("a", [("name", "Ann")]), ("b", [("name", "Bob")]), ("c", [("name", "Cem")]));
        Read($"drop trigger {Read("select name from sqlite_master where type = 'trigger' and sql like '%after update on \"people\"%'")[0]}");
        Assert.False((await _tables.StatusAsync())[0].IsCurrent);
        Read("update people set name = 'Eve' where key = 'a'; delete from people where key = 'b'");
        await people.ApplyAsync(Put("c", ("name", "Cid")));
        await _tables.WhenCurrentAsync();
        Assert.Equal(["a Ann", "c Cid"], Read("select * from people order by 1"));
        Assert.Equal(["a"], Read("select key from hhs_refused"));
        Assert.Equal(["1"], Read("update people set name = 'Eve' where key = 'a'; select count(*) from hhs_edits"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("after update on people begin update people set name = lower(name) where key = new.key; end")]
    [InlineData("after update on people begin update people set name = name || '!' where key <> new.key; end")]
    [InlineData("before update on people begin select raise(ignore); end")]
    public async Task A_user_trigger_that_alters_synced_rows_makes_WhenCurrentAsync_fail(string trigger)
    {
        var people = await MapAsync("people", ("a", [("name", "Ann")]), ("b", [("name", "Bob")]));
        Read($"create trigger mine {trigger}");
        await people.ApplyAsync(Put("a", ("name", "Eve")));
        Assert.Contains("alters what is shown", (await Assert.ThrowsAsync<HhsException>(() => _tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(["Ann", "Bob"], Read("drop trigger mine; select name from people order by key"));
        await _tables.WhenCurrentAsync();
        Assert.Equal(["Eve", "Bob"], Read("select name from people order by key"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_trigger_fired_by_a_synced_row_edits_the_other_table_exactly_once()
    {
        var sales = await MapAsync("sales", ("0", [("what", "tea")]));
        var sold = await _node.Objects.CreateAsync<CounterHandle>();
        await AddAsync("sold", sold.Id);
        Read("create trigger counted after insert on sales begin update hhs_values set value = value + 1; end");
        await sales.ApplyAsync(Put("1", ("what", "jam")));
        await sold.IncrementAsync(10);
        int shown = 0;
        _database.OnStep = step => _ = step == RoundStep.Shown && ++shown == 2 ? throw new OperationCanceledException() : 0;
        await Assert.ThrowsAsync<OperationCanceledException>(() => _tables.WhenCurrentAsync());
        await _tables.WhenCurrentAsync();
        Assert.Equal((11, "11"), ((int)await sold.ValueAsync(), Read("select value from hhs_values")[0]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_that_REPLACE_deletes_through_a_unique_index_is_deleted_from_the_object()
    {
        var people = await MapAsync("people", ("a", [("name", "Ann")]), ("b", [("name", "Bob")]), ("c", [("name", "Cem")]));
        Read("create unique index one_name on people (name); insert or replace into people values ('d', 'Ann'); update or replace people set name = 'Bob' where key = 'c'");
        await _tables.WhenCurrentAsync();
        Assert.Equal(["{\"name\":\"Ann\"}", "{\"name\":\"Bob\"}"], await ItemsAsync(people));
        Assert.Equal(["c Bob", "d Ann"], Read("select * from people order by 1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Already_applied_edits_in_a_restored_older_database_copy_are_refused()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        await AddAsync("sold", counter.Id);
        using var copy = new SqliteConnection("Data Source=:memory:");
        await copy.OpenAsync();
        Read("update hhs_values set value = value + 1");
        ((SqliteConnection)_database.Connection).BackupDatabase(copy);
        Read("update hhs_values set value = value + 10");
        await _tables.WhenCurrentAsync();
        copy.BackupDatabase((SqliteConnection)_database.Connection);
        await _tables.WhenCurrentAsync();
        Assert.Equal(11, await counter.ValueAsync());
        Assert.Contains("this file is older", Assert.Single(Read("select reason from hhs_refused")), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rows_deleted_outside_the_triggers_are_restored_and_not_mistaken_for_a_REPLACE()
    {
        var people = await MapAsync("people", ("a", [("name", "Ann")]), ("b", [("name", "Bob")]), ("c", [("name", "Cem")]));
        Read("create unique index one_name on people (name); insert into hhs_own values (1); delete from people where key <> 'a'; delete from hhs_own");
        Read("update people set name = 'Eve'");
        await _tables.WhenCurrentAsync();
        Assert.Equal((3, 3), ((await ItemsAsync(people)).Count, Read("select * from people").Count));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_rows_inserted_into_lists_sets_and_logs_get_their_keys_in_place_and_keep_user_columns_also_in_transaction_spaces()
    {
        var space = await _node.Objects.CreateAsync<SpaceHandle>();
        await space.AddListAsync("list");
        await space.AddSetAsync("set");
        await space.AddLogAsync("log");
        await AddAsync("in", space.Id);
        await AddAsync("a_list", (await _node.Objects.CreateAsync<SequenceHandle>()).Id);
        await AddAsync("a_set", (await _node.Objects.CreateAsync<SetHandle>()).Id);
        await AddAsync("a_log", (await _node.Objects.CreateAsync<LogHandle>()).Id);
        string[] tables = ["in_list", "in_set", "in_log", "a_list", "a_set", "a_log"];
        foreach (string table in tables) Read($"alter table {table} add column note; insert into {table} (value, note) values ('a', 'mine'), (null, 'none')");
        await _tables.WhenCurrentAsync();
        Assert.All(tables, table => Assert.Equal(["a mine 1"], Read($"select value, note, length(key) > 40 from {table}")));
        Assert.Equal(["6"], Read("select count(*) from hhs_refused where reason like '%only NULL%'"));

        string key = Read("select key from in_list")[0];
        Read("insert into in_list (place, value) values (1, 'first')");
        await space.AddCounterAsync("late", initial: 7);
        await _tables.AddAsync("in_late", objectId: null, isWritable: true, default);
        await _tables.WhenCurrentAsync();
        Assert.Equal(["2 a 7"], Read($"select place, in_list.value, hhs_values.value from in_list, hhs_values where key = '{key}'"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_edit_that_needs_several_writes_is_refused_as_a_whole_if_one_of_them_is_invalid()
    {
        var wide = await _node.RecordAsync("wide", schema: new Dictionary<string, FieldRule> { ["a/c99"] = new("number", Max: 1) }, isOpen: true);
        string[] columns = [.. Enumerable.Range(10, 90).Select(i => $"c{i}")];
        await wide.SetAsync("a/", Literal.Map.Of([.. columns.Select(name => (name, (Literal)0))]));
        await AddAsync("wide", wide.Id);
        Read($"update wide set {string.Join(", ", columns.Select(name => $"{name} = 2"))}");
        await _tables.WhenCurrentAsync();
        Assert.Equal(["0 0 1"], Read("select c10, c99, (select count(*) from hhs_refused) from wide"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_edit_is_applied_once_although_WhenCurrentAsync_was_cancelled()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        await AddAsync("sold", counter.Id);
        for (int i = 1; i <= 20; i++)
        {
            Read("update hhs_values set value = value + 1");
            using var cancel = new CancellationTokenSource();
            _database.OnStep = step => _ = step == RoundStep.Flushed ? Task.Run(cancel.Cancel) : null;
            await Record.ExceptionAsync(() => _tables.WhenCurrentAsync(cancel.Token));
            _database.OnStep = null;
        }
        await _tables.WhenCurrentAsync();
        Assert.Equal(20, await counter.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_is_not_updated_while_the_store_is_older_than_the_table()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        await counter.IncrementAsync(5);
        await AddAsync("sold", counter.Id);
        var entries = await counter.Object.LogAsync().ToListAsync();
        await _node.Objects.DropAsync(counter.Id);
        await _node.Objects.TakeAsync(counter.Id, entries[..1], rules: null, default);
        Read("update hhs_values set value = value + 1");
        Assert.Contains("store is older", (await Assert.ThrowsAsync<HhsException>(() => _tables.RebuildAsync(default))).Message, StringComparison.Ordinal);
        await _node.Objects.TakeAsync(counter.Id, entries, rules: null, default);
        await _tables.WhenCurrentAsync();
        Assert.Equal(6, await (await _node.OpenAsync<CounterHandle>(counter.Id)).ValueAsync());

        await _node.Objects.DropAsync(counter.Id);
        await _node.Objects.TakeAsync(counter.Id, entries, rules: null, default);
        await _tables.RebuildAsync(default);
        Assert.Equal(["5"], Read("select value from hhs_values"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Registered_SQL_tables_are_recreated_after_another_program_releases_the_database_lock()
    {
        var people = await MapAsync("people", ("a", [("name", "Ann")]));
        await _tables.DisposeAsync();
        using var other = new SqliteConnection($"Data Source={File};Pooling=false");
        await other.OpenAsync();
        _tables = new(_node, _database = SqliteTables.Open(File));
        other.Execute("delete from hhs_tables; drop table people; begin immediate");
        _tables.Restore(new("people", people.Id));
        ((SqliteConnection)_database.Connection).DefaultTimeout = 1;
        await Assert.ThrowsAsync<SqliteException>(() => _tables.WhenCurrentAsync());
        other.Execute("commit");
        _tables.Start();
        await Eventually.Holds(() => Read("select 1 from sqlite_master where name = 'people'").Count == 1, "it comes back");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_original_SQLite_journal_mode_is_restored_once_no_other_program_has_the_file_open()
    {
        await MapAsync("people", ("a", [("name", "Ann")]));
        using (var other = new SqliteConnection($"Data Source={File};Pooling=false"))
        {
            await other.OpenAsync();
            other.Execute("select * from people");
            await _tables.DisposeAsync();
        }
        Assert.Equal(["wal"], Read("pragma journal_mode"));
        await (await _node.TablesAsync(File, [])).DisposeAsync();
        Assert.Equal(["delete"], Read("pragma journal_mode"));

        // A user who may only read needs the files beside one that its owner has put into WAL mode.
        Read("pragma journal_mode = wal");
        await (await _node.TablesAsync(File, [])).DisposeAsync();
        Assert.Equal(["shop.db", "shop.db-shm", "shop.db-wal"], Directory.GetFiles(_folder).Select(Path.GetFileName).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_edits_of_adjacent_rows_are_batched_into_few_entries()
    {
        var steps = await _node.Objects.CreateAsync<SequenceHandle>();
        await AddAsync("steps", steps.Id);
        var map = await MapAsync("map", ("0", [("n", 0)]));
        Read($"insert into steps (value) select 'step ' || value from {Numbers(1_500)}; insert into map select value, 0 from {Numbers(319)}");
        await _tables.WhenCurrentAsync();
        Read("update steps set value = value || '.'; update map set n = n + 1");
        await _tables.WhenCurrentAsync();
        Assert.Equal((1 + 2 + 4, 2 + 10 + 10), ((await steps.Object.StatusAsync()).Entries, (await map.StatusAsync()).Entries));
        Assert.Equal(["1500 320"], Read("select (select count(*) from steps where value = 'step ' || place || '.'), (select sum(n) from map)"));
    }

    private static MapMessages.Put Put(string key, params (string, Literal)[] properties) => new([new(key, itself: true, Literal.Map.Of(properties))]);

    private static async Task<List<string>> ItemsAsync(ObjectHandle map) =>
        [.. (await map.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get())).Select(item => item.Properties.ToString()!).Order(StringComparer.Ordinal)];

    private async Task<ObjectHandle> MapAsync(string name, params (string Key, (string, Literal)[] Properties)[] items)
    {
        var map = (await _node.Objects.CreateAsync<RecordHandle>()).Object;
        foreach (var (key, properties) in items) await map.ApplyAsync(Put(key, properties));
        await AddAsync(name, map.Id);
        return map;
    }

    private async Task AddAsync(string name, ContentHash id)
    {
        new LocalNames(_node.Journal).Assign(name, id);
        await _tables.AddAsync(name, id, isWritable: true, default);
        await _tables.WhenCurrentAsync();
    }

    private static string Numbers(int most) => $"(with recursive n(value) as (select 1 union all select value + 1 from n where value < {most}) select value from n)";

    private List<string> Read(string sql) => TextRows.Read(File, sql);
}
