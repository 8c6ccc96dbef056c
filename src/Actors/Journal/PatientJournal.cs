using Hhs.Actors.Journal.Postgres;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>View of a store whose calls wait for its server beyond <c>give-up-after</c>, until it is back or the node ends.</summary>
/// <remarks>
/// For actors that ask the store in the middle of their bookkeeping, such as a relay: a failure would leave that half done.
/// Calls that change or walk the log of an object are passed on as they are, because they cannot simply be repeated.
/// </remarks>
internal sealed class PatientJournal : IJournal
{
    private readonly IServerStore _store;

    private PatientJournal(IServerStore store) => _store = store;

    /// <summary>The view of a store; the store itself if it has no server.</summary>
    public static IJournal Of(IJournal journal) => journal is IServerStore store ? new PatientJournal(store) : journal;

    public JournalOpening Opening => _store.Opening;

    public IReadOnlyList<ObjectSummary> Objects => UntilBack(() => _store.Objects);

    public IReadOnlyList<QuarantinedRecord> Quarantine => UntilBack(() => _store.Quarantine);

    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => UntilBack(() => _store.ObjectsFrom(number));

    public bool Contains(ContentHash objectId, ContentHash entry) => UntilBack(() => _store.Contains(objectId, entry));

    public long BytesOf(ContentHash objectId) => UntilBack(() => _store.BytesOf(objectId));

    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => UntilBack(() => _store.Settings(prefix));

    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        (bool isThere, payload) = UntilBack(() => (_store.TryReadPayload(objectId, entry, out var read), read));
        return isThere;
    }

    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value)
    {
        (bool isThere, value) = UntilBack(() => (_store.TryGetSetting(name, out var read), read));
        return isThere;
    }

    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => UntilBack(() =>
    {
        _store.PutSetting(name, value);
        return true;
    });

    public Epoch Acquire(ContentHash objectId) => _store.Acquire(objectId);

    public void Append(IReadOnlyList<ObjectBatch> batches) => _store.Append(batches);

    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId) => _store.ReadIndex(objectId);

    public void Drop(ContentHash objectId) => _store.Drop(objectId);

    public JournalVerification VerifyAll(IProgress<long>? progress = null) => _store.VerifyAll(progress);

    public void ForgetQuarantine() => _store.ForgetQuarantine();

    /// <summary>Does nothing: the store is the node's.</summary>
    public void Dispose()
    {
    }

    private T UntilBack<T>(Func<T> work)
    {
        while (true)
        {
            try
            {
                return work();
            }
            catch (JournalException away) when (away is { MayPass: true, Fault: not JournalFault.Full } && !_store.Outage.IsEnding)
            {
                Thread.Sleep(Pause);   // give-up-after can be zero
            }
        }
    }

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
}
