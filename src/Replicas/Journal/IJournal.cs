using System.Diagnostics.CodeAnalysis;
using Hhs.Replicas;

namespace Hhs.Actors.Journal;

/// <summary>The durable store of a node or peer. It holds the validated entries of many objects, and small named settings.</summary>
/// <remarks>
/// <para>
/// <see cref="Append"/> stores entries in atomic commits. <see cref="ReadIndex"/> returns an object's headers, which are enough to load it,
/// and <see cref="TryReadPayload"/> reads payloads on demand. The settings hold local state, such as the names of objects.
/// </para>
/// <para>
/// Threading: all members are synchronous, so a caller that must not block needs an actor or thread for them.
/// Every member must be thread-safe, because entries come from an actor or the event loop, and settings from any thread.
/// Writes run one at a time. A read may wait for a write, and returns a result that later writes do not change.
/// If several processes share a store, each object has one writer at a time: see <see cref="Acquire"/>.
/// </para>
/// <para>
/// Invariants: the caller validates entries before storing them. An entry is stored only after its predecessors, so arrival order is a topological order.
/// Records are checked for damage when they are read. A damaged record is quarantined with all records that depend on it, and the rest stays usable.
/// </para>
/// <para>Errors: every member that accesses the store can throw <see cref="JournalException"/>.</para>
/// <para>
/// There are implementations for SQLite, PostgreSQL, the store of a page or app, and memory (<see cref="MemoryJournal"/>).
/// All must pass the same contract tests.
/// </para>
/// </remarks>
public interface IJournal : IDisposable
{
    /// <summary>The findings from opening the store, such as a migration or quarantined records.</summary>
    JournalOpening Opening { get; }

    /// <summary>Summaries of all objects in the store, in the order in which the objects were added.</summary>
    /// <remarks>
    /// Each commit stores the object's entry count and heads, so reading this property does not scan records. Stored heads that are damaged are recomputed.
    /// </remarks>
    IReadOnlyList<ObjectSummary> Objects { get; }

    /// <summary>Whether the store has any object.</summary>
    bool HasObjects => Objects.Count > 0;

    /// <summary>Reads the summary of one object, without listing the others. Returns false if the object has no usable entries.</summary>
    bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        summary = Objects.FirstOrDefault(stored => stored.ObjectId == objectId && stored.EntryCount > 0);
        return summary is not null;
    }

    /// <summary>
    /// Lists the objects in the order of their sequence numbers, starting at <paramref name="number"/>. Objects without usable entries are left out.
    /// </summary>
    /// <remarks>
    /// An object gets its permanent number at its first <c>Acquire</c> or <c>Append</c>, which can be before it has an entry.
    /// So object 7 can first appear after object 8 was listed. The cost depends on the size of the result, not on the size of the store.
    /// </remarks>
    IReadOnlyList<NumberedObject> ObjectsFrom(long number);

    /// <summary>Returns true if the store has the entry. The record is not read, so it may still prove to be damaged.</summary>
    bool Contains(ContentHash objectId, ContentHash entry);

    /// <summary>
    /// Makes the caller the only writer of an object. The previous writer can no longer append to it, even in a call that has already started.
    /// </summary>
    /// <returns>
    /// The epoch (a fencing token) that the caller's batches must carry.
    /// A single-process store returns <see cref="Epoch.OfTheProcess"/>, because its lock excludes other writers.
    /// </returns>
    /// <remarks>
    /// The change is durable when the call returns. What the caller then reads of the object stays current until the caller itself writes,
    /// unless another writer acquires the object. If another writer does, the caller's next append fails with
    /// <see cref="JournalFault.Fenced"/>. The object need not be in the store yet.
    /// </remarks>
    Epoch Acquire(ContentHash objectId) => Epoch.OfTheProcess;

    /// <summary>Stores entries of many objects, in order, as one atomic commit that is durable when the call returns.</summary>
    /// <remarks>
    /// An entry that is already stored is skipped. An entry's predecessors must be in the store or earlier in the same call,
    /// or the call fails with <see cref="JournalFault.MissingPredecessor"/>. If a batch's epoch is not the object's latest,
    /// the call fails with <see cref="JournalFault.Fenced"/>. After any exception, no entry of the call is stored.
    /// </remarks>
    void Append(IReadOnlyList<ObjectBatch> batches);

    /// <summary>
    /// Reads the header and tags (index keys) of each entry of one object, without the payloads.
    /// The entries come in arrival order, which is a topological order.
    /// </summary>
    /// <remarks>The result is empty for an unknown object. Damaged records are omitted, and are in quarantine once the enumeration has ended.</remarks>
    IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId);

    /// <summary>Reads a payload's JSON text as it was appended. Returns false if the store does not have the entry.</summary>
    /// <remarks>
    /// A payload that fails its checksum is quarantined and reported as <see cref="JournalFault.DamagedRecord"/>.
    /// A caller that holds the object's log in memory must then read the index again.
    /// </remarks>
    bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload);

    /// <summary>
    /// Returns an object's size in bytes: its payloads and index records, plus 256 per record. Returns 0 for an unknown object. It scans no records.
    /// </summary>
    long BytesOf(ContentHash objectId);

    /// <summary>Deletes an object with its entries and quarantined records, as one commit that is durable when the call returns.</summary>
    /// <remarks>
    /// The freed space is reused. The object can be stored again, starting with its first entry. An unknown object is no error.
    /// If another writer has acquired the object from the caller, the call fails with <see cref="JournalFault.Fenced"/>.
    /// </remarks>
    void Drop(ContentHash objectId);

    /// <summary>Reads every record, parses its payload and compares its hash. Damaged records are quarantined.</summary>
    /// <param name="progress">Receives the number of records read so far, after each thousand and at the end.</param>
    JournalVerification VerifyAll(IProgress<long>? progress = null);

    /// <summary>The records that are damaged or depend on a damaged record, and that have not been stored again since.</summary>
    IReadOnlyList<QuarantinedRecord> Quarantine { get; }

    /// <summary>Empties the quarantine. Call it after an operator has reviewed the records.</summary>
    void ForgetQuarantine();

    /// <summary>Reads a small setting of the node, such as an object's local name. Returns false if the setting does not exist.</summary>
    bool TryGetSetting(string name, out ReadOnlyMemory<byte> value);

    /// <summary>Writes a setting durably. A null value removes the setting.</summary>
    void PutSetting(string name, ReadOnlyMemory<byte>? value);

    /// <summary>Writes settings durably and in order, in one commit where the store can. A crash may leave the first of them written.</summary>
    void PutSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        foreach (var (name, value) in changes) PutSetting(name, value);
    }

    /// <summary>Returns the settings whose names start with a prefix, in ordinal order of their names.</summary>
    IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix);
}
