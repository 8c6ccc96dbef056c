using System.Runtime.CompilerServices;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Implements <see cref="IReplicatedMaps{T}.FeedAsync"/> for a family of maps, lists or logs. Source: docs/server/feed.md.</summary>
/// <remarks>
/// <para>
/// The input is the app's cursors. <see cref="FeedQueue"/> chooses a collection that is behind, <see cref="FeedReader"/> reads the next page
/// where the object lives, and this class turns the page into a batch of the app's type.
/// </para>
/// <para>
/// The logs are the feed, so the server stores nothing for it, and any number of feeds can run at once.
/// A feed works only while the app asks for the next batch, so a slow app causes no backlog in memory.
/// </para>
/// <para>Invariant: a collection's batch begins at the cursor where its previous batch ended. A failed read is logged and repeated, never skipped.</para>
/// <para>The feed waits while the server recovers from a restore.</para>
/// </remarks>
/// <param name="family">The prefix of the collections' names.</param>
/// <param name="host">Supplies the node.</param>
/// <param name="deserialize">Converts a key and JSON to an item. It throws <see cref="HhsException"/> if the JSON does not fit.</param>
internal sealed class FamilyFeed<T>(string family, HostedNode host, Func<string, byte[], T> deserialize) where T : notnull
{
    public async IAsyncEnumerable<FeedBatch<T>> ReadAsync(IReadOnlyDictionary<string, string> cursors, [EnumeratorCancellation] CancellationToken cancel)
    {
        var queue = new FeedQueue(family, cursors);
        // Leave the caller's thread, because a scan blocks on the store.
        var node = await host.NodeAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var end = CancellationTokenSource.CreateLinkedTokenSource([cancel, .. node.Runtime.Client.PresenceStopTokens]);
        using var growth = TryWatchGrowth(node, end.Token);
        cancel.ThrowIfCancellationRequested();
        if (growth is null) yield break;
        var recovery = host.Users.RecoveryOn(node);
        while (!end.IsCancellationRequested)
        {
            if (recovery.Policy.HoldsFeed)
            {
                await recovery.WaitForEndAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
                continue;
            }
            var (grown, mayHaveMissed) = growth.Take();
            queue.Add(grown, mayHaveMissed);
            if (await TryNextAsync(node, queue, end.Token).ConfigureAwait(false) is { } batch) yield return batch;
            else if (queue.IsEmpty) await growth.WaitAsync(queue.UntilScan, end.Token).ConfigureAwait(false);
        }
        cancel.ThrowIfCancellationRequested();
    }

    // Returns null if the node is stopping, because it then cannot start the subscription's actor.
    private static GrowthSubscription? TryWatchGrowth(HhsNode node, CancellationToken end)
    {
        try
        {
            return end.IsCancellationRequested ? null : node.WatchGrowth();
        }
        catch (InvalidOperationException) when (end.IsCancellationRequested)
        {
            return null;
        }
    }

    // Reads the next collection in the queue. Returns null if there is none, if it has nothing new, or if the read fails.
    private async Task<FeedBatch<T>?> TryNextAsync(HhsNode node, FeedQueue queue, CancellationToken end)
    {
        string? name = null;
        try
        {
            if (queue.UntilScan == TimeSpan.Zero) queue.Scan(node.Journal);
            queue.FindNewCollections(node.Journal);
            name = queue.Dequeue();
            if (name is null) return null;
            var (batch, hasMore) = await ReadBatchAsync(node, name, queue.CursorOf(name), end).ConfigureAwait(false);
            queue.Advance(name, batch.To, hasMore);
            return batch.To == batch.From ? null : batch;
        }
        catch (Exception) when (end.IsCancellationRequested)
        {
            return null;
        }
        catch (HhsException refused) when (refused.Why == FrozenObjects.Refusal)
        {
            queue.Add([], mayHaveMissed: true);   // The object was dropped during the read. A scan finds the name's new state.
            return null;
        }
        catch (Exception failure) when (failure is HhsException or JournalException)
        {
            Logging.GetLogger(node.System, typeof(HhsNode)).Warning("The feed cannot read '{0}', and will try again: {1}", name ?? family, failure.Message);
            if (name is not null) queue.RetryLater(name);
            return null;
        }
    }

