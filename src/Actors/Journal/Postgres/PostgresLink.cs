using Hhs.Protocols;
using System.Diagnostics;
using System.Globalization;
using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>The connections of one journal: one for writing, a pool for the rest. Tries again, with growing pauses, while the server is away.</summary>
/// <remarks>
/// What is given to <see cref="Write{T}"/> and <see cref="Read{T}"/> may run more than once, and an earlier run may have taken effect
/// although its answer was lost: it has to bear that.
/// Errors: <see cref="JournalException"/>, except for what the server says of the work itself (<see cref="PostgresException"/> in <see cref="Write{T}"/>).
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
        text.HostRecheckSeconds = Math.Min(text.HostRecheckSeconds, 1);   // of several servers, one that was away or a standby is passed over for so long
        _turns = new(text.MaxPoolSize);
        text.NoResetOnClose = true;   // no session is left in a state that another should not find
        text.ApplicationName = "hhs-journal";
        _pool = Source(text);
        text.ApplicationName = WriterName;
        text.Pooling = false;
        _writers = Source(text);
    }

    /// <summary>The store's name for people.</summary>
    internal string Store { get; }

    /// <summary>Whether the server is away.</summary>
    internal Outage Outage { get; }

    /// <summary>Waits from now on as long as the settings say: a server that has answered will be back, one that never has can be a wrong address.</summary>
    internal void Opened() => _patience = _settings.GiveUpAfter;

    /// <summary>What the server calls the writing connection, so that who takes over can end it. Differs with each journal that is opened.</summary>
    internal string WriterName { get; } =
        $"hhs-writer {Environment.ProcessId} {Convert.ToHexString(System.Security.Cryptography.RandomNumberGenerator.GetBytes(8))}";

    /// <summary>Works on the writing connection. The caller sees to it that one does at a time.</summary>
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

    /// <summary>Works on a connection of the pool.</summary>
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

    /// <summary>Commits what changes nothing. When that is with the standbys, so is all that was committed before, by whomever.</summary>
    internal static int Vouch(NpgsqlConnection connection) => connection.Execute("SELECT pg_logical_emit_message(true, 'hhs', '')");

    // A commit whose wait for the standbys was cancelled returns all the same, with a warning: it is on this server alone.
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
            return isHereAlone ? throw new TimeoutException("no standby has confirmed the commit") : done;   // tried again
        }
        finally
        {
            connection.Notice -= OnNotice;
        }
    }

    /// <summary>A connection of the pool for reading row by row; the caller disposes it.</summary>
    internal Rented Rent() => Patiently(Take);

    // Npgsql lets who finds its pool empty wait for a task, which ends on a thread of the very pool whose threads all wait: so nobody finds it empty.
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

    /// <summary>A connection of the pool, until it is disposed of.</summary>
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
                // The first failure can be that of a connection from before the server was started again.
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
            // What our last connection left unfinished ends now, not when its server notices that nobody is there.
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

    // Our types are all built in: without being told so, each source would begin by asking for all that the database has.
    private NpgsqlDataSource Source(NpgsqlConnectionStringBuilder text)
    {
        var source = new NpgsqlDataSourceBuilder(text.ConnectionString).ConfigureTypeLoading(types => types.EnableTypeLoading(false))
            .UsePhysicalConnectionInitializer(Begin, connection => { Begin(connection); return Task.CompletedTask; }).Build();
        return source is NpgsqlMultiHostDataSource several ? several.WithTargetSession(TargetSessionAttributes.Primary) : source;
    }

    // By a command, since PgBouncer refuses most parameters of a connection's start. Asynchronous commit would acknowledge what a crash can lose;
    // stronger values than "on" stay as they were set. Every query of ours is by key: without statistics, as in a new store, the planner would scan
    // whole tables that are growing under it. Warnings tell of commits that are on one server alone.
    private void Begin(NpgsqlConnection connection) => connection.Execute(
        """
        SELECT set_config('search_path', $1, false), set_config('lock_timeout', $2, false), set_config('client_min_messages', 'warning', false),
            set_config('enable_seqscan', 'off', false), set_config('enable_hashjoin', 'off', false), set_config('enable_mergejoin', 'off', false),
            set_config('synchronous_commit',
                CASE current_setting('synchronous_commit') WHEN 'off' THEN 'on' ELSE current_setting('synchronous_commit') END, false)
        """, _settings.Schema, ((long)_settings.LockPatience.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));

    /// <summary>Lets whoever waits for the server give up.</summary>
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
    private static readonly TimeSpan AtOpening = TimeSpan.FromSeconds(50);   // hhs waits a minute for a node to start, and is to hear the reason
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);   // a server that is back is found within a second
}
