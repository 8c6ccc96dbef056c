namespace Hhs.Node.Tests.Commands;

public sealed class PostgresTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Commands_work_on_the_database_that_the_configuration_names()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var data = new DataFolder();
        string config = Path.Combine(data.Path, "hhs.conf");
        await File.WriteAllTextAsync(config, $$"""hhs.journal { provider = postgresql, postgresql.connection-string = "{{server.ConnectionString}};Password=s3cret" }""", TestContext.Current.CancellationToken);

        Assert.Equal(0, (await data.HhsAsync("create", "set", "shopping", "--config", config)).Code);
        Assert.Equal(0, (await data.HhsAsync("add", "shopping", "milk", "--config", config)).Code);
        Assert.Equal(2, (await data.HhsAsync("list", "--json", "--config", config)).Json[0].GetProperty("entries").GetInt64());
        Assert.Equal(2, (await data.HhsAsync("verify", "--json", "--config", config)).Json[0].GetProperty("entries").GetInt64());
        Assert.Equal(2L, server.Sql("SELECT count(*) FROM hhs.entry"));
        Assert.False(File.Exists(Path.Combine(data.Path, "store.db")));

        Assert.Contains("SQLite", (await data.HhsAsync("verify", "--salvage", data.Path, "--config", config)).Errors, StringComparison.Ordinal);
        server.Sql("UPDATE hhs.hhs_journal SET version = 99");
        var refused = await data.HhsAsync("list", "--config", config);
        Assert.Equal(4, refused.Code);
        Assert.Contains("newer release", refused.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", refused.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_server_without_TLS_is_refused_if_PGSSLMODE_requires_TLS()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var data = new DataFolder();
        string address = $"postgresql://postgres@127.0.0.1:{server.Port}/postgres";
        string config = data.Write("hhs.conf", $$"""
            hhs.journal { provider = postgresql, postgresql.connection-string = "{{address}}" }
            """);
        await using var creating = HhsProcess.StartWith(("PGSSLMODE", "verify-full"), "create", "set", "s", "--data", data.Path, "--config", config);
        Assert.Equal(4, await creating.EndAsync());
        Assert.Contains("SSL", creating.Errors, StringComparison.Ordinal);
        Assert.Equal(0L, server.Sql("SELECT count(*) FROM pg_namespace WHERE nspname = 'hhs'"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Variables_of_libpq_do_not_matter_to_a_store_in_SQLite()
    {
        using var data = new DataFolder();
        await using var creating = HhsProcess.StartWith(("PGSSLMODE", "nonsense"), "create", "set", "s", "--data", data.Path, "--config", data.Write("hhs.conf", "hhs.name = Ann"));
        Assert.Equal(0, await creating.EndAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Variables_of_libpq_also_apply_to_Akka_Persistence()
    {
        using var data = new DataFolder();
        string config = data.Write("hhs.conf", """
            hhs.journal.provider = akka-persistence
            akka.persistence.journal.sql { connection-string = "Host=127.0.0.1;Port=1", provider-name = "PostgreSQL.15" }
            """);
        await using var creating = HhsProcess.StartWith(("PGSSLMODE", "nonsense"), "create", "set", "s", "--data", data.Path, "--config", config);
        Assert.Equal(2, await creating.EndAsync());
        Assert.Contains("PGSSLMODE", creating.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_backup_and_restore_procedures_of_the_manual_work_after_a_crash()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var data = new DataFolder();
        string config = data.Write("hhs.conf", $$"""hhs.journal { provider = postgresql, postgresql.connection-string = "{{server.ConnectionString}}" }""");
        (string, string)[] database = [("PGHOST", "127.0.0.1"), ("PGPORT", $"{server.Port}"), ("PGUSER", "postgres"), ("PGDATABASE", "postgres")];
        await using (var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0", "--config", config))
        {
            await serving.LineWithAsync("listening");
            await HhsAsync("create", "set", "s", "--element", "before");
            await Procedure.RunAsync(data, Procedure.Of("../server/restore.md", "Back up", block: 1), database);
            await HhsAsync("add", "s", "after");
            serving.Kill();
            await serving.EndAsync();
        }
        await Procedure.RunAsync(data, Procedure.Of("../server/restore.md", "Restore", block: 2), database);
        string shown = await HhsAsync("show", "s");
        Assert.Contains("before", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("after", shown, StringComparison.Ordinal);
        await HhsAsync("add", "s", "anew");
        Assert.Contains("anew", await HhsAsync("show", "s"), StringComparison.Ordinal);

        async Task<string> HhsAsync(params string[] arguments)
        {
            var outcome = await data.HhsAsync([.. arguments, "--config", config]);
            Assert.True(outcome.Code == 0, outcome.Errors);
            return outcome.Output;
        }
    }
}
