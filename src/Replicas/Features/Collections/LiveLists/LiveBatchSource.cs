using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Feeds a live list from the change batches of a map, list or log. After an interruption, it resumes from the version of the last batch.</summary>
/// <param name="stored">The object that stores the collection. It is null for an app's own implementation, which is read from the start each time.</param>
/// <param name="delta">The request that computes the collection's changes between two versions.</param>
/// <param name="batches">The collection itself, or null for an app's own implementation.</param>
internal abstract class LiveBatchSource<T, TChange>(CollectionObject? stored, IObjectDelta delta, IChangeBatches<TChange>? batches) : LiveSource<T>
{
    private string? _version;

    public sealed override CallScope Scope => stored?.Scope ?? CallScope.Direct;

    public sealed override async IAsyncEnumerable<bool> FollowAsync(LiveOrder<T> order, [EnumeratorCancellation] CancellationToken cancel)
    {
        while (true)
        {
            await using var steps = FollowOnceAsync(order, cancel).GetAsyncEnumerator(cancel);
            bool? hasStep;
            while ((hasStep = await TryMoveAsync(steps, cancel).ConfigureAwait(false)) == true) yield return true;
            if (hasStep == false) yield break;
        }
    }

    protected abstract Task<int> CountAsync(CancellationToken cancel);

    protected abstract IAsyncEnumerable<ChangeBatch<TChange>> ChangesSinceAsync(string? version, CancellationToken cancel);

    /// <summary>Forgets all items, because the next batch contains every item.</summary>
    protected abstract void Clear();

    /// <summary>
    /// Applies a batch of changes to <paramref name="order"/>, the live list's sorted items.
    /// If <paramref name="isFirst"/> is true, that list may still hold items from an earlier read, which must be replaced.
    /// </summary>
    protected abstract ValueTask ApplyAsync(IReadOnlyList<TChange> changes, LiveOrder<T> order, bool isFirst, CancellationToken cancel);

    private async IAsyncEnumerable<bool> FollowOnceAsync(LiveOrder<T> order, [EnumeratorCancellation] CancellationToken cancel)
    {
        bool? hasChanges = await HasChangesAsync(cancel).ConfigureAwait(false);
        if (hasChanges is null)
        {
            _version = null;
            Clear();
            // Count the items to learn whether a first batch will come.
            // None comes for an empty collection, or for a collection joined by invitation whose data or encryption key has not arrived yet.
            hasChanges = await CollectionObject.OrDefaultAsync(CountAsync(cancel)).ConfigureAwait(false) > 0;
            if (hasChanges == false) order.ReplaceAll([]);
        }
        if (hasChanges == false) yield return true;
        // The expected batch must come even if its changes have vanished by now, because the app's server refused them.
        var stream = batches?.BatchesAsync(_version, startsAtOnce: hasChanges == true, cancel) ?? ChangesSinceAsync(_version, cancel);
        await foreach (var batch in stream.ConfigureAwait(false))
        {
            await ApplyAsync(batch.Changes, order, isFirst: _version is null, cancel).ConfigureAwait(false);
            _version = batch.Version;
            yield return true;
        }
    }

    // Returns null if the reading must start over, because the version to resume from has left the log since it was checked.
    private async Task<bool?> TryMoveAsync(IAsyncEnumerator<bool> steps, CancellationToken cancel)
    {
        try
        {
            return await steps.MoveNextAsync().ConfigureAwait(false);
        }
        catch (HhsException failure) when (stored is not null && !string.IsNullOrEmpty(_version) && failure.Why != RemovedData.ByOtherTab)
        {
            if (await HasChangesAsync(cancel).ConfigureAwait(false) is not null) throw;
            _version = null;
            return null;
        }
    }

    // Returns whether the collection has changed since the last batch, or null if there is no version to resume from.
    private async Task<bool?> HasChangesAsync(CancellationToken cancel)
    {
        if (stored is null || string.IsNullOrEmpty(_version)) return null;
        if (ItemVersions.Parse(_version, Limits.PrevEntryHashesMax) is not { } since) return null;
        try
        {
            var answer = await stored.AskAsync<ObjectMessages.Changed>(new ObjectMessages.Since(delta, since), cancel).ConfigureAwait(false);
            return answer.Change is not null;
        }
        catch (HhsException)
        {
            // Start over, because the saved version may be invalid now.
            // For example, joining by invitation replaces the collection's object.
            // This hides no lasting error, because the caller's next query would fail too.
            return null;
        }
    }
}
