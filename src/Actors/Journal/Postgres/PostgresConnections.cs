using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Protocols;
using Npgsql;

namespace Hhs.Actors;

/// <summary>The connections of one journal: one for writing, and a pool for everything else. It retries with back-off during an outage.</summary>
/// <remarks>
/// The work given to <see cref="Write{T}"/> and <see cref="Read{T}"/> must be safe to repeat, because an attempt can succeed and lose its response.
/// Errors are thrown as <see cref="JournalException"/>, with one exception: <see cref="Write{T}"/> rethrows a
/// <see cref="PostgresException"/> that is not transient, such as a unique violation.
/// </remarks>
internal sealed class PostgresConnections : IDisposable
{
    private readonly PostgresSettings _settings;
    private readonly NpgsqlDataSource _pool, _writers;
    private readonly SemaphoreSlim _poolSlots;
    private readonly ManualResetEventSlim _closing = new();
    private TimeSpan _retryTimeout;
    private NpgsqlConnection? _writer;
    private bool _connectedBefore;
    // The failure that ended a call while the node was stopping. Thousands of calls can be queued, and must not each wait for a timeout.
    private volatile Exception? _finalFailure;

    internal PostgresConnections(PostgresSettings settings)
    {
        if (settings.Validate() is { } why) throw new ArgumentException($"hhs.journal.postgresql.{why}", nameof(settings));
        _settings = settings;
        StoreName = settings.ToString();
        Outage = new(StoreName);
        _retryTimeout = settings.GiveUpAfter < OpeningTimeout ? settings.GiveUpAfter : OpeningTimeout;
        var builder = new NpgsqlConnectionStringBuilder(settings.BoundedConnectionString) { SearchPath = null, TargetSessionAttributes = null };
        builder.MaxAutoPrepare = Math.Max(builder.MaxAutoPrepare, StatementsPrepared);
        builder.AutoPrepareMinUsages = 2;
        // If several servers are listed, Npgsql skips a server for this long after finding it unreachable or a standby.
        // Keep that short, so that a failover is noticed quickly.
        builder.HostRecheckSeconds = Math.Min(builder.HostRecheckSeconds, 1);
        _poolSlots = new(builder.MaxPoolSize);
        builder.NoResetOnClose = true;   // No reset is needed, because no caller leaves state in a session.
        builder.ApplicationName = "hhs-journal";
        _pool = CreateDataSource(builder);
        builder.ApplicationName = WriterName;
        builder.Pooling = false;
        _writers = CreateDataSource(builder);
    }

    /// <summary>The store's name in messages. It contains no password.</summary>
    internal string StoreName { get; }

    /// <summary>Tracks whether the server is unreachable.</summary>
    internal Outage Outage { get; }

    /// <summary>
    /// Call this once the store has opened, to switch to the full retry timeout.
    /// Opening uses a shorter timeout, because the address of a server that has never responded may simply be wrong.
    /// </summary>
    internal void MarkOpened() => _retryTimeout = _settings.GiveUpAfter;

    /// <summary>
    /// The PostgreSQL <c>application_name</c> of the writing connection, unique to this journal.
    /// If the connection is stuck while it locks an object, another node finds it by this name and terminates it.
    /// </summary>
    internal string WriterName { get; } =
        $"hhs-writer {Environment.ProcessId} {Convert.ToHexString(System.Security.Cryptography.RandomNumberGenerator.GetBytes(8))}";

    /// <summary>Runs the work on the writing connection, with retries. The caller ensures that only one call runs at a time.</summary>
    internal T Write<T>(Func<NpgsqlConnection, T> work) => WithRetries(() =>
    {
        try
        {
            return RunReplicated(GetWriter(), work);
        }
        catch (PostgresException) when (_writer is { FullState: System.Data.ConnectionState.Open })
        {
            RollBack();
            throw;
        }
        catch (Exception)
        {
            DropWriter();
            throw;
        }
    });

    /// <summary>Runs the work on a pooled connection, with retries.</summary>
    internal T Read<T>(Func<NpgsqlConnection, T> work)
    {
        try
        {
            return WithRetries(() =>
            {
                using var rented = Take();
                return RunReplicated(rented.Connection, work);
            });
        }
        catch (PostgresException e)
        {
            throw PostgresFaults.From(e, StoreName);
        }
    }

    /// <summary>
    /// Waits until the synchronous standbys have all earlier commits.
    /// PostgreSQL waits only when a transaction has written something, so this writes an empty message to the write-ahead log.
    /// </summary>
    internal static int WaitForStandbys(NpgsqlConnection connection) => connection.Execute("SELECT pg_logical_emit_message(true, 'hhs', '')");

    // Runs the work, and ensures that its commit has reached the synchronous standbys.
    // If PostgreSQL's wait for them is cancelled, it reports the commit as successful and only sends a warning.
    // This method detects that warning and waits again.
    private T RunReplicated<T>(NpgsqlConnection connection, Func<NpgsqlConnection, T> work)
    {
        bool isUnreplicated = false;
        void OnNotice(object sender, NpgsqlNoticeEventArgs notice) => isUnreplicated |= notice.Notice.Routine == "SyncRepWaitForLSN";
        connection.Notice += OnNotice;
        try
        {
            var result = work(connection);
            Outage.End();
            if (!isUnreplicated) return result;
            isUnreplicated = false;
            WaitForStandbys(connection);
            // If there is still no confirmation, throw a TimeoutException. WithRetries treats that as transient and runs the work again.
            return isUnreplicated ? throw new TimeoutException("no standby has confirmed the commit") : result;
        }
        // Npgsql throws this if a keep-alive has found the connection broken between two commands. WithRetries repeats the work after an IOException.
        catch (InvalidOperationException e) when (connection.State == System.Data.ConnectionState.Closed)
        {
            throw new IOException("the connection to the server broke", e);
        }
        finally
        {
            connection.Notice -= OnNotice;
        }
    }

