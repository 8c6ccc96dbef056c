using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests;

/// <summary>What programs write to tables is written to the objects.</summary>
public sealed class EditTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-edits-").FullName;
    private HhsNode _node = null!;

    private sealed record Todo(string Text, bool Done, int Hours = 0, string[]? Tags = null);

    private string File => System.IO.Path.Combine(_folder, "shop.db");

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_inserts_updates_and_deletes_become_correctly_typed_map_items()
    {
        var map = await _node.MapAsync<Todo>("todos");
        await map.PutAsync("a", new("milk", Done: false, Hours: 1, ["shop"]));
        await map.PutAsync("b", new("bread", Done: true));
        await using var tables = await _node.TablesAsync(File, ["todos"], takeEdits: true);
        Write("update todos set Done = 1, Hours = 2.5 * 2 where key = 'a'; delete from todos where key = 'b'; insert into todos (Text, Done) values ('it''s new', 0)");
        Write("update todos set Tags = '[\"shop\",\"big\"]' where key = 'a'");
        await Eventually.Holds(async () => (await map.GetAsync("a"))?.Tags?.Length == 2, "the node looks by itself");
        var all = await map.ToDictionaryAsync();
        Assert.Equal((true, 5, "milk"), (all["a"].Done, all["a"].Hours, all["a"].Text));
        Assert.Equal(new Todo("it's new", Done: false), all.Single(item => item.Key != "a").Value);
        await tables.WhenCurrentAsync();
        Assert.Equal(["it's new 0", "milk 1"], Read("select Text, Done from todos order by 1"));
        Assert.Contains("keeps its key", Assert.Throws<SqliteException>(() => Write("update todos set key = 'c' where key = 'a'")).Message, StringComparison.Ordinal);

        Write("insert or replace into todos (key, Text, Done) values ('a', 'only this', 0)");
        await tables.WhenCurrentAsync();
        Assert.Equal(new Todo("only this", Done: false), await map.GetAsync("a"));
        Write("update todos set Text = null where key = 'a'");
        await tables.WhenCurrentAsync();
        Assert.Null((await map.GetAsync("a"))!.Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_can_reorder_a_list_and_add_to_sets_and_logs_but_not_delete_log_rows_or_update_set_rows()
    {
        var list = await _node.ListAsync<string>("list");
        await list.AddRangeAsync(["a", "b", "c"]);
        var (set, log) = (await _node.Objects.CreateAsync<SetHandle>(), await _node.Objects.CreateAsync<LogHandle>());
        var names = new LocalNames(_node.Journal);
        names.Assign("shopping", set.Id);
        names.Assign("notes", log.Id);
        await set.AddAsync("bread");
        await log.AppendAsync("first");
        await using var tables = await _node.TablesAsync(File, ["list", "shopping", "notes"], takeEdits: true);
        Write("delete from list where value = 'b'; update list set place = 1 where value = 'c'; insert into list (value) values ('d')");
        Write("insert into shopping (value) values ('milk'), ('eggs'), ('never'); delete from shopping where value in ('bread', 'never'); insert into notes (value) values ('second')");
        await tables.WhenCurrentAsync();
        Assert.Equal(["c", "a", "d"], (await list.ToListAsync()).Select(item => item.Item));
        Assert.Equal(["1 c", "2 a", "3 d"], Read("select place, value from list order by place"));
        Assert.Equal(["eggs", "milk"], (await set.ContentsAsync()).Elements.Select(one => one.Element.ToString().Trim('"')).Order());
        Assert.Equal(["eggs", "milk"], Read("select value from shopping order by 1"));
        Assert.Equal(["first", "second"], Read("select value from notes order by 1"));
        Assert.Equal(2, await log.CountAsync());
        Assert.Contains("out of a log", Assert.Throws<SqliteException>(() => Write("delete from notes")).Message, StringComparison.Ordinal);
        Assert.Contains("stay as they are", Assert.Throws<SqliteException>(() => Write("update shopping set value = 'x'")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Numeric_keys_become_strings_and_empty_or_binary_keys_are_refused()
    {
        var map = await _node.MapAsync<Todo>("todos");
        await map.PutAsync("a", new("milk", Done: false));
        await using var tables = await _node.TablesAsync(File, ["todos"], takeEdits: true);
        Write("insert into todos (key, Text) values (5, 'eggs'), (' 5', 'jam'), ('', 'nothing')");
        Assert.Contains("key is a text", Assert.Throws<SqliteException>(() => Write("insert into todos (key) values (x'05')")).Message, StringComparison.Ordinal);
        await tables.WhenCurrentAsync();
        Assert.Equal([" 5", "5", "a"], (await map.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
        Assert.Equal([" 5", "5", "a"], Read("select key from todos order by 1"));
        Assert.Equal(["eggs"], Read("select Text from todos where key = 5"));
        Assert.Contains("cannot be a key", Assert.Single(Read("select reason from hhs_refused")), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_smallest_and_largest_Int64_values_are_stored_as_text()
    {
        var map = await _node.MapAsync<Dictionary<string, object>>("map");
        await map.PutAsync("a", new() { ["n"] = 1 });
        await using var tables = await _node.TablesAsync(File, ["map"], takeEdits: true);
        Write("insert into map values ('min', -9223372036854775808), ('max', 9223372036854775807), ('whole', -9007199254740992)");
        await tables.WhenCurrentAsync();
        Assert.Equal(["1 integer", "-9007199254740992 integer", "-9223372036854775808 text", "9223372036854775807 text"],
            Read("select n, typeof(n) from map order by typeof(n), abs(n)"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_can_insert_the_first_row_of_an_empty_set_log_or_map()
    {
        var set = await _node.Objects.CreateAsync<SetHandle>();
        var log = await _node.Objects.CreateAsync<LogHandle>();
        var map = await _node.MapAsync<string>("names");
        var (names, late) = (new LocalNames(_node.Journal), await _node.Objects.CreateAsync<LogHandle>());
        names.Assign("shopping", set.Id);
        names.Assign("notes", log.Id);
        names.Assign("late", late.Id);
        await using var tables = await _node.TablesAsync(File, ["shopping", "notes", "names", "late"], takeEdits: true);
        Write("insert into shopping (value) values ('milk'); insert into notes (value) values ('first'); insert into names values ('a', 'Ann')");
        await tables.WhenCurrentAsync();
        Assert.Equal("\"milk\"", (await set.ContentsAsync()).Elements.Single().Element.ToString());
        Assert.Equal(1, await log.CountAsync());
        Assert.Equal("Ann", await map.GetAsync("a"));
        Assert.Equal(["milk", "first", "Ann"], Read("select value from shopping union all select value from notes union all select value from names"));

        await late.AppendAsync(Literal.Map.Of(("temperature", 21)));   // it still gets its columns from the first that comes
        await tables.WhenCurrentAsync();
        Write("insert into late (temperature) values (22)");
        await tables.WhenCurrentAsync();
        Assert.Equal(["21", "22"], Read("select temperature from late order by 1"));
        Assert.Equal(2, await late.CountAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task SQL_edits_change_move_and_delete_the_items_of_an_untyped_list()
    {
        var (steps, tasks) = (await _node.Objects.CreateAsync<SequenceHandle>(), await _node.Objects.CreateAsync<SequenceHandle>());
        new LocalNames(_node.Journal).Assign("steps", steps.Id);
        new LocalNames(_node.Journal).Assign("tasks", tasks.Id);
        await steps.InsertAsync(0, "a", "b", "c", "d");
        await tasks.InsertAsync(0, Literal.Map.Of(("text", "mix"), ("done", false)));
        await using var tables = await _node.TablesAsync(File, ["steps", "tasks"], takeEdits: true);
        Assert.Equal(["1 a", "2 b", "3 c", "4 d"], Read("select place, value from steps order by place"));
        Write("delete from steps where value = 'b'; update steps set place = 1 where value = 'd'; update steps set value = 'C' where value = 'c'; "
            + "insert into steps (place, value) values (2, 'new'); insert into steps (value) values ('x'), ('y'), ('gone'); delete from steps where value = 'gone'");
        Write("update tasks set done = 1; insert into tasks (text) values ('bake')");
        await tables.WhenCurrentAsync();
        string[] now = ["d", "new", "a", "C", "x", "y"];
        Assert.Equal(now, (await steps.ItemsAsync()).Select(item => item.ToString().Trim('"')));
        Assert.Equal(now.Select((item, i) => $"{i + 1} {item}"), Read("select place, value from steps order by place"));
        Assert.Equal(["{\"done\":true,\"text\":\"mix\"}", "{\"text\":\"bake\"}"], (await tasks.ItemsAsync()).Select(item => item.ToString()));

        Write($"insert into steps (value) select value from {Numbers(5_001)}; update steps set value = '{new string('x', 70_000)}' where value = 'a'; delete from steps where place = 1");
        await tables.WhenCurrentAsync();
        Assert.Equal(["new", "a", "C", "x", "y", "1", "5001"], (await steps.ItemsAsync()).Where((_, i) => i is < 6 or 5_005).Select(item => item.ToString().Trim('"')));
        Assert.Equal(["1"], Read("select count(*) from hhs_refused"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_fields_of_a_record_appear_as_SQL_rows_that_can_be_updated_deleted_and_inserted()
    {
        var record = await _node.Objects.CreateAsync<RecordHandle>();
        await record.SetAsync("legs", 4);
        await record.SetAsync("name", "zebra");
        new LocalNames(_node.Journal).Assign("animal", record.Id);
        await using var tables = await _node.TablesAsync(File, ["animal"], takeEdits: true);
        Assert.Equal(["legs 4", "name zebra"], Read("select * from animal order by key"));
        Write("update animal set value = 3 where key = 'legs'; delete from animal where key = 'name'; insert into animal values ('stripes', 'many')");
        await tables.WhenCurrentAsync();
        Assert.Equal(["legs 3", "stripes many"], (await record.FieldsAsync()).Select(field => $"{field.Name} {field.Value}".Replace("\"", "", StringComparison.Ordinal)));
        Assert.Equal(["legs 3", "stripes many"], Read("select * from animal order by key"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_SQL_row_edit_is_reverted_and_listed_with_the_reason_while_the_other_rows_are_written()
    {
        await _node.RecordAsync("todos", schema: new Dictionary<string, FieldRule> { ["a/Hours"] = new("number", Max: 8) }, isOpen: true);
        var map = await _node.MapAsync<Todo>("todos");
        await map.PutAsync("a", new("milk", Done: false, Hours: 1));
        await map.PutAsync("b", new("bread", Done: false, Hours: 1));
        await using var tables = await _node.TablesAsync(File, ["todos"], takeEdits: true);
        Write("update todos set Hours = 40");
        await tables.WhenCurrentAsync();
        Assert.Equal(["a 1", "b 40"], Read("select key, Hours from todos order by key"));
        Assert.Equal(["todos a update"], Read("select source, key, what from hhs_refused where reason like '%a/Hours%'"));
        Assert.Equal(1, Assert.Single(await tables.StatusAsync()).Refused);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_edits_that_were_applied_before_a_crash_are_not_applied_twice()
    {
        var log = await _node.Objects.CreateAsync<LogHandle>();
        var list = await _node.ListAsync<string>("list");
        var (counter, text) = (await _node.Objects.CreateAsync<CounterHandle>(), await _node.Objects.CreateAsync<TextHandle>());
        var names = new LocalNames(_node.Journal);
        names.Assign("notes", log.Id);
        names.Assign("seats", counter.Id);
        names.Assign("diary", text.Id);
        await log.AppendAsync("first");
        await list.AddAsync("first");
        await text.InsertAsync(0, "a day");
        await using (await _node.TablesAsync(File, ["notes", "list", "seats", "diary"], takeEdits: true))
        {
        }
        Write($"insert into notes (value) select 'line ' || value from {Numbers(40)}");
        Write("insert into list (value) values ('second'), ('third')");
        Write("update hhs_values set value = value + 5 where name = 'seats'; update hhs_values set value = 'a night' where name = 'diary'");
        for (int crash = 0; crash < 3; crash++)
        {
            System.IO.File.Copy(File, File + ".before", overwrite: true);   // as the disk has it if the last commit was lost
            await using (await _node.TablesAsync(File, []))
            {
            }
            foreach (string beside in (string[])["-wal", "-shm"]) System.IO.File.Delete(File + beside);
            System.IO.File.Copy(File + ".before", File, overwrite: true);
        }
        await using var tables = await _node.TablesAsync(File, []);
        Assert.Equal(41, await log.CountAsync());
        Assert.Equal((5, "a night"), ((int)await counter.ValueAsync(), await text.TextAsync()));
        Assert.Equal(["first", "second", "third"], (await list.ToListAsync()).Select(item => item.Item));
        Assert.Equal(["41"], Read("select count(*) from notes"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Pending_SQL_edits_are_applied_even_if_the_table_is_reopened_as_read_only()
    {
        var map = await _node.MapAsync<Todo>("todos");
        await map.PutAsync("a", new("milk", Done: false));
        await using (await _node.TablesAsync(File, ["todos"], takeEdits: true))
        {
        }
        Write("update todos set Text = 'eggs'");
        await using var tables = await _node.TablesAsync(File, ["todos"]);
        Assert.Equal("eggs", (await map.GetAsync("a"))!.Text);
        Assert.Throws<SqliteException>(() => Write("update todos set Text = 'bread'"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_edit_conflicts_with_a_concurrent_write_and_the_next_edit_resolves_the_conflict()
    {
        var map = await _node.MapAsync<Todo>("todos");
        await map.PutAsync("a", new("milk", Done: false));
        await using (await _node.TablesAsync(File, ["todos"], takeEdits: true))
        {
        }
        await map.UpdateAsync("a", todo => todo with { Text = "bread" });
        Write("update todos set Text = 'eggs'");
        await using var tables = await _node.TablesAsync(File, []);
        Assert.Equal("Text", Assert.Single(await map.ConflictsAsync()).Property);
        string shown = (await map.GetAsync("a"))!.Text;
        Assert.Equal([shown], Read("select Text from todos"));
        Assert.Equal([$"todos a Text {shown} {(shown == "eggs" ? "bread" : "eggs")}"], Read("select source, key, field, shown, other from hhs_conflicts"));
        Write("update todos set Text = 'all of it'");
        await tables.WhenCurrentAsync();
        Assert.Empty(await map.ConflictsAsync());
        Assert.Empty(Read("select * from hhs_conflicts"));
        Assert.Equal("all of it", (await map.GetAsync("a"))!.Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_edit_adds_the_difference_to_a_counter_splices_a_text_and_replaces_a_register()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        var text = await _node.Objects.CreateAsync<TextHandle>();
        var register = await _node.Objects.CreateAsync<RegisterHandle>();
        var (big, read) = (await _node.Objects.CreateAsync<TextHandle>("big"), await _node.Objects.CreateAsync<CounterHandle>("read"));
        var names = new LocalNames(_node.Journal);
        foreach (var (name, id) in (ReadOnlySpan<(string, Model.Hashing.ContentHash)>)[("seats", counter.Id), ("diary", text.Id), ("open", register.Id), ("big", big.Id), ("read", read.Id)])
            names.Assign(name, id);
        await counter.IncrementAsync(10);
        await text.InsertAsync(0, "a 😀 day");
        await register.SetAsync(true);
        await using (await _node.TablesAsync(File, ["read"]))
        {
        }
        await using (await _node.TablesAsync(File, ["seats", "diary", "open", "big"], takeEdits: true))
        {
        }
        Assert.Equal(["seats"], Read("select name from hhs_values where value > 9 and typeof(value) <> 'text' and name = 'seats'"));

        // While the tables stand still, others write, too.
        await counter.IncrementAsync(-2);
        await text.InsertAsync(0, "Yes: ");
        Write("update hhs_values set value = value - 1 where name = 'seats'; update hhs_values set value = value - 1 where name = 'seats'");
        Write("update hhs_values set value = 'a 😁 day, and more' where name = 'diary'; update hhs_values set value = 0 where name = 'open'");
        Write($"update hhs_values set value = (select group_concat(value, ' ') from {Numbers(30_000)}) where name = 'big'");
        await using (var tables = await _node.TablesAsync(File, []))
        {
            Assert.Equal(6, await counter.ValueAsync());
            Assert.Equal("Yes: a 😁 day, and more", await text.TextAsync());
            Assert.Equal(Model.Json.Literal.Boolean.False, await register.ValueAsync());
            Assert.Equal(string.Join(' ', Enumerable.Range(1, 30_000)), await big.TextAsync());
            Assert.Equal(["diary Yes: a 😁 day, and more", "open 0", "seats 6"], Read("select name, value from hhs_values where name not in ('big', 'read') order by name"));

            Write("update hhs_values set value = 'many' where name = 'seats'; update hhs_values set value = null where name = 'open'");
            await tables.WhenCurrentAsync();
            Assert.Null(await register.ValueAsync());
            Assert.Equal(["6"], Read("select value from hhs_values where name = 'seats'"));
            Assert.Equal(["seats a counter is a whole number"], Read("select source, reason from hhs_refused"));
        }
        Assert.Contains("only read here", Assert.Throws<SqliteException>(() => Write("update hhs_values set value = 1 where name = 'read'")).Message, StringComparison.Ordinal);
        Assert.Contains("adds and drops", Assert.Throws<SqliteException>(() => Write("delete from hhs_values")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task EditsAsync_reports_whether_each_SQL_edit_was_accepted_or_refused()
    {
        var (map, seats) = (await _node.MapAsync<Todo>("todos"), await _node.Objects.CreateAsync<CounterHandle>());
        new LocalNames(_node.Journal).Assign("seats", seats.Id);
        await map.PutAsync("a", new("milk", Done: false));
        await using var tables = await _node.TablesAsync(File, ["todos", "seats"], takeEdits: true);
        var edits = tables.EditsAsync();
        Write("update todos set Done = 1");
        await tables.WhenCurrentAsync();
        await using var told = edits.GetAsyncEnumerator();   // what came before somebody looks is not lost
        Assert.True(await told.MoveNextAsync());
        Assert.Equal(new("todos", "a", "update", EditFate.Taken, Reason: null), told.Current);
        Assert.True((await map.GetAsync("a"))!.Done);
        Write("update hhs_values set value = 'many' where name = 'seats'");
        Assert.True(await told.MoveNextAsync());
        Assert.Equal(("seats", EditFate.Refused, "a counter is a whole number"), (told.Current.Table, told.Current.Fate, told.Current.Reason));
        await tables.DisposeAsync();
        Assert.False(await told.MoveNextAsync());
    }

    [Fact]
    public async Task A_subscriber_to_SQL_edits_that_never_reads_is_ended_with_an_OverLimit_error()
    {
        var listeners = new EditListeners();
        var told = listeners.Subscribe(CancellationToken.None, CancellationToken.None);
        for (int i = 0; i < 2; i++) listeners.Publish([.. Enumerable.Repeat(new TableEdit("todos", "a", "update", EditFate.Taken, Reason: null), 100_001)]);
        int heard = 0;
        var ended = await Assert.ThrowsAsync<HhsException>(async () => { await foreach (var _ in told) heard++; });
        Assert.Equal((100_001, RejectCode.OverLimit), (heard, ended.Why.Code));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_tables_are_recreated_if_their_file_was_deleted_before_a_transaction()
    {
        await (await _node.MapAsync<Todo>("todos")).PutAsync("a", new("milk", Done: false));
        await using var tables = await _node.TablesAsync(File, ["todos"], takeEdits: true);
        foreach (string file in Directory.GetFiles(_folder)) System.IO.File.Delete(file);
        await Record.ExceptionAsync(() => tables.TransactAsync(db => db.Execute("update todos set Done = 1")));   // or they are back already
        await tables.WhenCurrentAsync();
        Assert.Equal(["milk"], Read("select Text from todos"));
    }

    private static string Numbers(int most) => $"(with recursive n(value) as (select 1 union all select value + 1 from n where value < {most}) select value from n)";

    private void Write(string sql) => Read(sql);

    private List<string> Read(string sql) => TextRows.Read(File, sql);
}
