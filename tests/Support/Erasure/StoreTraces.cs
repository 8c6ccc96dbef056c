using System.Data.Common;
using System.IO.Compression;
using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Model;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hhs.Tests;

/// <summary>Searches all bytes of a store for data that must be erased. Each method returns the places where it has found any.</summary>
/// <remarks>
/// Search with the same instance before the erasure, and assert that something is found. That proves the search, and it also takes samples of
/// the compressed rows that contain the data. A later search then recognizes their remains in unused pages, which cannot be unpacked.
/// </remarks>
internal sealed class StoreTraces(params string[] texts)
{
    private readonly List<(string Name, byte[] Bytes)> _needles =
        [.. texts.SelectMany(text => new[] { (text, Encoding.UTF8.GetBytes(text)), (text, Encoding.Unicode.GetBytes(text)) })];

    /// <summary>Also searches for a file's key, and for the encrypted form in which stores keep its content.</summary>
    public StoreTraces WithFile(Attachment file, byte[] content)
    {
        AddBinary($"the key of {file.Name}", file.Key);
        foreach (var (number, part) in content.Chunk(PieceCodec.Bytes).Index())
        {
            byte[] padded = [.. part, .. new byte[PieceCodec.LengthOf(file.Size, number) - part.Length]];
            foreach (byte[] sample in SamplesOf(PieceCodec.Encrypt(file.Key, number, padded))) AddBinary($"the content of {file.Name}", sample);
        }
        return this;
    }

    /// <summary>Also searches for some bytes, as they are and at any place of a Base64 text.</summary>
    public StoreTraces WithBytes(string name, byte[] bytes)
    {
        _needles.Add((name, bytes));
        for (int skipped = 0; skipped < 3; skipped++)
            _needles.Add((name, Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes, skipped, (bytes.Length - skipped) / 3 * 3))));
        return this;
    }

    /// <summary>Searches the files of a server's data folder, or of a closed <c>HhsPeer</c>.</summary>
    public string[] InFolder(string path)
    {
        // Lock files are empty, and cannot be opened.
        var files = new DirectoryInfo(path).GetFiles("*", SearchOption.AllDirectories).Where(file => file.Length > 0).ToDictionary(file => file.FullName, Read);
        var databases = files.Where(file => file.Value.AsSpan().StartsWith("SQLite format 3"u8));
        return [.. databases.SelectMany(file => InSqlite(file.Key)), .. files.SelectMany(file => InBytes(Path.GetFileName(file.Key), file.Value))];
    }

    /// <summary>Searches one file of a store, and its saved indexes. Pass a page's file through <c>PageStoreFile.Unpack</c> first.</summary>
    public string[] InBytes(string name, byte[] bytes)
    {
        var found = Find(name, bytes);
        for (int at = 0; bytes.AsSpan(at).IndexOf("index/"u8) is >= 0 and var offset;)
        {
            at += offset + 1;
            found.AddRange(Unpack(bytes, at, IndexHeaderBytesMax).SelectMany(index => Find($"an index in {name}", index)));
        }
        return [.. found];
    }

    /// <summary>Searches the rows of a PostgreSQL database or schema, and the files of its tables and indexes. It needs a superuser.</summary>
    public string[] InPostgres(string connectionString, string schema = "%")
    {
        using var connection = new NpgsqlConnection(connectionString + ";Pooling=false");
        connection.Open();
        Query(connection, "CHECKPOINT");
        string own = $"FROM pg_class WHERE relnamespace::regnamespace::text LIKE '{schema}' AND oid >= {FirstUserOid} AND relkind IN ('r', 'i')";
        var found = InTables(connection, $"SELECT oid::regclass::text {own} AND relkind = 'r'");
        string relations = $"SELECT oid {own} UNION SELECT reltoastrelid {own} AND reltoastrelid <> 0";
        foreach (object[] row in Query(connection, $"SELECT oid::regclass::text, pg_read_binary_file(pg_relation_filepath(oid)) FROM ({relations}) r"))
            found.AddRange(Find($"the file of {row[0]}", (byte[])row[1]));
        return [.. found];
    }

    private List<string> InSqlite(string path)
    {
        using var connection = new SqliteConnection($"Data Source={path};Mode=ReadOnly;Pooling=False");
        connection.Open();
        return InTables(connection, "SELECT '\"' || name || '\"' FROM sqlite_schema WHERE type = 'table'");
    }

    private List<string> InTables(DbConnection connection, string tablesQuery) =>
    [
        .. (from table in Query(connection, tablesQuery)
            from row in Query(connection, $"SELECT * FROM {table[0]}")
            from value in row
            where value is byte[] or string
            from place in InValue($"table {table[0]}", value as byte[] ?? Encoding.UTF8.GetBytes((string)value))
            select place).Distinct(),
    ];

    private List<string> InValue(string place, byte[] value)
    {
        if (Find(place, value) is [_, ..] plain) return plain;
        if (value.Length <= SampleBytes || value[0] == '{' && value[1] == '"') return [];   // Hashes and JSON texts are not compressed.
        List<string> packed = [.. Unpack(value, 0, BlockHeaderBytesMax).SelectMany(content => Find($"{place}, compressed", content))];
        if (packed.Count > 0) _needles.Add(("a compressed row", value[..SampleBytes]));
        return packed;
    }

    private List<string> Find(string place, byte[] bytes) =>
        [.. _needles.Where(needle => bytes.AsSpan().IndexOf(needle.Bytes) >= 0).Select(needle => $"{needle.Name} in {place}").Distinct()];

    private void AddBinary(string name, byte[] bytes) => _needles.AddRange((name, bytes), (name, Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes))));

    // A compressed stream follows a header of a few numbers. Trying each start keeps this class independent of the stores' formats.
    private static IEnumerable<byte[]> Unpack(byte[] bytes, int from, int headerBytesMax)
    {
        for (int start = from; start < Math.Min(bytes.Length, from + headerBytesMax); start++)
        {
            yield return ReadUntilInvalid(new DeflateStream(new MemoryStream(bytes, start, bytes.Length - start), CompressionMode.Decompress));
            yield return ReadUntilInvalid(new BrotliStream(new MemoryStream(bytes, start, bytes.Length - start), CompressionMode.Decompress));
        }
    }

    private static byte[] ReadUntilInvalid(Stream stream)
    {
        using var content = new MemoryStream();
        try
        {
            using (stream) stream.CopyTo(content);
        }
        catch (Exception wrongStart) when (wrongStart is InvalidDataException or InvalidOperationException)
        {
            // No stream of this kind starts here.
        }
        return content.ToArray();
    }

    private static IEnumerable<byte[]> SamplesOf(byte[] bytes) =>
        bytes.Chunk(SampleBytes).Where((sample, number) => sample.Length == SampleBytes && number % SampleInterval == 0);

    private static List<object[]> Query(DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var reader = command.ExecuteReader();
        var rows = new List<object[]>();
        while (reader.Read()) rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)]);
        return rows;
    }

    private static byte[] Read(FileInfo file)
    {
        using var stream = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        stream.CopyTo(bytes);
        return bytes.ToArray();
    }

    private const int SampleBytes = 48;   // A multiple of three, so that a sample's Base64 text is part of the whole piece's.
    private const int SampleInterval = 256;
    private const int BlockHeaderBytesMax = 12, IndexHeaderBytesMax = 80;
    private const int FirstUserOid = 16_384;
}
