using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>
/// Wraps a store so that its calls keep retrying after the usual timeout (<c>give-up-after</c>), until the database server is reachable
/// again or the node stops.
/// </summary>
/// <remarks>
/// It is for actors, such as the relay, that call the store in the middle of updating their own state. An exception would leave that update half done.
/// Calls that change or scan an object's log are not retried, because they cannot simply be repeated.
/// </remarks>
internal sealed class OutageTolerantJournal : IJournal
{
    private readonly IServerStore _store;

    private OutageTolerantJournal(IServerStore store) => _store = store;

    /// <summary>Wraps the store if it uses a database server, and otherwise returns it unchanged.</summary>
    public static IJournal Of(IJournal journal) => journal.Server is { } store ? new OutageTolerantJournal(store) : journal;

    public JournalOpening Opening => _store.Opening;

    public IReadOnlyList<ObjectSummary> Objects => RetryDuringOutage(() => _store.Objects);

    public IReadOnlyList<QuarantinedRecord> Quarantine => RetryDuringOutage(() => _store.Quarantine);

    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => RetryDuringOutage(() => _store.ObjectsFrom(number));

    public bool Contains(ContentHash objectId, ContentHash entry) => RetryDuringOutage(() => _store.Contains(objectId, entry));

    public long BytesOf(ContentHash objectId) => RetryDuringOutage(() => _store.BytesOf(objectId));

    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => RetryDuringOutage(() => _store.Settings(prefix));

    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        summary = RetryDuringOutage(() => _store.TryGetSummary(objectId, out var read) ? read : null);
        return summary is not null;
    }

    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        (bool found, payload) = RetryDuringOutage(() => (_store.TryReadPayload(objectId, entry, out var read), read));
        return found;
    }

    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value)
    {
        (bool found, value) = RetryDuringOutage(() => (_store.TryGetSetting(name, out var read), read));
        return found;
    }

    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => RetryDuringOutage(() =>
    {
        _store.PutSetting(name, value);
        return true;
    });

    public void PutSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes) => RetryDuringOutage(() =>
    {
        _store.PutSettings(changes);
        return true;
    });

    public Epoch Acquire(ContentHash objectId) => _store.Acquire(objectId);

    public void Append(IReadOnlyList<ObjectBatch> batches) => _store.Append(batches);

    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId) => _store.ReadIndex(objectId);

    public void Drop(ContentHash objectId) => _store.Drop(objectId);

    public JournalVerification VerifyAll(IProgress<long>? progress = null) => _store.VerifyAll(progress);

    public void ForgetQuarantine() => _store.ForgetQuarantine();

    /// <summary>Does nothing, because the node owns the store.</summary>
    public void Dispose()
    {
    }

    private T RetryDuringOutage<T>(Func<T> work)
    {
        while (true)
        {
            try
            {
                return work();
            }
            catch (JournalException error) when (error is { IsTransient: true, Fault: not JournalFault.Full } && !_store.Outage.IsStopping)
            {
                Thread.Sleep(RetryDelay);   // Avoid a busy loop: with a very short retry timeout (give-up-after), each call fails almost at once.
            }
        }
    }

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);
}
