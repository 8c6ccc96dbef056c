using System.Diagnostics;
using Hhs.Node;
using Npgsql;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>The rewrite of a scrub, beside other users of the server.</summary>
[Collection(PostgresCollection.Name)]
public sealed class TableRewriteTests(SharedPostgres shared)
{
    private readonly string _table = SharedPostgres.NewSchema();

    [Theory]
    [InlineData("postgres", "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")]
    [InlineData("template1", "BEGIN; SELECT txid_current()")]
    public void A_refused_PostgreSQL_table_rewrite_names_the_database_session_that_still_holds_the_old_rows(string database, string sql)
    {
        using var other = Connect(shared.Server, $"Database={database}");
        other.Execute(sql);
        using var connection = Connect(shared.Server);
        connection.Execute($"CREATE ROLE {_table}; CREATE TABLE {_table} (); ALTER TABLE {_table} OWNER TO {_table}; SET ROLE {_table}");

        Assert.Contains($"process {other.ProcessID} in the database {database}", Rewrite(connection), StringComparison.Ordinal);
        other.Execute("ROLLBACK");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_refused_PostgreSQL_table_rewrite_names_the_replication_slot_of_a_stopped_standby()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var primary = PostgresServer.Start();
        using var standby = StartStandby(primary, slot: "reports");
        await Eventually.Holds(() => primary.Sql("SELECT xmin IS NOT NULL FROM pg_replication_slots") is true, "the standby has sent feedback");
        standby.Kill();
        using var connection = Connect(primary);
        connection.Execute($"CREATE TABLE {_table} ()");

        Assert.Contains("the replication slot reports", Rewrite(connection), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_table_rewrite_ignores_the_statement_timeout_and_restores_it_afterwards()
    {
        using var connection = Connect(shared.Server, "Options=-c statement_timeout=2s");
        using var holder = CreateLockedTable();
        var rewriting = Task.Run(() => Rewrite(connection));
        await Eventually.Holds(() => rewriting.IsCompleted || IsWaiting(connection, "3 seconds"), "the timeout has passed");
        holder.Execute("ROLLBACK");

        Assert.Null(await rewriting);
        Assert.Equal("2s", connection.Scalar("SHOW statement_timeout"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cancelled_table_rewrite_is_not_retried()
    {
        using var connection = Connect(shared.Server);
        using var holder = CreateLockedTable();
        var rewriting = Task.Run(() => Rewrite(connection));
        await Eventually.Holds(() => IsWaiting(connection, "0"), "the rewrite runs");
        shared.Server.Sql($"SELECT pg_cancel_backend({connection.ProcessID})");

        Assert.Contains("canceling statement", await rewriting, StringComparison.Ordinal);
    }

    private string? Rewrite(NpgsqlConnection connection) => TableRewrite.Run(connection, [_table], attemptsMax: 4);

    private bool IsWaiting(NpgsqlConnection connection, string interval) => shared.Server.Sql(
        $"SELECT wait_event_type = 'Lock' AND now() - query_start > '{interval}' FROM pg_stat_activity WHERE pid = {connection.ProcessID}") is true;

    private NpgsqlConnection CreateLockedTable()
    {
        var holder = Connect(shared.Server);
        holder.Execute($"CREATE TABLE {_table} ()");
        holder.Execute($"BEGIN; LOCK {_table} IN ACCESS SHARE MODE");
        return holder;
    }

    private static NpgsqlConnection Connect(PostgresServer server, string settings = "")
    {
        var connection = new NpgsqlConnection($"{server.ConnectionString};Pooling=false;{settings}");
        connection.Open();
        return connection;
    }

    private static PostgresServer StartStandby(PostgresServer primary, string slot)
    {
        var standby = PostgresServer.Start();
        string data = (string)standby.Sql("SHOW data_directory")!, programs = (string)standby.Sql("SELECT setting FROM pg_config WHERE name = 'BINDIR'")!;
        standby.Kill();
        using var shell = Process.Start("/bin/sh", ["-ec", $"""
            rm -r '{data}'
            '{programs}/pg_basebackup' -h 127.0.0.1 -p {primary.Port} -U postgres -D '{data}' -R -C -S {slot} -c fast --no-sync
            echo 'hot_standby_feedback = on' >> '{data}/postgresql.conf'
            chown -R --reference='{data}/..' '{data}'
            """]);
        shell.WaitForExit();
        standby.Resume();
        return standby;
    }
}
