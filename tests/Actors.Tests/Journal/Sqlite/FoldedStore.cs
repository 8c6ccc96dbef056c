using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Journal;

/// <summary>A SQLite store of small blocks, which folds whatever it can after every commit.</summary>
internal sealed class FoldedStore(SqliteJournal inner) : IJournal
{
    internal static readonly SqliteOptions Small = new() { BlockEntries = 3, BlockBytes = 400 };

    internal static FoldedStore Open(string path) => new(SqliteJournal.Open(path, Small));

    internal SqliteJournal Inner => inner;

    public void Append(IReadOnlyList<ObjectBatch> batches)
    {
        inner.Append(batches);
        while (inner.CompactOneBlock()) { }
    }

    public JournalOpening Opening => inner.Opening;
    public IReadOnlyList<ObjectSummary> Objects => inner.Objects;
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => inner.ObjectsFrom(number);
    public IReadOnlyList<QuarantinedRecord> Quarantine => inner.Quarantine;
    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId) => inner.ReadIndex(objectId);
    public bool Contains(ContentHash objectId, ContentHash entry) => inner.Contains(objectId, entry);
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload) => inner.TryReadPayload(objectId, entry, out payload);
    public long BytesOf(ContentHash objectId) => inner.BytesOf(objectId);
    public void Drop(ContentHash objectId) => inner.Drop(objectId);
    public JournalVerification VerifyAll(IProgress<long>? progress = null) => inner.VerifyAll(progress);
    public void ForgetQuarantine() => inner.ForgetQuarantine();
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value) => inner.TryGetSetting(name, out value);
    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => inner.PutSetting(name, value);
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => inner.Settings(prefix);
    public void Dispose() => inner.Dispose();
}
