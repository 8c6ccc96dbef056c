using Hhs.Protocols;
using System.Diagnostics;
using System.Globalization;
using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>The connections of one journal: one for writing, and a pool for everything else. It retries with back-off during an outage.</summary>
/// <remarks>
/// The work given to <see cref="Write{T}"/> and <see cref="Read{T}"/> must be safe to repeat, because an attempt can succeed and lose its response.
/// Errors are <see cref="JournalException"/>. Only <see cref="Write{T}"/> lets a <see cref="PostgresException"/> about the work itself through.
/// </remarks>
internal sealed class PostgresLink : IDisposable
{
    private readonly PostgresSettings _settings;
    private readonly NpgsqlDataSource _pool, _writers;
    private readonly SemaphoreSlim _turns;
    private readonly ManualResetEventSlim _closing = new();
    private TimeSpan _patience;
    private NpgsqlConnection? _writer;
    private bool _connectedBefore;

    internal PostgresLink(PostgresSettings settings)
    {
        if (settings.Nonsense() is { } why) throw new ArgumentException($"hhs.journal.postgresql.{why}", nameof(settings));
        _settings = settings;
        Store = settings.ToString();
        Outage = new(Store);
        _patience = settings.GiveUpAfter < AtOpening ? settings.GiveUpAfter : AtOpening;
        var text = new NpgsqlConnectionStringBuilder(settings.BoundedConnectionString) { SearchPath = null, TargetSessionAttributes = null };
        text.MaxAutoPrepare = Math.Max(text.MaxAutoPrepare, StatementsPrepared);
        text.AutoPrepareMinUsages = 2;
        // With several servers, Npgsql skips one that was unreachable or a standby for this many seconds.
        text.HostRecheckSeconds = Math.Min(text.HostRecheckSeconds, 1);
        _turns = new(text.MaxPoolSize);
        text.NoResetOnClose = true;   // No reset is needed, because no caller leaves state in a session.
        text.ApplicationName = "hhs-journal";
        _pool = Source(text);
        text.ApplicationName = WriterName;
        text.Pooling = false;
        _writers = Source(text);
    }

    /// <summary>The store's name in messages. It contains no password.</summary>
    internal string Store { get; }

    /// <summary>Tracks whether the server is unreachable.</summary>
    internal Outage Outage { get; }

    /// <summary>
    /// Switches to the full retry timeout. The timeout is shorter during opening, because a server that never responded may be a wrong address.
    /// </summary>
    internal void Opened() => _patience = _settings.GiveUpAfter;

    /// <summary>
    /// The application name of the writing connection, unique to this journal. A node that takes over an object uses it to end that connection.
    /// </summary>
    internal string WriterName { get; } =
        $"hhs-writer {Environment.ProcessId} {Convert.ToHexString(System.Security.Cryptography.RandomNumberGenerator.GetBytes(8))}";

