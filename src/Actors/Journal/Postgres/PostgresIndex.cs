using Hhs.Replicas;
using Npgsql;

namespace Hhs.Actors;

/// <summary>
/// Reads the index records (entry hashes, predecessors and other metadata) of one object, and optionally the payloads.
/// It uses one database snapshot and one round trip.
/// </summary>
internal sealed class PostgresIndex : IDisposable
{
    private readonly NpgsqlBatch _batch;
    private readonly NpgsqlDataReader _reader;
    private readonly bool _withPayloads;

    /// <summary>Sends the query. It runs in the caller's transaction if there is one, and otherwise in its own.</summary>
    internal PostgresIndex(NpgsqlConnection connection, ContentHash objectId, bool withPayloads, bool inTransaction = false)
    {
        _withPayloads = withPayloads;
        string payloads = withPayloads ? ", p.body, p.checksum" : "";
        string join = withPayloads ? "LEFT JOIN payload p ON p.place = e.place" : "";
        _batch = new(connection);
        if (!inTransaction) _batch.Add("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        _batch.Add("SELECT id, entries, next, frontier FROM object WHERE hash = $1", objectId.ToBytes());
        _batch.Add($"""
            SELECT e.place, e.hash, e.payload_hash, e.prev, e.tags, e.checksum{payloads} FROM entry e {join}
            WHERE e.place >= (SELECT id << 32 FROM object WHERE hash = $1) AND e.place < (SELECT (id + 1) << 32 FROM object WHERE hash = $1) ORDER BY e.place
            """, objectId.ToBytes());
        if (!inTransaction) _batch.Add("COMMIT");
        _reader = _batch.ExecuteReader();
        if (_reader.Read())
        {
            Exists = true;
            ObjectNumber = _reader.GetInt64(0);
            Counts = IndexCounts.Read(objectId, _reader.GetInt64(1), _reader.GetInt64(2), _reader.GetFieldValue<byte[]>(3));
        }
        _reader.NextResult();
    }

    /// <summary>Whether the object exists in the store.</summary>
    internal bool Exists { get; }

    /// <summary>The object's number in the tables.</summary>
    internal long ObjectNumber { get; }

    /// <summary>The counts and heads from the object's row.</summary>
    internal IndexCounts Counts { get; }

    /// <summary>Returns the records in the order in which they were stored. They can be enumerated only once, and the same row instance is reused.</summary>
    internal IEnumerable<Row> Rows()
    {
        var row = new Row();
        while (_reader.Read())
        {
            row.Load(_reader, _withPayloads);
            yield return row;
        }
    }

    public void Dispose()
    {
        _reader.Dispose();
        _batch.Dispose();
    }

    /// <summary>The stored metadata of one entry. It includes the entry's payload if payloads were requested and the payload is stored.</summary>
    internal sealed class Row : IIndexRow
    {
        private byte[] _hash = [], _payloadHash = [], _prev = [], _tags = [];

        public long Place { get; private set; }
        public ReadOnlySpan<byte> Hash => _hash;
        public ReadOnlySpan<byte> PayloadHash => _payloadHash;
        public ReadOnlySpan<byte> Prev => _prev;
        public ReadOnlySpan<byte> Tags => _tags;
        public long Checksum { get; private set; }
        public byte[]? Body { get; private set; }
        public long BodyChecksum { get; private set; }

        internal void Load(NpgsqlDataReader reader, bool withPayload)
        {
            (Place, Checksum) = (reader.GetInt64(0), reader.GetInt64(5));
            _hash = reader.GetFieldValue<byte[]>(1);
            _payloadHash = reader.GetFieldValue<byte[]>(2);
            _prev = reader.GetFieldValue<byte[]>(3);
            _tags = reader.GetFieldValue<byte[]>(4);
            bool hasPayload = withPayload && !reader.IsDBNull(6);
            Body = hasPayload ? reader.GetFieldValue<byte[]>(6) : null;
            BodyChecksum = hasPayload ? reader.GetInt64(7) : 0;
        }
    }
}
