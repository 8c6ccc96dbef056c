using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;

namespace Hhs.Replicas;

/// <summary>Implements <see cref="IReplicatedLog{T}"/> on a log object. Each item is stored as one literal.</summary>
internal class ReplicatedLog<T>(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
    : IReplicatedLog<T>, IChangeBatches<LogItem<T>>
    where T : notnull
{
    private readonly CollectionObject _log = new(name, LogType.Id, LogPayloads.Create, objects, isPrivate);

    /// <summary>The serializer of the items.</summary>
    internal ItemSerializer<T> Format => format;

    /// <summary>The object that stores the log.</summary>
    internal CollectionObject Stored => _log;

    public async Task<ContentHash> AppendAsync(T item, CancellationToken cancel = default)
    {
        var append = new LogMessages.Append(format.Write(item));
        var stored = _log.InOrderAsync(async () => (await _log.OpenAsync(cancel).ConfigureAwait(false)).ApplyAsync(append, cancel), cancel);
        return await stored.Unwrap().ConfigureAwait(false);
    }

    public async Task AppendRangeAsync(IEnumerable<T> items, CancellationToken cancel = default)
    {
        _log.Scope.AnnounceWrite();
        var values = await BatchCall.SerializeAsync(items, format.Write, (_, index) => NameOf(index), _log.Scope).ConfigureAwait(false);
        await _log.OpenAsync(cancel).ConfigureAwait(false);
        var call = new BatchCall(values.Count, PendingWritesMax, NameOf);
        // If the pending appends waited for the log to open, they could resume in the wrong order.
        for (int i = 0; i < values.Count && !call.HasFailed; i++)
            await call.AddAsync(WriteAsync(await _log.OpenAsync(cancel).ConfigureAwait(false), i)).ConfigureAwait(false);
        await call.FinishAsync().ConfigureAwait(false);

        async Task WriteAsync(ObjectHandle log, int index)
        {
            try
            {
                await log.ApplyAsync(new LogMessages.Append(values[index]), cancel).ConfigureAwait(false);
                call.OnWritten(index);
            }
            catch (HhsException refused)
            {
                call.OnFailed(index, refused);
            }
        }

        static string NameOf(int index) => $"the item at index {index}";
    }

    public Task<int> CountAsync(CancellationToken cancel = default) => _log.AskAsync<int>(new LogMessages.GetCount(), cancel);

    public async Task<IReadOnlyList<LogItem<T>>> ReadAsync(int skip = 0, int take = int.MaxValue, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(skip);
        ArgumentOutOfRangeException.ThrowIfNegative(take);
        var records = await _log.AskAsync<IReadOnlyList<LogRecord>>(new LogMessages.GetRecords(skip, take), cancel).ConfigureAwait(false);
        return ItemsOf(records.Select((record, i) => (skip + i, record))).ToArray();
    }

    public IAsyncEnumerable<LogItem<T>> ChangesAsync(bool withAll = false, CancellationToken cancel = default) =>
        ChangesAsync(withAll, withRemoved: false, cancel);

    public async IAsyncEnumerable<LogItem<T>> ChangesAsync(bool withAll, bool withRemoved, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        // Batches track the reader's version, which is needed to take the reader's items back when a join replaces the log.
        if (withAll && withRemoved)
        {
            await foreach (var batch in ChangesSinceAsync(null, withRemoved, cancel).ConfigureAwait(false))
                foreach (var item in batch.Changes) yield return item;
            yield break;
        }
        // Batches are merged for a slow reader, while plain deltas would pile up.
        var batches = _log.ChangesAsync<(object, Position?)>(new FormMessages.Batches(new ObjectMessages.Changes()), withAll, cancel);
        await foreach (var (delta, _) in batches.ConfigureAwait(false))
            foreach (var item in ChangesIn((LogDelta)delta, withRemoved)) yield return item;
    }

    public IAsyncEnumerable<ChangeBatch<LogItem<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) =>
        ChangesSinceAsync(version, withRemoved: false, cancel);

    public IAsyncEnumerable<ChangeBatch<LogItem<T>>> ChangesSinceAsync(string? version, bool withRemoved, CancellationToken cancel = default) =>
        BatchesAsync(version, startsAtOnce: false, withRemoved, cancel);

    public IAsyncEnumerable<ChangeBatch<LogItem<T>>> BatchesAsync(string? version, bool startsAtOnce, CancellationToken cancel) =>
        BatchesAsync(version, startsAtOnce, withRemoved: false, cancel);

    /// <inheritdoc cref="CollectionObject.BatchesAsync"/>
    public IAsyncEnumerable<ChangeBatch<LogItem<T>>> BatchesAsync(string? version, bool startsAtOnce, bool withRemoved, CancellationToken cancel) =>
        _log.BatchesAsync(
            new ObjectMessages.Changes(), version, (LogDelta delta) => ChangesIn(delta, withRemoved), startsAtOnce, cancel, takesBack: withRemoved);

    public Task<string> InviteAsync(CancellationToken cancel = default) => _log.InviteAsync(cancel);

    public Task JoinAsync(string invitation, CancellationToken cancel = default) => _log.JoinAsync(invitation, new LogMessages.GetCount(), null, cancel);

    public Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) =>
        _log.JoinAsync(invitation, new LogMessages.GetCount(), null, cancel, withItems: true);

    public Task JoinPartAsync(string invitation, string part, CancellationToken cancel = default) =>
        _log.JoinAsync(invitation, new LogMessages.GetCount(), ArgumentChecks.NotNull(part), cancel);

    public async Task<LogHandle> LogAsync(CancellationToken cancel = default) => new(await _log.OpenAsync(cancel).ConfigureAwait(false));

    // Removals come first, and from the end of the log, so that each index is right when the changes are applied one by one.
    private IEnumerable<LogItem<T>> ChangesIn(LogDelta delta, bool withRemoved)
    {
        var removed = withRemoved ? ItemsOf(delta.Removed.Reverse()) : [];
        return removed.Select(item => item with { IsRemoved = true }).Concat(ItemsOf(delta.Added));
    }

    private IEnumerable<LogItem<T>> ItemsOf(IEnumerable<(int Index, LogRecord Record)> records)
    {
        var users = _log.UserIds();
        return records.Select(each => ItemOf(each.Index, each.Record) with { UserId = users.Of(each.Record.Author) });
    }

    private LogItem<T> ItemOf(int index, LogRecord record)
    {
        bool isRead = format.TryRead(format.Versioned(record), out var item, out string why);
        return new(record.Entry, index, item, record.Author) { Problem = isRead ? null : why };
    }

    private const int PendingWritesMax = 1024;
}
