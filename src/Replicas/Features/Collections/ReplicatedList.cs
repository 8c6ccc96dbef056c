using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>Implements <see cref="IReplicatedList{T}"/> on a record. <see cref="ListMessages"/> describes how the order is stored.</summary>
internal class ReplicatedList<T> : IReplicatedList<T>, IChangeBatches<ListChange<T>> where T : notnull
{
    private readonly CollectionObject _record;
    private readonly ReplicatedMap<T> _items;
    private readonly ItemSerializer<T> _format;
    private ObjectHandle? _objectWithOrder;

    public ReplicatedList(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
    {
        _record = new(name, RecordType.Id, seed => RecordPayloads.Create(seed), objects, isPrivate);
        _items = new(_record, format);
        _format = format;
    }

    public IReplicatedMap<T> Items => _items;

    public async Task<string> AddAsync(T item, CancellationToken cancel = default) =>
        (await InsertAsync(int.MaxValue, [item], cancel).ConfigureAwait(false))[0];

    public Task<IReadOnlyList<string>> AddRangeAsync(IEnumerable<T> items, CancellationToken cancel = default) => InsertAsync(int.MaxValue, items, cancel);

    public async Task<string> InsertAsync(int index, T item, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        return (await InsertAsync(index, [item], cancel).ConfigureAwait(false))[0];
    }

    public async Task MoveAsync(string key, int index, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentNullException.ThrowIfNull(key);
        _record.Scope.AnnounceWrite();
        if ((await _record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get([key]), cancel).ConfigureAwait(false)).Count == 0)
            throw new HhsException(new(RejectCode.InvalidOperation, $"there is no item '{Reject.Excerpt(key)}'"));
        var target = await EnsureOrderAsync(cancel).ConfigureAwait(false);
        await ChangeOrderAsync(target, new ListMessages.Move(key, index), cancel).ConfigureAwait(false);
    }

    public Task<T?> UpdateAsync(string key, Func<T, T> change, CancellationToken cancel = default) => _items.UpdateAsync(key, change, cancel);

    public async Task<bool> RemoveAsync(string key, CancellationToken cancel = default)
    {
        if (!await _items.RemoveAsync(key, cancel).ConfigureAwait(false)) return false;
        // Also delete the key from the list's order. The item itself is already removed, so this cleanup cannot be cancelled.
        await _record.TryApplyAsync(new ListMessages.Forget(key), MapMessages.NothingToDo, CancellationToken.None).ConfigureAwait(false);
        return true;
    }

    public async Task<IReadOnlyList<ListItem<T>>> ToListAsync(CancellationToken cancel = default)
    {
        var stored = await _record.AskAsync<IReadOnlyList<StoredItem>>(_format.Versioned(new ListMessages.Get()), cancel).ConfigureAwait(false);
        return stored.Select(_items.ToChange).Where(each => each.Problem is null).Select(each => new ListItem<T>(each.Key, each.Item!)).ToArray();
    }

    public async IAsyncEnumerable<ListChange<T>> ChangesAsync(bool withAll = false, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        if (withAll)
        {
            var indexes = new ListIndexes();
            await foreach (var batch in ChangesSinceAsync(null, cancel).ConfigureAwait(false))
                foreach (var change in indexes.Adapt(batch.Changes)) yield return change;
            yield break;
        }
        // These changes are never merged for a slow reader, because adapting the indexes of a merged change needs all keys.
        var stream = _record.ChangesAsync<IReadOnlyList<ListMessages.Placed>>(_format.Versioned(new ListMessages.Changes()), withAll, cancel);
        await foreach (var changes in stream.ConfigureAwait(false))
            foreach (var change in Read(changes)) yield return change;
    }

    public IAsyncEnumerable<ChangeBatch<ListChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) =>
        BatchesAsync(version, startsAtOnce: false, cancel);

    public IAsyncEnumerable<ChangeBatch<ListChange<T>>> BatchesAsync(string? version, bool startsAtOnce, CancellationToken cancel) =>
        _record.BatchesAsync<IReadOnlyList<ListMessages.Placed>, ListChange<T>>(
            _format.Versioned(new ListMessages.Changes()), version, Read, startsAtOnce, cancel);

    public Task<string> InviteAsync(CancellationToken cancel = default) => _record.InviteAsync(cancel);

    public Task JoinAsync(string invitation, CancellationToken cancel = default) => _record.JoinAsync(invitation, new MapMessages.Count(), null, cancel);

    public Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) =>
        _record.JoinAsync(invitation, new MapMessages.Count(), null, cancel, withItems: true);

    private IEnumerable<ListChange<T>> Read(IReadOnlyList<ListMessages.Placed> changes) =>
        from placed in changes
        let change = _items.ToChange(placed.Item)
        select new ListChange<T>(change.Key, placed.Index, change.Item) { Problem = change.Problem, UserId = change.UserId };

    // Inserts items, and returns their keys. It first writes the keys into the list's order, and then writes the items.
    // Readers skip a key until its item exists. If the items were written first, they would briefly appear at the end of the list.
    private async Task<IReadOnlyList<string>> InsertAsync(int index, IEnumerable<T> items, CancellationToken cancel)
    {
        StoredItem[] added = [.. items.Select(item => _format.Write(StoredItem.NewKey(), item))];
        var orderWritten = await _record.InOrderAsync(BeginOrderAsync, cancel).ConfigureAwait(false);
        await _items.PutAsync(added, cancel).ConfigureAwait(false);
        try
        {
            await orderWritten.ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.NotStored)
        {
            // The items are stored, by a later commit. After an exception, the caller would add them again.
            await BeginOrderAsync().Unwrap().ConfigureAwait(false);
        }
        return added.Select(each => each.Key).ToArray();

        async Task<Task> BeginOrderAsync()
        {
            var target = await EnsureOrderAsync(cancel).ConfigureAwait(false);
            return Task.WhenAll(added.Chunk(SequencePayloads.ItemsMax)
                .Select(chunk => ChangeOrderAsync(target, new ListMessages.Insert(index, [.. chunk.Select(each => each.Key)]), cancel)));
        }
    }

    // A list that the app's server has deleted begins again without an order, although its handle stays the same.
    private async Task ChangeOrderAsync(ObjectHandle target, IObjectCommand change, CancellationToken cancel)
    {
        if (await CollectionObject.TryApplyAsync(target, change, ListMessages.NoOrder, cancel).ConfigureAwait(false)) return;
        await _record.TryApplyAsync(new ListMessages.Begin(), MapMessages.NothingToDo, cancel).ConfigureAwait(false);
        await _record.ApplyAsync(change, cancel).ConfigureAwait(false);
    }

    private async Task<ObjectHandle> EnsureOrderAsync(CancellationToken cancel)
    {
        var target = await _record.OpenAsync(cancel).ConfigureAwait(false);
        if (ReferenceEquals(_objectWithOrder, target)) return target;
        await CollectionObject.TryApplyAsync(target, new ListMessages.Begin(), MapMessages.NothingToDo, cancel).ConfigureAwait(false);
        return _objectWithOrder = target;
    }
}
