using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Node;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Cluster.Tests.Sealing;

/// <summary>Makes one kind of statement wait in the database until the trap is disposed. So a test can stop a node at a chosen step.</summary>
internal sealed class StoreTrap : IDisposable
{
    private static int _lastKey;
    private readonly int _key = Interlocked.Increment(ref _lastKey);
    private readonly PostgresServer _server;
    private readonly NpgsqlConnection _holder;

    // The trigger stays, because dropping it would wait for a paused node's transaction. Without the lock, it does nothing.
    private StoreTrap(PostgresServer server, string change, string condition)
    {
        (_server, _holder) = (server, new(server.ConnectionString + ";Pooling=false"));
        server.Sql($"""
            CREATE FUNCTION wait_{_key}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared({_key}); RETURN NULL; END';
            CREATE TRIGGER trap_{_key} AFTER {change} FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION wait_{_key}()
            """);
        _holder.Open();
        using var command = new NpgsqlCommand($"SELECT pg_advisory_lock({_key})", _holder);
        command.ExecuteNonQuery();
    }

    /// <summary>Catches the commit of the roster's next seal. The database may complete it after the node's end, so that nobody learns of it.</summary>
    public static StoreTrap AtRosterSeal(PostgresServer server, GroupLogs.Listed roster) =>
        new(server, "UPDATE OF next ON hhs.object", $"NEW.hash = decode('{roster.Id}', 'base64')");

    /// <summary>Catches the listing of a group's next log whose name has a prefix.</summary>
    public static StoreTrap AtNewLog(PostgresServer server, ContentHash group, string prefix, string schema = "hhs") =>
        new(server, $"INSERT ON {schema}.setting", $"NEW.name LIKE '{StoreKeys.GroupLog}{group}/%/{prefix}%'");

    /// <summary>Catches the deletion of a log.</summary>
    public static StoreTrap AtDrop(PostgresServer server, GroupLogs.Listed log) =>
        new(server, "DELETE ON hhs.object", $"OLD.hash = decode('{log.Id}', 'base64')");

    public Task CaughtAsync() => Eventually.Holds(
        () => _server.Sql($"SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND objid = {_key} AND NOT granted") is not null, "a node is in the trap");

    public void Dispose() => _holder.Dispose();
}
