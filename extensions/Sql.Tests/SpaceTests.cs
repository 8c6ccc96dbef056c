using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Sql.Tests;

/// <summary>Members of a space as tables of a file.</summary>
public sealed class SpaceTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-spaces-").FullName;
    private HhsNode _node = null!;
    private SpaceHandle _theatre = null!;

    private sealed record Play(string Title, int Hour);

    private sealed record Order(string Person, int Total);

    private sealed record Town(MapMember<Play> Plays);

    private string File => Path.Combine(_folder, "shop.db");

    public async ValueTask InitializeAsync()
    {
        _node = await HhsNode.StartAsync(new());
        _theatre = await _node.Objects.CreateAsync<SpaceHandle>();
        new LocalNames(_node.Journal).Assign("theatre", _theatre.Id);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_group_is_refused_by_name_and_does_not_disturb_other_tables()
    {
        await _node.Groups.OpenAsync<Town>("town", """{ "maps": { "Plays": { "fields": { "title": "string", "hour": "int" } } } }""");
        var refused = await Assert.ThrowsAsync<HhsException>(() => _node.TablesAsync(File, ["town"]));
        Assert.Contains("has no SQL tables", refused.Message, StringComparison.Ordinal);
        await _theatre.AddCounterAsync("stock", initial: 3);
        await using var values = await _node.QueryAsync($"select group_concat(name) from hhs_values");
        Assert.True(await values.ReadAsync());
        Assert.Equal("theatre_stock", values.GetString(0));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task All_objects_of_a_transaction_space_are_shown_as_SQL_tables_at_the_same_version()
    {
        var (seats, stock, guests) = (await _theatre.AddRecordAsync("seats"), await _theatre.AddCounterAsync("stock", initial: 3), await _theatre.AddSetAsync("guests"));
        var (plays, queue, notes) = (await _theatre.AddMapAsync<Play>("plays"), await _theatre.AddListAsync("queue"), await _theatre.AddLogAsync("notes"));
        await _theatre.AddTextAsync("notes");
        await _theatre.TransactAsync(tx => tx.Put(plays, "hamlet", new("Hamlet", 20)).Insert(queue, -1, "bob", "cid"));
        await using var tables = await _node.TablesAsync(File, ["theatre"]);
        Assert.Equal(["theatre_guests", "theatre_notes", "theatre_notes_2", "theatre_plays", "theatre_queue", "theatre_seats", "theatre_stock"], Read("select name from hhs_tables order by 1"));
        Assert.Equal(["hamlet 20 Hamlet"], Read("select key, hour, title from theatre_plays"));

        await _theatre.TransactAsync(tx => tx.Set(seats, 12, "ann").Decrement(stock).Add(guests, "ann").Append(notes, "sold").Delete(queue, 0, 1).Set(plays, "hamlet", play => play.Hour, 21));
        await Eventually.Holds(() => Read("select key, value from theatre_seats") is ["12 ann"], "the tables follow by themselves");
        Assert.Equal(["1"], Read("select count(distinct version) from hhs_tables"));
        Assert.Equal(["2 ann sold cid 21"], Read("select (select value from hhs_values where name = 'theatre_stock'), (select value from theatre_guests), "
            + "(select value from theatre_notes), (select group_concat(value) from theatre_queue), (select hour from theatre_plays)"));
        await using (var rows = await _node.QueryRawAsync("select value from hhs_values where name = 'theatre_stock'")) Assert.Equal(["2"], TextRows.Of(rows));
        Assert.Contains("tables: theatre_seats, theatre_stock", (await Assert.ThrowsAsync<HhsException>(() => _node.QueryRawAsync("select * from theatre"))).Message, StringComparison.Ordinal);
        await _theatre.TransactAsync(tx => tx.Remove(seats, 12));
        await tables.WhenCurrentAsync();
        Assert.Empty(Read("select * from theatre_seats"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_transaction_marked_in_hhs_together_is_applied_as_one_synced_transaction()
    {
        var (seats, guests) = (await _theatre.AddRecordAsync("seats"), await _theatre.AddSetAsync("guests"));
        var (plays, queue) = (await _theatre.AddMapAsync<Play>("plays"), await _theatre.AddListAsync("queue"));
        await _theatre.TransactAsync(tx => tx.Put(plays, "hamlet", new("Hamlet", 20)).Put(plays, "faust", new("Faust", 19)).Insert(queue, -1, "ann", "bob", "cid"));
        await using var tables = await _node.TablesAsync(File, ["theatre"], takeEdits: true);
        int before = await CountAsync();
        Read("begin; insert into hhs_together values ('begin'); insert into theatre_seats values ('12', 'ann'); insert into theatre_guests (value) values ('ann'); "
            + "update theatre_plays set hour = hour + 1; delete from theatre_queue where value = 'ann'; update theatre_queue set value = 'Bob' where value = 'bob'; "
            + "insert into theatre_queue (value) values ('dan'); insert into hhs_together values ('end'); commit");
        await tables.WhenCurrentAsync();
        Assert.Equal(before + 1, await CountAsync());
        Assert.Empty(Read("select * from hhs_refused"));
        var now = await _theatre.ReadAsync();
        Assert.Equal(("ann", true, 21, 20), (now.ValueOf(seats, 12)!.ToString().Trim('"'), now.Has(guests, "ann"), now.ItemOf(plays, "hamlet")!.Hour, now.ItemOf(plays, "faust")!.Hour));
        Assert.Equal(["1 Bob", "2 cid", "3 dan"], Read("select place, value from theatre_queue order by place"));

        // Without both each row is by itself; without an end the transaction is none.
        Read("update theatre_plays set hour = 8");
        await tables.WhenCurrentAsync();
        Assert.Equal(before + 3, await CountAsync());
        Read("begin; insert into hhs_together values ('begin'); update theatre_plays set hour = 9; delete from theatre_seats; commit");
        await tables.WhenCurrentAsync();
        Assert.Equal(["8 8 ann"], Read("select min(hour), max(hour), (select value from theatre_seats) from theatre_plays"));
        Assert.Equal(["theatre_plays 2", "theatre_seats 1"], Read("select source, count(*) from hhs_refused where reason like '%no ''end''%' group by 1"));
        Assert.Contains("takes 'begin'", Assert.Throws<SqliteException>(() => Read("insert into hhs_together values ('end')")).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_edit_of_a_concurrently_changed_value_is_refused_and_the_reason_names_the_other_writer()
    {
        var (seats, guests) = (await _theatre.AddRecordAsync("seats"), await _theatre.AddSetAsync("guests"));
        await using (await _node.TablesAsync(File, ["theatre"], takeEdits: true))
        {
        }
        await _theatre.TransactAsync(tx => tx.Set(seats, 12, "bob"));
        Read("begin; insert into hhs_together values ('begin'); insert into theatre_seats values ('12', 'ann'); insert into theatre_guests (value) values ('ann'); "
            + "insert into hhs_together values ('end'); commit; insert into theatre_seats values ('13', 'ann')");
        await using var tables = await _node.TablesAsync(File, []);
        Assert.Equal(["12 bob", "13 ann"], Read("select key, value from theatre_seats order by 1"));
        Assert.Empty(Read("select * from theatre_guests"));
        Assert.Equal([$"2 1 theatre_seats 12 has bob by now: {_node.KeyId} was first"], Read("select count(*), count(distinct together), max(reason) from hhs_refused"));

        await tables.TransactAsync(db => Write(db, "update theatre_seats set value = 'cid' where key = '12'"));
        Assert.Equal("cid", (await _theatre.ReadAsync()).ValueOf(seats, 12)!.ToString().Trim('"'));
        var refused = await Assert.ThrowsAsync<HhsException>(() => tables.TransactAsync(db =>
        {
            Write(db, "insert into theatre_guests (value) select value from theatre_seats");
            Write(db, "insert into theatre_seats (key, value) values (printf('%.200c', 'x'), 'a name that is too long')");
        }));
        Assert.Contains("1 to 127 characters", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Read("select * from theatre_guests"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task When_two_offline_nodes_sell_one_seat_by_SQL_the_losing_node_is_told_the_winner()
    {
        string bobs = Path.Combine(_folder, "bob.db");
        HhsSettings here = new() { DataDirectory = Path.Combine(_folder, "ann"), Listen = [new("ws://127.0.0.1:0")] }, there = new() { DataDirectory = Path.Combine(_folder, "bob") };
        await using var ann = await HhsNode.StartAsync(here);
        var theatre = await ann.Objects.CreateAsync<SpaceHandle>();
        var seats = await theatre.AddRecordAsync("seats");
        new LocalNames(ann.Journal).Assign("theatre", theatre.Id);
        await using var tables = await ann.TablesAsync(File, ["theatre"], takeEdits: true);
        await using (var bob = await HhsNode.StartAsync(there with { Peers = [ann.Address()] }))
        {
            await (await bob.FollowAsync<SpaceHandle>(theatre.Id)).Object.WhenSyncedAsync();
            new LocalNames(bob.Journal).Assign("theatre", theatre.Id);
            await using var _ = await bob.TablesAsync(bobs, ["theatre"], takeEdits: true);
        }
        await using (var alone = await HhsNode.StartAsync(there))
        {
            await using var its = await alone.TablesAsync(bobs, []);
            await tables.TransactAsync(db => Write(db, "insert into theatre_seats values ('12', 'ann')"));
            await its.TransactAsync(db => Write(db, "insert into theatre_seats values ('12', 'bob'), ('13', 'bob')"));
            Assert.Equal(["12 bob", "13 bob"], Read("select * from theatre_seats order by 1", bobs));
        }
        await using var again = await HhsNode.StartAsync(there);
        await using var both = await again.TablesAsync(bobs, []);
        await using var told = both.EditsAsync().GetAsyncEnumerator();
        var lost = told.MoveNextAsync().AsTask();
        again.Peers.Add(ann.Address());
        await Eventually.Holds(() => Read("select * from theatre_seats", bobs) is ["12 ann"] && Read("select * from theatre_seats") is ["12 ann"], "the seat is Ann's on both sides");
        Assert.Equal([$"12 {ann.KeyId} was first: seats set 12=ann", $"13 {ann.KeyId} was first: seats set 12=ann"], Read("select key, reason from hhs_refused order by 1", bobs));
        Assert.True(await lost);
        Assert.Equal(("theatre_seats", EditFate.Lost, $"{ann.KeyId} was first: seats set 12=ann"), (told.Current.Table, told.Current.Fate, told.Current.Reason));
        Assert.Empty(Read("select * from hhs_refused"));
        Assert.Single(await theatre.ReviewAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Counter_register_and_text_edits_commit_or_fail_together_with_the_rest_of_a_transaction()
    {
        var (seats, stock) = (await _theatre.AddRecordAsync("seats"), await _theatre.AddCounterAsync("stock", initial: 2));
        var (play, diary) = (await _theatre.AddRegisterAsync("play", true), await _theatre.AddTextAsync("diary"));
        await using var tables = await _node.TablesAsync(File, ["theatre"], takeEdits: true);
        Task Sell(string seat) => tables.TransactAsync(db => Write(db, $"insert into theatre_seats values ('{seat}', 'ann'); "
            + $"update hhs_values set value = value - 1 where name = 'theatre_stock'; update hhs_values set value = value || '{seat} sold. ' where name = 'theatre_diary'"));
        await Sell("12");
        Write("update hhs_values set value = 0 where name = 'theatre_play'");
        await tables.WhenCurrentAsync();
        var now = await _theatre.ReadAsync();
        Assert.Equal((1, "false", "12 sold. "), (now.ValueOf(stock), now.ValueOf(play)!.ToString(), now.TextOf(diary)));

        // Somebody else takes the last one, of which the table does not know yet.
        await tables.DisposeAsync();
        await _theatre.TransactAsync(tx => tx.Decrement(stock));
        Write("begin; insert into hhs_together values ('begin'); insert into theatre_seats values ('13', 'bob'); "
            + "update hhs_values set value = value - 1 where name = 'theatre_stock'; insert into hhs_together values ('end'); commit");
        await using var later = await _node.TablesAsync(File, []);
        Assert.Equal(["12"], Read("select key from theatre_seats"));
        Assert.Equal(["theatre_diary 12 sold. ", "theatre_play 0", "theatre_stock 0"], Read("select * from hhs_values order by name"));
        Assert.Equal(["theatre_seats", "theatre_stock"], Read("select source from hhs_refused order by 1"));
    }

    private void Write(string sql) => Read(sql);

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_writes_are_listed_in_hhs_conflicts_and_resolved_by_an_update()
    {
        var seats = await _theatre.AddRecordAsync("seats");
        var seen = _theatre.At((await _theatre.Object.StatusAsync()).Frontier);
        await _theatre.ApplyAsync(seats, RecordPayloads.Set(("12", "ann")));
        await seen.ApplyAsync(seats, RecordPayloads.Set(("12", "bob")));
        await using var tables = await _node.TablesAsync(File, ["theatre"], takeEdits: true);
        Assert.Equal(["theatre_seats 12 value"], Read("select source, key, field from hhs_conflicts"));
        await tables.TransactAsync(db => Write(db, "update theatre_seats set value = 'cid'"));
        Assert.Equal(["12 cid"], Read("select * from theatre_seats"));
        Assert.Empty(Read("select * from hhs_conflicts"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_database_of_an_earlier_version_is_upgraded_and_its_pending_edits_are_applied()
    {
        var people = await _node.MapAsync<Order>("people");
        await people.PutAsync("ann", new("Ann", 1));
        await using (await _node.TablesAsync(File, ["people"], takeEdits: true))
        {
        }
        Read("drop trigger hhs_together_edited; drop table hhs_together; alter table hhs_edits drop column together; alter table hhs_refused drop column together; "
            + "alter table hhs_tables drop column part; alter table hhs_tables drop column refers; update people set total = 2");
        await _theatre.AddRecordAsync("seats");
        await using var tables = await _node.TablesAsync(File, ["theatre"], takeEdits: true);
        Assert.Equal(2, (await people.GetAsync("ann"))!.Total);
        await tables.TransactAsync(db => Write(db, "insert into theatre_seats values ('12', 'ann')"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Updating_the_place_column_by_SQL_moves_a_list_item()
    {
        var queue = await _theatre.AddListAsync("queue");
        await _theatre.TransactAsync(tx => tx.Insert(queue, -1, "a", "b", "c", "d"));
        await using var tables = await _node.TablesAsync(File, ["theatre"], takeEdits: true);
        foreach (var (edit, then) in ((string, string)[])[("place = 3 where value = 'a'", "b c a d"), ("place = 1 where value = 'd'", "d b c a"), ("place = 9, value = 'B' where value = 'b'", "d c a B")])
        {
            Write($"update theatre_queue set {edit}");
            await tables.WhenCurrentAsync();
            Assert.Equal(then.Split(' '), Read("select value from theatre_queue order by place"));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task EF_Core_saves_several_rows_as_one_synced_transaction()
    {
        var people = await _theatre.AddMapAsync<Play>("plays");
        await using var tables = await _node.TablesAsync(File, [TableChoice.Of<Play>("theatre_plays")], takeEdits: true);
        int before = await CountAsync();
        await tables.TransactAsync(async db =>
        {
            using var plays = new Plays(db);
            plays.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
            plays.AddRange(new PlayRow { Key = "a", Title = "Hamlet", Hour = 20 }, new PlayRow { Key = "b", Title = "Faust", Hour = 19 });
            await plays.SaveChangesAsync();
        });
        Assert.Equal((before + 1, 2), (await CountAsync(), (await _theatre.ReadAsync()).ItemsOf(people).Count));
    }

    private sealed class PlayRow
    {
        public string Key { get; set; } = "";

        public string Title { get; set; } = "";

        public int Hour { get; set; }
    }

    private sealed class Plays(System.Data.Common.DbConnection database) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder options) => options.UseSqlite(database);

        protected override void OnModelCreating(ModelBuilder model) => model.Entity<PlayRow>().ToTable("theatre_plays").HasKey(row => row.Key);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_reference_to_a_missing_row_is_refused_and_a_dangling_reference_is_listed()
    {
        var (people, orders) = (await _theatre.AddMapAsync<Play>("people"), await _theatre.AddMapAsync<Order>("orders"));
        var notes = await _node.MapAsync<Order>("notes");
        await notes.PutAsync("1", new("nobody", 0));
        await _theatre.TransactAsync(tx => tx.Put(people, "ann", new("Ann", 1)));
        await using var tables = await _node.TablesAsync(File, [
            "theatre_people", TableChoice.Of<Order>("theatre_orders").Refers((Order order) => order.Person, "theatre_people"),
            TableChoice.Of("notes").Refers("person", "theatre_people"),
        ], takeEdits: true);
        await tables.TransactAsync(db => Write(db, "insert into theatre_orders (key, person, total) values ('1', 'ann', 5)"));
        await tables.TransactAsync(db => Write(db, "insert into theatre_orders (key, person) values ('2', 'bob'); insert into theatre_people (key, title) values ('bob', 'Bob')"));
        var refused = await Assert.ThrowsAsync<HhsException>(() => tables.TransactAsync(db => Write(db, "update theatre_orders set person = 'cid' where key = '1'")));
        Assert.Equal("theatre_people has no cid", refused.Message);
        Assert.Equal(["1 ann 5", "2 bob "], Read("select key, person, total from theatre_orders order by key"));

        Assert.Equal(["notes 1 Person nobody theatre_people"], Read("select * from hhs_dangling"));
        await tables.TransactAsync(db => Write(db, "delete from theatre_people where key = 'ann'"));
        Assert.Equal(["notes 1", "theatre_orders 1"], Read("select source, key from hhs_dangling order by 1"));
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(1), InlineData(2), InlineData(3)]
    public async Task SQL_tables_match_a_transaction_space_after_random_transactions_SQL_edits_and_crashes(int seed)
    {
        var random = new Random(seed);
        var (seats, guests, notes) = (await _theatre.AddRecordAsync("seats"), await _theatre.AddSetAsync("guests"), await _theatre.AddLogAsync("notes"));
        var (plays, queue) = (await _theatre.AddMapAsync<Play>("plays"), await _theatre.AddListAsync("queue"));
        await _theatre.TransactAsync(tx => tx.Put(plays, "stays", new("first", 1)).Set(seats, "stays", "x").Add(guests, "stays").Insert(queue, -1, "x").Append(notes, "0"));
        await using (await _node.TablesAsync(File, ["theatre"], takeEdits: true))
        {
        }
        int noted = 0;
        for (int round = 0; round < 12; round++)
        {
            for (int i = random.Next(6); i > 0; i--) Edit(random, ref noted);
            for (int i = random.Next(4); i > 0; i--)
            {
                int seat = random.Next(5);
                await _theatre.TransactAsync(tx => _ = random.Next(5) switch
                {
                    0 => tx.Put(plays, $"{seat}", new($"{i}", round)),
                    1 => tx.Remove(plays, $"{seat}"),
                    2 => tx.Insert(queue, 0, $"{round}"),
                    3 => tx.Add(guests, $"{seat}"),
                    _ => tx.Set(seats, seat, $"{round}"),
                });
            }
            System.IO.File.Copy(File, File + ".before", overwrite: true);   // as the disk has it if the last commit was lost
            await using (await _node.TablesAsync(File, []))
            {
            }
            if (random.Next(2) == 0)
            {
                foreach (string beside in (string[])["-wal", "-shm"]) System.IO.File.Delete(File + beside);
                System.IO.File.Copy(File + ".before", File, overwrite: true);
            }
            await using var tables = await _node.TablesAsync(File, []);
            foreach (string question in Questions)
            {
                await using var rows = await _node.QueryRawAsync(question);
                Assert.Equal(TextRows.Of(rows), Read(question));
            }
            Assert.Equal(["1"], Read("select count(distinct version) from hhs_tables"));
        }
        Assert.Equal([$"{noted + 1} {noted + 1}"], Read("select count(*) + (select count(*) from hhs_refused where source = 'theatre_notes'), "
            + "count(distinct value) + (select count(*) from hhs_refused where source = 'theatre_notes') from theatre_notes"));
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(1), InlineData(2)]
    public async Task Two_nodes_that_edit_offline_by_SQL_converge_and_report_every_lost_edit(int seed)
    {
        var random = new Random(seed);
        string bobs = Path.Combine(_folder, "bob.db");
        HhsSettings here = new() { DataDirectory = Path.Combine(_folder, "ann"), Listen = [new("ws://127.0.0.1:0")] }, there = new() { DataDirectory = Path.Combine(_folder, "bob") };
        await using var ann = await HhsNode.StartAsync(here);
        var theatre = await ann.Objects.CreateAsync<SpaceHandle>();
        var (seats, guests, notes) = (await theatre.AddRecordAsync("seats"), await theatre.AddSetAsync("guests"), await theatre.AddLogAsync("notes"));
        var (plays, queue) = (await theatre.AddMapAsync<Play>("plays"), await theatre.AddListAsync("queue"));
        await theatre.TransactAsync(tx => tx.Put(plays, "stays", new("first", 1)).Set(seats, "stays", "x").Add(guests, "stays").Insert(queue, -1, "x").Append(notes, "0"));
        new LocalNames(ann.Journal).Assign("theatre", theatre.Id);
        await using var annsTables = await ann.TablesAsync(File, ["theatre"], takeEdits: true);
        int noted = 0;
        for (int round = 0; round < 5; round++)
        {
            await using (var bob = await HhsNode.StartAsync(there with { Peers = [ann.Address()] }))
            {
                var copy = await bob.FollowAsync<SpaceHandle>(theatre.Id);
                await copy.Object.WhenSyncedAsync();
                new LocalNames(bob.Journal).Assign("theatre", theatre.Id);
                await using var bobsTables = await bob.TablesAsync(bobs, ["theatre"], takeEdits: true);
                await Eventually.Holds(async () => (await copy.Object.StatusAsync()).Frontier.SequenceEqual((await theatre.Object.StatusAsync()).Frontier), "both know the same");
                await annsTables.WhenCurrentAsync();
                await bobsTables.WhenCurrentAsync();
                foreach (string question in Questions)
                {
                    await using var rows = await bob.QueryRawAsync(question);
                    var held = TextRows.Of(rows);
                    Assert.Equal(held, Read(question));
                    Assert.Equal(held, Read(question, bobs));
                }
                const string Told = "select count(*) from hhs_refused where source = 'theatre_notes'";
                int refused = int.Parse(Read(Told)[0], null) + int.Parse(Read(Told, bobs)[0], null);
                Assert.Equal([$"{noted + 1 - refused} {noted + 1 - refused}"], Read("select count(*), count(distinct value) from theatre_notes"));
            }
            await using var alone = await HhsNode.StartAsync(there);
            await using var its = await alone.TablesAsync(bobs, []);
            for (int i = 0; i < 5; i++)
            {
                Edit(random, ref noted);
                Edit(random, ref noted, bobs);
                if (random.Next(2) == 0) await its.WhenCurrentAsync();
            }
            await its.WhenCurrentAsync();
        }
        Assert.NotEqual(["0"], Read("select count(*) from hhs_refused where reason like '% was first: %'", bobs));
    }

    private void Edit(Random random, ref int noted, string? file = null)
    {
        var statements = new List<string>();
        for (int i = random.Next(1, 4); i > 0; i--)
        {
            int seat = random.Next(5);
            statements.Add(random.Next(9) switch
            {
                0 => $"insert or replace into theatre_seats values ('{seat}', 'sql')",
                1 => $"update theatre_seats set value = value || '.' where key = '{seat}'",
                2 => $"delete from theatre_seats where key = '{seat}'",
                3 => $"update theatre_plays set hour = hour + 1, title = null where key between '{seat}' and '9'",
                4 => $"insert or replace into theatre_plays (key, title) values ('{seat}', 'sql')",
                5 => "delete from theatre_queue where place = 2; insert into theatre_queue (place, value) values (2, 'sql'), (3, 'more')",
                6 => $"update theatre_queue set value = value || '.' where place = {seat}",
                7 => $"delete from theatre_guests where value = '{seat}'; insert into theatre_guests (value) values ('{seat + 1}')",
                _ => $"delete from theatre_plays where key = '{seat}'",
            });
        }
        statements.Add($"insert into theatre_notes (value) values ('{++noted}')");
        if (random.Next(3) > 0) statements = ["begin", "insert into hhs_together values ('begin')", .. statements, "insert into hhs_together values ('end')", "commit"];
        Read(string.Join("; ", statements), file);
    }

    private static readonly string[] Questions =
    [
        "select key, value from theatre_seats order by key", "select key, value from theatre_guests order by key", "select key, value from theatre_notes order by key",
        "select place, value from theatre_queue order by place", "select key, title, hour from theatre_plays order by key",
    ];

    private async Task<int> CountAsync() => await _theatre.Object.LogAsync().CountAsync();

    private static void Write(System.Data.Common.DbConnection database, string sql)
    {
        using var command = database.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    private List<string> Read(string sql, string? file = null) => TextRows.Read(file ?? File, sql);
}
