using System.Runtime.InteropServices;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Collects the rows of one commit, and sends them to the server in one batch.</summary>
/// <remarks>
/// <para>The batch starts with a fencing check. For each object, the writer's epoch (a token that changes whenever a writer acquires the
/// object) must still be current. The check also compares the object's next sequence number, so it refuses a repetition of a commit that is
/// already stored.</para>
/// <para>The check, the inserts and COMMIT are sent together. So the objects' rows are locked for only one round trip, where COPY would need four.</para>
/// <para>Epochs are used because the alternatives do not exclude an outdated writer.
/// A paused process does not notice that its lease has ended. An advisory lock ends with the connection while the process continues.
/// Serializable transactions would order two writers and refuse neither.</para>
/// </remarks>
internal sealed class PostgresCommit
{
    private readonly Dictionary<ContentHash, AcquiredObject> _before = [], _after = [];
    private readonly List<long> _places = [], _checksums = [], _payloadChecksums = [];
    private readonly List<byte[]> _hashes = [], _payloadHashes = [], _prevs = [], _tags = [], _bodies = [];

    /// <summary>The state of the changed objects after this commit.</summary>
    internal IReadOnlyCollection<AcquiredObject> After => _after.Values;

    /// <summary>Whether the commit has no rows, because all its entries are already stored.</summary>
    internal bool IsEmpty => _places.Count == 0;

    /// <summary>
    /// Returns the entries whose sequence numbers are not cached, and must be queried before the commit can be built.
    /// A row refers to its predecessors by these numbers.
    /// </summary>
    /// <param name="batches">The batches to store.</param>
    /// <param name="acquired">The cached state of the batches' objects.</param>
    /// <param name="checkDuplicates">
    /// Whether to look up the batches' own entries too, because some may already be stored. Otherwise only predecessors are looked up.
    /// </param>
    internal static HashSet<(long Object, ContentHash Entry)> EntriesToLookUp(
        IReadOnlyList<ObjectBatch> batches,
        IReadOnlyDictionary<ContentHash, AcquiredObject> acquired,
        bool checkDuplicates)
    {
        var earlier = new HashSet<(long, ContentHash)>();
        var unknown = new HashSet<(long, ContentHash)>();
        foreach (var batch in batches)
        {
            if (batch.Entries.Count == 0) continue;
            var o = acquired[batch.ObjectId];
            foreach (var entry in batch.Entries)
            {
                if (checkDuplicates && !o.Numbers.ContainsKey(entry.Entry)) unknown.Add((o.Id, entry.Entry));
                foreach (var prev in entry.Header.PrevEntryHashes)
                    if (!earlier.Contains((o.Id, prev)) && !o.Numbers.ContainsKey(prev)) unknown.Add((o.Id, prev));
                earlier.Add((o.Id, entry.Entry));
            }
        }
        return unknown;
    }

    /// <summary>Adds the entries of a batch that are not stored yet.</summary>
    /// <exception cref="JournalException">A predecessor is missing.</exception>
    internal void Add(ObjectBatch batch, AcquiredObject acquired, IReadOnlyDictionary<(long Object, ContentHash Entry), long> found)
    {
        if (batch.Entries.Count == 0) return;
        var o = _after.GetValueOrDefault(batch.ObjectId, acquired);
        var numbers = new Dictionary<ContentHash, long>(o.Numbers);
        var heads = o.Frontier is { } frontier ? new HashSet<ContentHash>(frontier) : null;
        foreach (var entry in batch.Entries)
        {
            if (numbers.ContainsKey(entry.Entry) || found.ContainsKey((o.Id, entry.Entry))) continue;
            long bytes = AddRow(o, entry, numbers, found);
            numbers[entry.Entry] = o.Next;
            o = o with { Entries = o.Entries + 1, Next = o.Next + 1, Bytes = o.Bytes + bytes };
            heads?.ExceptWith(entry.Header.PrevEntryHashes);
            heads?.Add(entry.Entry);
        }
        if (o.Next == acquired.Next) return;
        _before.TryAdd(batch.ObjectId, acquired);
        // Keep the sequence numbers of all added entries, because a later batch of this commit may have them as predecessors.
        // After the commit, only the heads' numbers stay cached.
        _after[batch.ObjectId] = o with { Frontier = heads is null ? null : FrontierCodec.Bounded(heads), Numbers = numbers };
    }