    /// <summary>Runs the work on the writing connection, with retries. The caller ensures that only one call runs at a time.</summary>
    internal T Write<T>(Func<NpgsqlConnection, T> work) => Patiently(() =>
    {
        try
        {
            return Replicated(Writer(), work);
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
            return Patiently(() =>
            {
                using var rented = Take();
                return Replicated(rented.Connection, work);
            });
        }
        catch (PostgresException e)
        {
            throw PostgresFaults.From(e, Store);
        }
    }

    /// <summary>Writes an empty message to the write-ahead log, so that its commit waits until the synchronous standbys have all earlier commits.</summary>
    internal static int Vouch(NpgsqlConnection connection) => connection.Execute("SELECT pg_logical_emit_message(true, 'hhs', '')");

    // Runs the work, and ensures that its commit is replicated.
    // If a commit's wait for the standbys is cancelled, it succeeds with only a warning, although it is on this server alone.
    private T Replicated<T>(NpgsqlConnection connection, Func<NpgsqlConnection, T> work)
    {
        bool isHereAlone = false;
        void OnNotice(object sender, NpgsqlNoticeEventArgs told) => isHereAlone |= told.Notice.Routine == "SyncRepWaitForLSN";
        connection.Notice += OnNotice;
        try
        {
            var done = work(connection);
            Outage.End();
            if (!isHereAlone) return done;
            isHereAlone = false;
            Vouch(connection);
            // A timeout counts as transient, so the work is retried.
            return isHereAlone ? throw new TimeoutException("no standby has confirmed the commit") : done;
        }
        finally
        {
            connection.Notice -= OnNotice;
        }
    }

    /// <summary>Rents a pooled connection for reading row by row. The caller disposes it.</summary>
    internal Rented Rent() => Patiently(Take);

    // A semaphore keeps callers from finding Npgsql's pool empty.
    // Npgsql would make them wait for a task that needs a thread pool thread, and all of those threads may be waiting too.
    private Rented Take()
    {
        if (!_turns.Wait(_patience)) throw new NpgsqlException("no connection became free", new TimeoutException());
        try
        {
            return new(_pool.OpenConnection(), _turns);
        }
        catch
        {
            _turns.Release();
            throw;
        }
    }

    /// <summary>A pooled connection. Dispose it to return it to the pool.</summary>
    internal readonly struct Rented(NpgsqlConnection connection, SemaphoreSlim turns) : IDisposable
    {
        internal NpgsqlConnection Connection => connection;

        public void Dispose()
        {
            connection.Dispose();
            turns.Release();
        }
    }

    private T Patiently<T>(Func<T> work)
    {
        long started = Stopwatch.GetTimestamp();
        for (var pause = FirstPause; ; pause = Backoff.Next(pause, LongestPause))
        {
            ObjectDisposedException.ThrowIf(_closing.IsSet, this);
            try
            {
                return work();
            }
            catch (Exception e) when (PostgresFaults.MayPass(e))
            {
                bool isLate = Stopwatch.GetElapsedTime(started) + pause > _patience;
                // The first failure is not reported as an outage, because it may come from a stale connection after a server restart.
                if ((isLate || pause > FirstPause) && !PostgresFaults.IsTaken(e)) Outage.Begin(e);
                if (isLate || Outage is { IsEnding: true, Why: not null }) throw PostgresFaults.From(e, Store);
            }
            catch (Exception e) when (e is NpgsqlException and not PostgresException)
            {
                throw PostgresFaults.From(e, Store);
            }
            _closing.Wait(pause);
        }
    }

    private NpgsqlConnection Writer()
    {
        if (_writer is { FullState: System.Data.ConnectionState.Open } open) return open;
        DropWriter();
        var connection = _writers.OpenConnection();
        try
        {
            // End this journal's previous connection now, so that its unfinished transaction does not last until the server notices the disconnect.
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
    private NpgsqlDataSource Source(NpgsqlConnectionStringBuilder text)
    {
        var source = new NpgsqlDataSourceBuilder(text.ConnectionString).ConfigureTypeLoading(types => types.EnableTypeLoading(false))
            .UsePhysicalConnectionInitializer(Begin, connection => { Begin(connection); return Task.CompletedTask; }).Build();
        return source is NpgsqlMultiHostDataSource several ? several.WithTargetSession(TargetSessionAttributes.Primary) : source;
    }

    // Configures a new connection by a command, because PgBouncer refuses most startup parameters.
    // Asynchronous commit is turned off, because it acknowledges writes that a crash can lose. Other values of synchronous_commit stay.
    // Scans, hash joins and merge joins are disabled: all queries are by key, but without statistics the planner would scan the growing tables.
    // Warnings are enabled, because they report commits that no standby has confirmed.
    private void Begin(NpgsqlConnection connection) => connection.Execute(
        """
        SELECT set_config('search_path', $1, false), set_config('lock_timeout', $2, false), set_config('client_min_messages', 'warning', false),
            set_config('enable_seqscan', 'off', false), set_config('enable_hashjoin', 'off', false), set_config('enable_mergejoin', 'off', false),
            set_config('synchronous_commit',
                CASE current_setting('synchronous_commit') WHEN 'off' THEN 'on' ELSE current_setting('synchronous_commit') END, false)
        """, _settings.Schema, ((long)_settings.LockPatience.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));

    /// <summary>Makes all calls that are waiting for the server fail.</summary>
    internal void Close() => _closing.Set();

    public void Dispose()
    {
        Close();
        Outage.Leave();
        DropWriter();
        _writers.Dispose();
        _pool.Dispose();
    }

    private const int StatementsPrepared = 64;
    // The command line waits one minute for a node to start, and must get the reason for a failure before then.
    private static readonly TimeSpan AtOpening = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    // With this limit, a recovered server is detected within a second.
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);
}