    /// <summary>Rents a pooled connection for reading row by row. The caller disposes it.</summary>
    internal RentedConnection Rent() => WithRetries(Take);

    // Takes a pooled connection, and waits on a semaphore if none is free.
    // Waiting inside Npgsql could deadlock: it needs a thread pool thread to wake the waiter, and all of those threads may be waiting for
    // connections too.
    private RentedConnection Take()
    {
        if (!_poolSlots.Wait(_retryTimeout)) throw new NpgsqlException("no connection became free", new TimeoutException());
        try
        {
            return new(_pool.OpenConnection(), _poolSlots);
        }
        catch
        {
            _poolSlots.Release();
            throw;
        }
    }

    /// <summary>A pooled connection. Dispose it to return it to the pool.</summary>
    internal readonly struct RentedConnection(NpgsqlConnection connection, SemaphoreSlim poolSlots) : IDisposable
    {
        internal NpgsqlConnection Connection => connection;

        public void Dispose()
        {
            connection.Dispose();
            poolSlots.Release();
        }
    }

    private T WithRetries<T>(Func<T> work)
    {
        long started = Stopwatch.GetTimestamp();
        for (var pause = RetryDelayMin; ; pause = Backoff.Next(pause, RetryDelayMax))
        {
            ObjectDisposedException.ThrowIf(_closing.IsSet, this);
            if (_finalFailure is { } final) throw PostgresFaults.From(final, StoreName);
            try
            {
                return work();
            }
            catch (Exception e) when (PostgresFaults.IsTransient(e))
            {
                bool isTimedOut = Stopwatch.GetElapsedTime(started) + pause > _retryTimeout;
                // The first failure is not reported as an outage, because it may come from a stale connection after a server restart.
                if ((isTimedOut || pause > RetryDelayMin) && !PostgresFaults.IsBusy(e)) Outage.Begin(e);
                if (Outage is { IsStopping: true, Reason: not null }) _finalFailure = e;
                if (isTimedOut || _finalFailure is not null) throw PostgresFaults.From(e, StoreName);
            }
            catch (Exception e) when (e is NpgsqlException and not PostgresException)
            {
                throw PostgresFaults.From(e, StoreName);
            }
            _closing.Wait(pause);
        }
    }

    private NpgsqlConnection GetWriter()
    {
        if (_writer is { FullState: System.Data.ConnectionState.Open } open) return open;
        DropWriter();
        var connection = _writers.OpenConnection();
        try
        {
            // After a reconnect, terminate the previous writing connection on the server.
            // Its unfinished transaction would otherwise hold its locks until the server notices the disconnect.
            if (_connectedBefore)
            {
                const string Sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1 AND pid <> pg_backend_pid()";
                connection.Execute(Sql, WriterName);
            }
        }
        catch
        {
            connection.Dispose();
            throw;
        }
        _connectedBefore = true;
        return _writer = connection;
    }

    private void RollBack()
    {
        try
        {
            _writer!.Execute("ROLLBACK");
        }
        catch (Exception e) when (e is NpgsqlException or IOException or InvalidOperationException)
        {
            DropWriter();
        }
    }

    private void DropWriter()
    {
        _writer?.Dispose();
        _writer = null;
    }

    // Type loading is disabled because only built-in types are used. Otherwise each data source would first query all types of the database.
    private NpgsqlDataSource CreateDataSource(NpgsqlConnectionStringBuilder builder)
    {
        var source = new NpgsqlDataSourceBuilder(builder.ConnectionString).ConfigureTypeLoading(types => types.EnableTypeLoading(false))
            .UsePhysicalConnectionInitializer(Initialize, connection => { Initialize(connection); return Task.CompletedTask; }).Build();
        return source is NpgsqlMultiHostDataSource several ? several.WithTargetSession(TargetSessionAttributes.Primary) : source;
    }

    // Configures a new connection. It uses a SQL command, because PgBouncer refuses most startup parameters.
    // If synchronous_commit is off, it is turned on, because a crash could otherwise lose acknowledged writes.
    // Sequential scans, hash joins and merge joins are disabled.
    // All queries are by key, but without statistics the planner would scan whole tables.
    // Warnings are enabled, because they report commits that no standby has confirmed.
    private void Initialize(NpgsqlConnection connection) => connection.Execute(
        """
        SELECT set_config('search_path', $1, false), set_config('lock_timeout', $2, false), set_config('client_min_messages', 'warning', false),
            set_config('enable_seqscan', 'off', false), set_config('enable_hashjoin', 'off', false), set_config('enable_mergejoin', 'off', false),
            set_config('synchronous_commit',
                CASE current_setting('synchronous_commit') WHEN 'off' THEN 'on' ELSE current_setting('synchronous_commit') END, false)
        """, _settings.Schema, ((long)_settings.LockPatience.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));

    /// <summary>Makes calls that are waiting to retry, and all later calls, fail. A running statement is not cancelled.</summary>
    internal void CancelWaits() => _closing.Set();

    public void Dispose()
    {
        CancelWaits();
        Outage.Clear();
        DropWriter();
        _writers.Dispose();
        _pool.Dispose();
    }

    private const int StatementsPrepared = 64;
    // How long opening retries an unreachable server.
    // It is below the minute that the command-line tool waits for a node to start, so that the tool can show the real error.
    private static readonly TimeSpan OpeningTimeout = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(50);
    // With this limit, a recovered server is detected within a second.
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMilliseconds(500);
}