    private long AddRow(
        AcquiredObject o,
        JournalEntry entry,
        Dictionary<ContentHash, long> numbers,
        IReadOnlyDictionary<(long Object, ContentHash Entry), long> found)
    {
        var prevEntries = entry.Header.PrevEntryHashes;
        long[] prevNumbers = new long[prevEntries.Count];
        for (int i = 0; i < prevNumbers.Length; i++)
        {
            if (!numbers.TryGetValue(prevEntries[i], out prevNumbers[i]) && !found.TryGetValue((o.Id, prevEntries[i]), out prevNumbers[i]))
                throw JournalException.MissingPredecessor(o.Hash, entry.Entry, prevEntries[i]);
        }
        byte[] buffer = new byte[prevNumbers.Length * 5];
        byte[] hash = entry.Entry.ToBytes(), payloadHash = entry.Header.PayloadHash.ToBytes();
        byte[] tags = AsArray(entry.Tags), body = AsArray(entry.Payload);
        byte[] prev = buffer[..RecordCodec.WritePrev(o.Next, prevNumbers, buffer)];
        long place = RecordCodec.Place(o.Id, o.Next);
        _places.Add(place);
        _hashes.Add(hash);
        _payloadHashes.Add(payloadHash);
        _prevs.Add(prev);
        _tags.Add(tags);
        _checksums.Add(RecordCodec.Checksum(o.Hash, place, hash, payloadHash, prev, tags));
        _bodies.Add(body);
        _payloadChecksums.Add(RecordCodec.PayloadChecksum(place, hash, body));
        return body.Length + tags.Length + prev.Length + JournalEntry.OverheadBytes;
    }

    private static byte[] AsArray(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var part) && part.Array is { } array && part.Count == array.Length ? array : bytes.ToArray();

    /// <summary>Sends the commit, and returns when it is durable.</summary>
    /// <remarks>The server refuses it with <see cref="PostgresFaults.FencedState"/> if an object has changed since the commit was prepared.</remarks>
    internal int Send(NpgsqlConnection connection)
    {
        var before = _before.Values.OrderBy(o => o.Id).ToArray();
        var after = before.Select(o => _after[o.Hash]).ToArray();
        long[] ids = [.. before.Select(o => o.Id)];
        using var batch = new NpgsqlBatch(connection);
        batch.Add("BEGIN");
        batch.Add("SELECT fence($1, $2, $3)", ids, before.Select(o => o.Epoch.Number).ToArray(), before.Select(o => o.Next).ToArray());
        batch.Add("INSERT INTO entry SELECT * FROM unnest($1, $2, $3, $4, $5, $6)",
            _places.ToArray(), _hashes.ToArray(), _payloadHashes.ToArray(), _prevs.ToArray(), _tags.ToArray(), _checksums.ToArray());
        batch.Add("INSERT INTO payload SELECT * FROM unnest($1, $2, $3)", _places.ToArray(), _bodies.ToArray(), _payloadChecksums.ToArray());
        foreach (var o in before.Where(o => o.AnyQuarantined))
            batch.Add("DELETE FROM quarantine WHERE object = $1 AND entry = ANY ($2)", o.Hash.ToBytes(), RowsOf(o).Select(row => _hashes[row]).ToArray());
        batch.Add(
            "UPDATE object o SET entries = w.entries, next = w.next, frontier = w.frontier, bytes = w.bytes "
                + "FROM unnest($1, $2, $3, $4, $5) AS w (id, entries, next, frontier, bytes) WHERE o.id = w.id",
            ids,
            after.Select(o => o.Entries).ToArray(),
            after.Select(o => o.Next).ToArray(),
            after.Select(o => FrontierCodec.Write(o.Hash, o.Entries, o.Frontier)).ToArray(),
            after.Select(o => o.Bytes).ToArray());
        batch.Add("COMMIT");
        return batch.ExecuteNonQuery();
    }

    /// <summary>Returns whether all rows of this commit are stored, as they are if an earlier attempt succeeded but its response was lost.</summary>
    internal bool IsStored(NpgsqlConnection connection)
    {
        const string Sql = "SELECT count(*) FROM unnest($1, $2) AS w (place, hash) JOIN entry e ON e.place = w.place AND e.hash = w.hash";
        return (long)connection.Scalar(Sql, _places.ToArray(), _hashes.ToArray())! == _places.Count;
    }

    /// <summary>
    /// Finds the object that caused this commit to be refused, because another writer has acquired or dropped it.
    /// Falls back to the commit's first object if there is none.
    /// </summary>
    internal ContentHash FindFencedObject(NpgsqlConnection connection)
    {
        const string Sql =
            "SELECT w.id FROM unnest($1, $2) AS w (id, epoch) LEFT JOIN object o ON o.id = w.id WHERE o.epoch IS DISTINCT FROM w.epoch LIMIT 1";
        long[] ids = [.. _before.Values.Select(o => o.Id)];
        long[] epochs = [.. _before.Values.Select(o => o.Epoch.Number)];
        object? id = connection.Scalar(Sql, ids, epochs);
        return (_before.Values.FirstOrDefault(o => id is long number && o.Id == number) ?? _before.Values.First()).Hash;
    }

    /// <summary>
    /// Returns a copy of the cached state that keeps only the sequence numbers of the object's heads.
    /// The next commit's entries will probably have those heads as predecessors.
    /// </summary>
    internal static AcquiredObject TrimNumbers(AcquiredObject after) =>
        after with { Numbers = after.Frontier?.Where(after.Numbers.ContainsKey).ToDictionary(tip => tip, tip => after.Numbers[tip]) ?? [] };

    private IEnumerable<int> RowsOf(AcquiredObject o) => Enumerable.Range(0, _places.Count).Where(row => _places[row] >> 32 == o.Id);

}
