using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Node;
using Hhs.Replicas;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>Connections that break at the worst moment: an acknowledged commit is there once, an unanswered one is found out about.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresConnectionTests(SharedPostgres shared) : IDisposable
{
    private readonly string _schema = SharedPostgres.NewSchema();
    private readonly CuttingProxy _proxy = new(shared.Server.Port);

    public void Dispose() => _proxy.Dispose();

    private PostgresSettings Through => shared.Settings(_schema) with { ConnectionString = PostgresServer.ConnectionStringAt(_proxy.Port) };

    [Fact, Trait("Category", "Long")]
    public void A_commit_whose_answer_or_request_was_lost_is_stored_once()
    {
        using var journal = PostgresJournal.Open(Through);
        var chain = Chain(40);
        var epoch = journal.Acquire(ObjectId(1));
        int cuts = 0;
        for (int i = 0; i < chain.Count; i++)
        {
            var cut = (i % 4) switch { 1 => CuttingProxy.Cut.Answer, 3 => CuttingProxy.Cut.Request, _ => CuttingProxy.Cut.None };
            if (cut != CuttingProxy.Cut.None) cuts++;
            _proxy.CutNext(cut);
            journal.Append([new(ObjectId(1), [chain[i]], epoch), new(ObjectId(2), [chain[i]])]);
            Assert.Equal(cuts, _proxy.Cuts);
        }
        using var direct = shared.Open(_schema);
        Assert.Equal(chain.Select(e => e.Entry), direct.Names(ObjectId(1)));
        Assert.Equal(chain.Select(e => e.Entry), direct.Names(ObjectId(2)));
        Assert.All(direct.Objects, o => Assert.Equal(40, o.EntryCount));
        Assert.Empty(direct.VerifyAll().NewlyQuarantined);
        Assert.Equal(direct.BytesOf(ObjectId(1)), journal.BytesOf(ObjectId(1)));
    }

    [Fact]
    public async Task A_node_uses_at_most_twelve_connections_for_many_parallel_reads()
    {
        using var journal = shared.Open(_schema);
        var epoch = journal.Acquire(ObjectId(1));
        var chain = Chain(3);
        journal.Append([new(ObjectId(1), chain, epoch)]);
        using var together = new Barrier(ReadersAtOnce);
        // Threads of their own: those of the pool would not come all at once.
        Task[] readers = [.. Enumerable.Range(0, ReadersAtOnce).Select(_ => Task.Factory.StartNew(() =>
        {
            together.SignalAndWait();
            for (int i = 0; i < 5; i++) Assert.Equal(3, journal.ReadIndex(ObjectId(1)).Count());
        }, TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        await Task.WhenAll(readers);

        // They stay in the pool; those of earlier tests are on their way out.
        await Eventually.Holds(() => shared.Server.Sql("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'hhs-journal'") is long and > 0 and <= 12, "no more than twelve connections");
    }

    [Fact]
    public void A_commit_whose_answer_was_lost_counts_although_another_node_has_taken_over_since()
    {
        using var journal = PostgresJournal.Open(Through);
        using var other = shared.Open(_schema);
        var epoch = journal.Acquire(ObjectId(1));
        var chain = Chain(3);
        journal.Append([new(ObjectId(1), [chain[0]], epoch)]);
        _proxy.Cutting += () => other.Acquire(ObjectId(1));   // after the commit, before it is sent again
        _proxy.CutNext(CuttingProxy.Cut.Answer);
        journal.Append([new(ObjectId(1), [chain[1]], epoch)]);
        Assert.Equal(JournalFault.Fenced, Assert.Throws<JournalException>(() => journal.Append([new(ObjectId(1), [chain[2]], epoch)])).Fault);
        Assert.Equal(chain[..2].Select(e => e.Entry), other.Names(ObjectId(1)));
    }

    [Fact]
    public void A_commit_that_was_lost_on_the_way_is_refused_if_another_node_has_taken_over_since()
    {
        using var journal = PostgresJournal.Open(Through);
        using var other = shared.Open(_schema);
        var epoch = journal.Acquire(ObjectId(1));
        journal.Append([new(ObjectId(1), [Entry("a")], epoch)]);
        _proxy.Cutting += () => other.Append([new(ObjectId(1), [Entry("other", Entry("a").Entry)])]);
        _proxy.CutNext(CuttingProxy.Cut.Request);
        Assert.Equal(JournalFault.Fenced, Assert.Throws<JournalException>(() => journal.Append([new(ObjectId(1), [Entry("fork", Entry("a").Entry)], epoch)])).Fault);
        Assert.Equal(2, other.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void Reads_go_on_after_all_connections_were_cut()
    {
        using var journal = PostgresJournal.Open(Through);
        journal.Append(ObjectId(1), Entry("a"));
        for (int i = 0; i < 3; i++)
        {
            Assert.Single(journal.Names(ObjectId(1)));
            _proxy.CutAll();
            Assert.True(journal.TryReadPayload(ObjectId(1), Entry("a").Entry, out _));
            _proxy.CutAll();
            Assert.Single(journal.Objects);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_PostgreSQL_write_is_retried_if_a_keep_alive_finds_its_connection_broken_between_two_commands()
    {
        using var connections = new PostgresConnections(Through with { ConnectionString = Through.ConnectionString + ";Keepalive=1" });
        int attempts = 0;
        object? result = await Task.Run(() => connections.Write(connection =>
        {
            if (++attempts > 1) return connection.Scalar("SELECT 7");
            _proxy.CutAll();
            Eventually.Holds(() => connection.State == System.Data.ConnectionState.Closed, "the keep-alive has failed").GetAwaiter().GetResult();
            return connection.Scalar("SELECT 1");
        }));
        Assert.Equal(7, result);
        Assert.Throws<InvalidOperationException>(() => connections.Write<int>(_ => throw new InvalidOperationException("a bug is not repeated")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_outage_is_reported_while_a_write_is_still_waiting()
    {
        using var told = new BlockingCollection<string>();
        using var journal = PostgresJournal.Open(Through, told.Add);
        journal.Append(ObjectId(1), Entry("a"));
        _proxy.Dispose();
        var writing = Task.Run(() => journal.Append(ObjectId(1), Entry("b")), TestContext.Current.CancellationToken);

        Assert.Contains("does not answer", told.Take(TestContext.Current.CancellationToken), StringComparison.Ordinal);

        Assert.False(writing.IsCompleted);
        Assert.Contains("does not answer", ((IDatabaseJournal)journal).OutageReason, StringComparison.Ordinal);
        journal.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => writing);
        Assert.Empty(told);   // not that it answers again
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("server login has been failing, try again later (server_login_retry)", true)]
    [InlineData("server login has been failing, cached error: connect failed (server_login_retry)", false)]
    [InlineData("server conn crashed?", true)]
    [InlineData("query_wait_timeout", true)]
    [InlineData("no more connections allowed (max_client_conn)", false)]
    public async Task Reads_and_writes_wait_during_a_server_outage_behind_PgBouncer(string words, bool isAfterLogin)
    {
        var told = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var journal = PostgresJournal.Open(Through, what => told.TrySetResult(what));
        journal.Append(ObjectId(1), Entry("a"));
        _proxy.GoAway(new(words, isAfterLogin));
        var writing = Task.Run(() => journal.Append(ObjectId(1), Entry("b")), TestContext.Current.CancellationToken);
        var reading = Task.Run(() => journal.TryReadPayload(ObjectId(1), Entry("a").Entry, out _), TestContext.Current.CancellationToken);

        await await Task.WhenAny(writing, reading, told.Task);
        Assert.Contains(words, await told.Task, StringComparison.Ordinal);
        _proxy.ComeBack();

        await writing;
        Assert.True(await reading);
        Assert.Equal(2, journal.Names(ObjectId(1)).Length);
    }

    [Theory]
    [InlineData("password authentication failed")]
    [InlineData("SASL authentication failed")]
    [InlineData("no such database: shop")]
    [InlineData("unsupported startup parameter: options")]
    public void A_login_that_PgBouncer_refuses_is_not_a_transient_error(string words)
    {
        _proxy.GoAway(new(words));
        var refused = Assert.Throws<JournalException>(() => PostgresJournal.Open(Through));
        Assert.False(refused.IsTransient);
        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_for_an_unreachable_server_does_not_contain_the_password()
    {
        var away = Through with { ConnectionString = "Host=127.0.0.1;Port=1;Username=postgres;Password=s3cret;Timeout=1", GiveUpAfter = TimeSpan.FromMilliseconds(100) };
        var thrown = Assert.Throws<JournalException>(() => PostgresJournal.Open(away));
        Assert.Equal(JournalFault.InputOutput, thrown.Fault);
        Assert.True(thrown.IsTransient);   // no node has to be restarted for it
        Assert.Contains("127.0.0.1:1", thrown.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", thrown + away.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Such as a host that is stopped while it starts.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task Opening_the_store_can_be_cancelled_while_the_server_is_unreachable()
    {
        using var cancel = new CancellationTokenSource();
        var away = Through with { ConnectionString = "Host=127.0.0.1;Port=1;Username=postgres;Timeout=1" };
        await Assert.ThrowsAsync<OperationCanceledException>(() => Task.Run(() => PostgresJournal.Open(away, _ => cancel.Cancel(), cancel.Token)));
    }

    private const int ReadersAtOnce = 50;
}
