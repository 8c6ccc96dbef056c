using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Opens the objects that the live tables show, and requests a sync of the tables whenever one of these objects changes.</summary>
/// <remarks>The members that open an object need the lock from <see cref="TableCatalog.LockAsync"/>.</remarks>
/// <param name="node">The local node.</param>
/// <param name="database">The database that contains the tables.</param>
/// <param name="signals">Receives the requests to sync the tables.</param>
internal sealed class TableSources(HhsNode node, TablesDatabase database, TableSignals signals)
{
    private readonly Dictionary<ContentHash, Task> _watchers = [];
    private readonly HashSet<ContentHash> _checkedForPrivacy = [];
    private bool _isWatching;

    /// <summary>Subscribes to the changes of each object that is opened from now on.</summary>
    public void StartWatching() => _isWatching = true;

    /// <summary>Starts no more subscriptions, and waits until the running ones end. Call <see cref="TableSignals.StopAsync"/> first.</summary>
    public Task StopWatchingAsync()
    {
        _isWatching = false;
        return Task.WhenAll([.. _watchers.Values]);
    }

    /// <summary>Returns whether the local store has a full or partial copy of the object.</summary>
    public bool IsStored(ContentHash id) => node.Journal.Contains(id, id) || StoredPart.All(node.Journal).Contains(id);

    /// <summary>Opens the object that a set of tables shows, and returns the helper that syncs these tables with it once.</summary>
    /// <exception cref="HhsException">The object is not stored locally.</exception>
    public async Task<TableGroupUpdate> OpenGroupAsync(TableDefinition[] group, CancellationToken cancel)
    {
        var source = await OpenAsync(group[0].Object, cancel).ConfigureAwait(false);
        return group[0].Member is null ? new ObjectTableUpdate(database, group[0], source) : new SpaceTableUpdate(database, group, source, node.KeyId);
    }

    /// <summary>Returns whether the tables show their object's latest version, have all their triggers, and have no errors or pending work.</summary>
    public async Task<bool> AreCurrentAsync(TableDefinition[] group, CancellationToken cancel)
    {
        bool IsClean(TableDefinition table) =>
            table is { Error: null, PendingWork: PendingWork.Nothing } && !EditStore.Any(database.Connection, table.Name) && database.HasAllTriggers(table);

        if (!group.All(IsClean)) return false;
        try
        {
            var source = await OpenAsync(group[0].Object, cancel).ConfigureAwait(false);
            var status = await source.StatusAsync(cancel).ConfigureAwait(false);
            return group.All(table => status.Frontier.Equals(table.Version));
        }
        catch (HhsException)   // The error is not lost: the next sync of the tables meets it again and records it.
        {
            return false;
        }
    }

    private async Task<ObjectHandle> OpenAsync(ContentHash id, CancellationToken cancel)
    {
        // Fail at once if the object is not stored locally. Opening it would wait for peers, while the database stays locked for other writers.
        if (!IsStored(id)) throw EditPlanner.Refusal(ObjectMissing);
        var source = await node.OpenAsync(id, cancel).ConfigureAwait(false);
        if (!_checkedForPrivacy.Contains(id) && (await source.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate) database.RestrictToOwner();
        _checkedForPrivacy.Add(id);
        if (_isWatching && _watchers.GetValueOrDefault(id) is not { IsCompleted: false }) _watchers[id] = WatchAsync(source);
        return source;
    }

    private async Task WatchAsync(ObjectHandle source)
    {
        while (!signals.Stopping.IsCancellationRequested)
        {
            try
            {
                // Subscribe from the empty version. The first notification then reports the whole history, so no earlier change is missed.
                var changes = source.ChangesAsync<object>(new ObjectMessages.Something(), Position.Empty, signals.Stopping);
                await foreach (object _ in changes.ConfigureAwait(false)) signals.RequestRound();
                return;   // The node is shutting down.
            }
            catch (OperationCanceledException)
            {
            }
            catch (HhsException) when (!IsStored(source.Id))
            {
                signals.RequestRound();
                return;
            }
            catch (HhsException)   // The object's actor has stopped, or has moved to another cluster node. Subscribe again after a delay.
            {
                await signals.DelayAsync(signals.MinBackoff).ConfigureAwait(false);
                signals.RequestRound();
            }
        }
    }

    private const string ObjectMissing =
        "its object is not here: 'hhs join INVITATION' brings it back, and 'hhs tables drop TABLE --from FILE' takes the table away";
}
