using System.Data.Common;
using System.Text.Json;
using Hhs.Actors.Tests;

namespace Hhs.Node.Tests.Commands.Tables;

/// <summary>Eight programs write 200 statements a second, while the node and the server are killed, and another node writes the same rows.</summary>
/// <remarks>Each transaction also writes the model, so the database itself says which ones it has committed.</remarks>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class BusyTablesTests
{
    private int _committed;

    [Theory(Timeout = Hang.Test)]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task Concurrent_SQL_edits_are_not_lost_duplicated_or_misplaced_when_the_node_and_the_database_are_killed(string kind)
    {
        using var ann = new DataFolder();
        using var bob = new DataFolder();
        using var target = new SqlTarget(ann, kind);
        await BeginAsync(ann, target);
        using var end = new CancellationTokenSource();
        var began = DateTime.UtcNow;
        Task[] writers = [.. Enumerable.Range(0, Writers).Select(writer => Task.Run(() => WriteAsync(target, writer, end.Token)))];
        var random = new Random(1);
        for (int life = 0; life < Lives; life++)
        {
            await using var serving = ann.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
            string address = await AddressAsync(serving);
            await SyncAsync(ann, bob, address, isFirst: life == 0);
            await bob.HhsAsync("set", "products", "pen", "city", $"city{life}");
            await bob.HhsAsync("inc", "sold", "1000000");
            await bob.HhsAsync("insert", "steps", "0", $"other{life}");
            await SyncAsync(ann, bob, address);
            await MoreAsync(random.Next(400, 1_200), writers);
            if (life % 3 == 1 && target.Server is { } server)
            {
                server.Kill();
                server.Resume();
                await MoreAsync(400, writers);
            }
            serving.Kill();
        }
        await end.CancelAsync();
        await Task.WhenAll(writers);
        TestContext.Current.SendDiagnosticMessage($"{kind}: {_committed} transactions in {(DateTime.UtcNow - began).TotalSeconds:F0} s");

        await using var last = ann.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string there = await AddressAsync(last);
        await Eventually.Holds(async () => (await ann.HhsAsync("tables", "--json")).Json.All(table => table.GetProperty("current").GetBoolean()), "all is taken");
        await SyncAsync(ann, bob, there);
        Assert.Empty(target.Ask("select * from hhs_refused"));
        foreach (var (table, model) in Questions)
        {
            var expected = target.Ask(model);
            Assert.Equal(expected, target.Ask(table));
            Assert.Equal(expected, await SqlTarget.HeldAsync(ann, table));
            Assert.Equal(expected, await SqlTarget.HeldAsync(bob, table));
        }
        Assert.Contains("shows what its objects hold", (await ann.HhsAsync("tables", "check", target.Address)).Output, StringComparison.Ordinal);
    }

    private static async Task BeginAsync(DataFolder ann, SqlTarget target)
    {
        await ann.HhsAsync("import", ann.Write("products.csv", "key,stock,city,email\npen,0,Genk,pen\n"));
        foreach (string[] made in (string[][])[["counter", "sold"], ["list", "steps"], ["log", "notes"], ["set", "tags"]]) await ann.HhsAsync(["create", .. made]);
        await ann.HhsAsync(["insert", "steps", "0", .. Enumerable.Range(0, Writers).Select(writer => $"w{writer}:")]);
        Assert.Equal(0, (await ann.HhsAsync(["tables", "add", .. Objects, "--to", target.Address, "--write"])).Code);
        target.Ask("create table said (what text, value text); create table model (key text primary key, email text); create table model_tags (value text); "
            + "alter table products add column note text; create unique index one_email on products (email); create unique index model_email on model (email); "
            + "alter table notes add column product text references products on delete set null; " + (target.Server is null
                ? "create trigger lowered after insert on products begin update products set email = lower(email) where key = new.key; end"
                : "create function lowered() returns trigger language plpgsql as $$ begin update products set email = lower(email) where key = new.key; return null; end $$; "
                    + "create trigger a_lowered after insert on products for each row execute function lowered()"));
    }

    private async Task WriteAsync(SqlTarget target, int writer, CancellationToken end)
    {
        var random = new Random(writer);
        string begin = target.Server is null ? "begin immediate"
            : $"begin isolation level {((string[])["read committed", "repeatable read", "serializable"])[writer % 3]}; set local synchronous_commit = off";
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(Writers / 200.0));
        DbConnection? database = null;
        for (int n = 0; !end.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); n++)
        {
            try
            {
                if (database is null) SqlTarget.Ask(database = target.Open(), target.Server is null ? Patient : "select 1");
                SqlTarget.Ask(database, begin);
                Write(database, target.Server is null, random, writer, n);
                SqlTarget.Ask(database, "commit");
                Interlocked.Increment(ref _committed);
            }
            catch (DbException failure) when (target.Server is not null && failure.SqlState is null or ['4', '0', ..] or ['5', '7', ..])
            {
                // It has lost against another transaction, or the server is away.
                database?.Dispose();
                database = null;
            }
        }
        database?.Dispose();
    }

    private static void Write(DbConnection database, bool isSqlite, Random random, int writer, int n)
    {
        string key = $"'w{writer}-{random.Next(3)}'", tag = $"'w{writer}-{random.Next(3)}'", email = $"'W{writer}-{n}'", own = $"'w{writer}:'";
        const string Sale = "update products set stock = stock - 1 where key = 'pen'";
        if (random.Next(8) == 0)
        {
            // The key is read first, and can be gone when it is used. It is never that of another item.
            string read = SqlTarget.Ask(database, $"select key from steps where substr(value, 1, 3) = {own}").Single();
            if (SqlTarget.Ask(database, $"update steps set value = value || 'x' where key = '{read}' returning 1") is [_])
                SqlTarget.Ask(database, $"insert into said values ('step', {own})");
            return;
        }
        SqlTarget.Ask(database, random.Next(10) switch
        {
            < 3 => $"{Sale}; insert into said (what) values ('sale')",
            3 => "update hhs_values set value = cast(value as integer) + 1; insert into said (what) values ('sold')",
            4 => $"insert into notes (value) values ({email}); insert into said values ('note', {email})",
            5 => $"insert into tags (value) values ({tag}); insert into model_tags values ({tag})",
            6 => $"delete from tags where value = {tag}; delete from model_tags where value = {tag}; delete from products where key = {key}; delete from model where key = {key}",
            7 when isSqlite => $"insert or replace into products (key, email) values ({key}, {tag}); insert or replace into model values ({key}, {tag})",
            < 9 => $"insert into products (key, email) values ({key}, {email}) on conflict (key) do update set email = lower({email}); "
                + $"insert into model values ({key}, lower({email})) on conflict (key) do update set email = lower({email})",
            _ => $"savepoint undone; {Sale}; rollback to savepoint undone; update products set note = {email} where key = {key}",
        });
    }

    private Task MoreAsync(int transactions, Task[] writers)
    {
        int until = Volatile.Read(ref _committed) + transactions;
        return Eventually.Holds(async () =>
        {
            foreach (var writer in writers.Where(writer => writer.IsFaulted)) await writer;
            return Volatile.Read(ref _committed) >= until;
        }, "the programs go on");
    }

    private static async Task<string> AddressAsync(HhsProcess serving) =>
        JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;

    private static async Task SyncAsync(DataFolder ann, DataFolder bob, string address, bool isFirst = false)
    {
        foreach (string name in Objects)
        {
            string[] which = isFirst ? [(await ann.HhsAsync("show", name, "--json")).Json[0].GetProperty("id").GetString()!, "--name", name] : [name];
            var joined = await bob.HhsAsync(["join", .. which, "--peer", address, "--until-synced"]);
            Assert.True(joined.Code == 0, joined.Errors);
        }
    }

    private const int Writers = 8, Lives = 3;
    private const string Patient = "pragma busy_timeout = 5000; pragma synchronous = normal";
    private static readonly string[] Objects = ["products", "sold", "steps", "notes", "tags"];

    private static readonly (string Table, string Model)[] Questions =
    [
        ("select stock, city from products where key = 'pen'", $"select -count(*), 'city{Lives - 1}' from said where what = 'sale'"),
        ("select cast(value as integer) from hhs_values where name = 'sold'", $"select {Lives} * 1000000 + count(*) from said where what = 'sold'"),
        ("select key, email from products where key <> 'pen' order by 1", "select key, email from model order by 1"),
        ("select value from notes order by 1", "select value from said where what = 'note' order by 1"),
        ("select value from tags order by 1", "select distinct value from model_tags order by 1"),
        ("select substr(value, 1, 3), length(value) - 3 from steps where value like 'w%x' order by 1", "select value, count(*) from said where what = 'step' group by 1 order by 1"),
    ];
}
