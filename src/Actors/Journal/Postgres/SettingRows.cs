using Npgsql;

namespace Hhs.Actors;

/// <summary>The statements for the table <c>setting</c>. Each method takes one round trip.</summary>
internal static class SettingRows
{
    public static byte[]? Get(NpgsqlConnection connection, string name) => (byte[]?)connection.Scalar("SELECT value FROM setting WHERE name = $1", name);

    public static Dictionary<string, ReadOnlyMemory<byte>> Get(NpgsqlConnection connection, string[] names)
    {
        using var command = connection.Command("SELECT name, value FROM setting WHERE name = ANY ($1)", [names]);
        return Read(command);
    }

    /// <summary>Returns the settings whose names start with a prefix, in ordinal order.</summary>
    public static KeyValuePair<string, ReadOnlyMemory<byte>>[] List(NpgsqlConnection connection, string prefix)
    {
        // A prepared statement cannot derive an upper bound from starts_with, and would read the index to its end.
        using var command = prefix is [.. var start, < '~' and var last]
            ? connection.Command("SELECT name, value FROM setting WHERE name >= $1 AND name < $2", prefix, start + (char)(last + 1))
            : connection.Command("SELECT name, value FROM setting WHERE name >= $1 AND starts_with(name, $1)", prefix);
        return [.. Read(command).OrderBy(setting => setting.Key, StringComparer.Ordinal)];
    }

    /// <summary>Writes and removes settings in one transaction. The last change of a name counts.</summary>
    /// <remarks>Rows are changed in the order of their names, so two transactions never wait for each other's locks.</remarks>
    public static int Put(NpgsqlConnection connection, IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        var latest = new SortedDictionary<string, byte[]?>(StringComparer.Ordinal);
        foreach (var (name, value) in changes) latest[name] = value?.ToArray();
        using var batch = new NpgsqlBatch(connection);
        var (names, values) = (new List<string>(), new List<byte[]>());
        foreach (var (name, value) in latest)
        {
            if (value is not null)
            {
                names.Add(name);
                values.Add(value);
                continue;
            }
            AddWrites();
            batch.Add("DELETE FROM setting WHERE name = $1", name);
        }
        AddWrites();
        return batch.ExecuteNonQuery();

        void AddWrites()
        {
            if (names.Count == 0) return;
            batch.Add("INSERT INTO setting SELECT * FROM unnest($1, $2) ON CONFLICT (name) DO UPDATE SET value = excluded.value",
                names.ToArray(), values.ToArray());
            names.Clear();
            values.Clear();
        }
    }

    /// <summary>Replaces a setting if it still has the value <paramref name="before"/>, where null means that it does not exist.</summary>
    public static bool TryReplace(NpgsqlConnection connection, string name, byte[]? before, byte[] value)
    {
        int changed = before is null
            ? connection.Execute("INSERT INTO setting VALUES ($1, $2) ON CONFLICT (name) DO NOTHING", name, value)
            : connection.Execute("UPDATE setting SET value = $2 WHERE name = $1 AND value = $3", name, value, before);
        return changed == 1;
    }

    private static Dictionary<string, ReadOnlyMemory<byte>> Read(NpgsqlCommand command)
    {
        var settings = new Dictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        using var rows = command.ExecuteReader();
        while (rows.Read()) settings[rows.GetString(0)] = rows.GetFieldValue<byte[]>(1);
        return settings;
    }
}
