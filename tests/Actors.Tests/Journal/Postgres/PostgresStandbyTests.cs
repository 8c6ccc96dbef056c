using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Node;
using Hhs.Tests.Contracts;
using Npgsql;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>Servers with standbys, and what stands between a node and its server.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class PostgresStandbyTests(SharedPostgres shared)
{
    private readonly string _schema = SharedPostgres.NewSchema();

    // The server acknowledges a commit whose wait for the standby was cancelled; one whose connection was ended is found stored.
    [Theory(Timeout = Hang.Test)]
    [InlineData("pg_cancel_backend")]
    [InlineData("pg_terminate_backend")]
    public async Task A_commit_whose_wait_for_a_standby_was_interrupted_is_acknowledged_only_after_a_later_one_is_confirmed(string end)
    {
        using var journal = shared.Open(_schema);
        var epoch = journal.Acquire(ObjectId(1));
        using var stop = new CancellationTokenSource();
        int acknowledged = 0;
        var writer = Task.Run(() =>
        {
            for (int n = 0; !stop.IsCancellationRequested; n++, Interlocked.Increment(ref acknowledged)) journal.Append([new(ObjectId(1), [Entry($"{n}")], epoch)]);
        }, TestContext.Current.CancellationToken);
        try
        {
            Standbys("SET synchronous_standby_names = 'nobody'");
            string? first = null, next = null;
            await Eventually.Holds(() => (first = Waiting()) is not null, "a commit waits for a standby");
            int before = Volatile.Read(ref acknowledged);
            shared.Server.Sql($"SELECT {end}({first!.Split(' ')[0]})");
            await Eventually.Holds(() => (next = Waiting()) is not null && next != first, "another one waits");
            Assert.Equal(before, Volatile.Read(ref acknowledged));
        }
        finally
        {
            await stop.CancelAsync();
            Standbys("RESET synchronous_standby_names");
        }
        await writer;
        Assert.Equal(acknowledged, journal.Names(ObjectId(1)).Length);
    }

    private void Standbys(string change)
    {
        shared.Server.Sql($"ALTER SYSTEM {change}");
        shared.Server.Sql("SELECT pg_reload_conf()");
    }

    private string? Waiting() => shared.Server.Sql("SELECT pid || ' ' || query_start FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND application_name LIKE 'hhs-writer%'") as string;

    [Fact]
    public void The_store_uses_the_primary_when_the_connection_string_names_several_servers()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var standby = PostgresServer.Start();
        string data = (string)standby.Sql("SHOW data_directory")!;
        standby.Kill();
        File.WriteAllText(Path.Combine(data, "standby.signal"), "");
        standby.Resume();
        Assert.True((bool)standby.Sql("SELECT pg_is_in_recovery()")!);
        var settings = shared.Settings(_schema) with { ConnectionString = $"Host=127.0.0.1:{standby.Port},127.0.0.1:{shared.Server.Port};Username=postgres;Database=postgres" };
        using var journal = PostgresJournal.Open(settings);
        journal.Append(ObjectId(1), Entry("a"));
        Assert.Single(journal.Names(ObjectId(1)));
    }

    // Those that PgBouncer lets through.
    [Fact(Timeout = Hang.Test)]
    public async Task A_connection_sends_only_startup_parameters_that_PgBouncer_accepts()
    {
        using var pooler = new TcpListener(IPAddress.Loopback, 0);
        pooler.Start();
        var parameters = ReadStartAsync(pooler);
        var settings = new PostgresSettings { ConnectionString = $"Host=127.0.0.1;Port={((IPEndPoint)pooler.LocalEndpoint).Port};Username=u;Database=d;SSL Mode=Disable", GiveUpAfter = TimeSpan.Zero };
        var opening = Task.Run(() => PostgresJournal.Open(settings), TestContext.Current.CancellationToken);
        Assert.Empty((await parameters).Except(["user", "database", "client_encoding", "application_name"]));
        await Assert.ThrowsAsync<JournalException>(() => opening);
    }

    private static async Task<IReadOnlyList<string>> ReadStartAsync(TcpListener listener)
    {
        using var connection = await listener.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        var stream = connection.GetStream();
        while (true)
        {
            byte[] head = new byte[8];
            await stream.ReadExactlyAsync(head, TestContext.Current.CancellationToken);
            byte[] rest = new byte[BinaryPrimitives.ReadInt32BigEndian(head) - head.Length];
            await stream.ReadExactlyAsync(rest, TestContext.Current.CancellationToken);
            if (BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(4)) == ProtocolVersion) return [.. Encoding.UTF8.GetString(rest).Split('\0').Where((_, i) => i % 2 == 0).Where(name => name.Length > 0)];
            await stream.WriteAsync("N"u8.ToArray(), TestContext.Current.CancellationToken);   // no encryption here
        }
    }

    [Fact]
    public void The_bounded_connection_string_limits_the_pool_to_twelve_connections()
    {
        int SizeOf(string more) => new NpgsqlConnectionStringBuilder(new PostgresSettings { ConnectionString = $"Host=db{more}" }.BoundedConnectionString).MaxPoolSize;
        Assert.Equal((12, 3, 12), (SizeOf(""), SizeOf(";Maximum Pool Size=3"), SizeOf(";Maximum Pool Size=100;Minimum Pool Size=50")));
    }

    private const int ProtocolVersion = 3 << 16;
}