    private async Task<(FeedBatch<T> Batch, bool HasMore)> ReadBatchAsync(HhsNode node, string name, string from, CancellationToken cancel)
    {
        if (await FindObjectAsync(node, name, cancel).ConfigureAwait(false) is not { } id)
        {
            var deleted = new GenerationStore(node.Journal).Read(name);
            var missing = host.Served.IdOf(node, name, deleted);
            bool isLost = !deleted.IsDeleted && FeedCursor.Parse(from)?.ObjectId == missing;
            if (isLost && await TryStartRecoveryAsync(node, missing).ConfigureAwait(false)) return (new(name, from, from, []), true);
            return (new(name, from, "", []) { IsReset = true, MayHaveMissedChanges = deleted.IsDeleted && from != deleted.PreviousEnd }, false);
        }

        // A worker that had read everything before a forgetting skips the copied items.
        var state = new GenerationStore(node.Journal).Read(name);
        bool isCopy = FeedCursor.Parse(state.CopyEnd)?.ObjectId == id;
        string start = isCopy && from == state.PreviousEnd ? state.CopyEnd : from;
        var cursor = FeedCursor.Parse(start);
        bool hasMissed = cursor is null ? isCopy : state.Number > 0 && cursor.ObjectId != id && from != state.PreviousEnd;

        var handle = new ObjectHandle(node.Runtime.Client, id);
        bool hasWrites = host.Served.Find(name) is { Rule.Reader.IsOncePerWrite: true };
        IObjectQuery query = hasWrites ? new FeedMessages.ReadWrites(start) : new FeedMessages.Read(start);
        var page = await handle.AskAsync<FeedMessages.Page>(query, null, cancel).ConfigureAwait(false);
        // A node that was cut off from its cluster can still answer from an outdated copy. That must not look like a restored backup.
        if (page.IsBehindCursor && node.Journal.Contains(id, cursor!.Last))
            throw new HhsException(new(RejectCode.Declined, "the loaded collection is behind the store"));
        if (page.IsBehindCursor)
        {
            var mustReadAgain = cursor!.ObjectId == id ? TryStartRecoveryAsync(node, id) : TryWaitForProofAsync(node, cursor.ObjectId, cancel);
            if (await mustReadAgain.ConfigureAwait(false)) return (new(name, from, from, []), true);
        }

        var users = handle.UserIds();
        Change<T>[] changes = [.. page.Changes.Select(item => ToChange(name, item, users)).OfType<Change<T>>()];
        // The users' ids are deleted just after the object, so they are complete if the object is still there.
        if (!node.Journal.Contains(id, id)) throw new HhsException(FrozenObjects.Refusal);
        return (new(name, from, page.To.ToString(), changes) { IsReset = page.IsReset || hasMissed, MayHaveMissedChanges = hasMissed }, page.HasMore);
    }

    // A worker's cursor names an object that the store has never had. Either a restore has lost that generation, or the cursor is from
    // another server. Only a device can prove a restore, so the feed gives the devices time to reconnect.
    private async Task<bool> TryWaitForProofAsync(HhsNode node, ContentHash id, CancellationToken cancel)
    {
        // An erased object stays marked as frozen.
        if (node.Journal.Contains(id, id) || FrozenObjects.Contains(node.Journal, id) || host.Served.Callback is null) return false;
        var recovery = host.Users.RecoveryOn(node);
        recovery.Warn("a feed's cursor names an object that the store has never had");
        if (!recovery.MayGetProofSoon || !new LoginRecords(node.Journal).AllDevices().Any()) return recovery.Policy.HoldsFeed;
        while (recovery.MayGetProofSoon) await Task.Delay(ProofPollInterval, cancel).ConfigureAwait(false);
        return true;
    }

    // A worker can be first to show that the store was restored. Its cursor fits again when the devices have brought the lost entries back.
    private Task<bool> TryStartRecoveryAsync(HhsNode node, ContentHash id) => node.Scheduler.CallAsync(() =>
    {
        var recovery = host.Users.RecoveryOn(node);
        bool isDamaged = node.Journal.QuarantinedOf(id) > 0;
        if (recovery.Policy.MayJudgeCursor() && !isDamaged && host.Served.Callback is not null) recovery.Start("a feed's cursor is ahead of the store");
        return recovery.Policy.HoldsFeed;
    });

    // Waits for a pending step only if the name's object is gone. While the items are being copied, the feed can still catch up in the former object.
    private async Task<ContentHash?> FindObjectAsync(HhsNode node, string name, CancellationToken cancel)
    {
        if (new LocalNames(node.Journal).TryFind(name, out var id) && node.Journal.Contains(id, id)) return id;
        return (await host.Served.FindAsync(name).WaitAsync(cancel).ConfigureAwait(false)).Id;
    }

    // An item that does not fit the class counts as absent, as in ToDictionaryAsync. So its removal is no change, and returns null.
    private Change<T>? ToChange(string name, FeedMessages.Item item, UserIdLookup users)
    {
        bool hasBefore = TryRead(item.Key, item.Before, out var before, out _);
        var write = (item as FeedMessages.WrittenItem)?.Write;
        if (!hasBefore && item.After is null && write is null) return null;
        bool hasAfter = TryRead(item.Key, item.After, out var after, out string? problem);
        bool isInFuture = item.Time > DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + EntryStamps.SkewMax;
        var change = new Change<T>(name, item.Key, users.Of(item.Author), before, after)
        {
            IsAdded = !hasBefore,
            IsRemoved = !hasAfter,
            Time = isInFuture ? null : EntryStamps.TimeOf(item.Time),
            Problem = problem,
            IsInTransaction = item is FeedMessages.TransactionItem,
        };
        return write?.AddTo(change) ?? change;
    }

    private bool TryRead(string key, byte[]? json, out T? item, out string? problem)
    {
        (item, problem) = (default, null);
        if (json is null) return false;
        try
        {
            item = deserialize(key, json);
            return true;
        }
        catch (HhsException unreadable)
        {
            problem = unreadable.Message;
            return false;
        }
    }

    private static readonly TimeSpan ProofPollInterval = TimeSpan.FromMilliseconds(100);
}
