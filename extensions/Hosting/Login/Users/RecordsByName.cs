using System.Text;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stores rights and replay permits with an index, so that deleting or moving a collection reads only its own records.</summary>
/// <remarks>
/// A record's key is <c>login/KIND/USER/NAME</c>, a tab and a key id. Its index entry is an empty setting that begins with the name.
/// The entry is written before its record, and deleted after it. The records of earlier releases are indexed at the first read.
/// </remarks>
internal sealed class RecordsByName(SettingsBuffer settings)
{
    /// <summary>Writes a record, or deletes it if the text is null.</summary>
    public void Put(string key, string? text)
    {
        byte[]? value = text is null ? null : Encoding.UTF8.GetBytes(text);
        if (settings.Holds(key, value)) return;
        if (value is null) Delete([key]);
        else settings.Write((IndexKeyOf(key), []), (key, value));
    }

    /// <summary>Deletes records in one commit.</summary>
    public void Delete(IEnumerable<string> keys) =>
        settings.Write(keys.SelectMany(key => (string[])[key, IndexKeyOf(key)]).Select(name => (name, (byte[]?)null)));

    /// <summary>Returns all users' records of one kind in a collection. The kind is a prefix of <see cref="ServerKeys"/>.</summary>
    public List<(string Key, string Text)> Read(string kind, string name)
    {
        if (settings.Get(ServerKeys.IndexedByName) is null) IndexAll();
        var records = new List<(string Key, string Text)>();
        string prefix = $"{ServerKeys.ByName}{name}\t{kind[StoreKeys.Login.Length..]}";
        foreach (var (entry, _) in settings.Settings(prefix))
        {
            string key = kind + entry[prefix.Length..].Insert(UserLength, name);
            if (settings.Get(key) is { } value) records.Add((key, Encoding.UTF8.GetString(value.Span)));
            else RemoveUnused(key);
        }
        return records;
    }

    // A crash can leave an entry without a record, and its name must not outlast the collection.
    private void RemoveUnused(string key)
    {
        settings.Put(IndexKeyOf(key), null);
        // The record may have been written meanwhile.
        if (settings.Get(key) is not null) settings.Put(IndexKeyOf(key), []);
    }

    private void IndexAll()
    {
        var records = settings.Settings(ServerKeys.Right).Concat(settings.Settings(ServerKeys.ReplayPermit));
        foreach (var part in records.Chunk(EntriesPerCommit)) settings.Write(part.Select(record => (IndexKeyOf(record.Key), (byte[]?)[])));
        settings.Put(ServerKeys.IndexedByName, "1"u8.ToArray());
    }

    // Moves the name to the front.
    private static string IndexKeyOf(string key)
    {
        var (start, end) = (key.IndexOf('/', StoreKeys.Login.Length) + 1 + UserLength, key.LastIndexOf('\t'));
        return $"{ServerKeys.ByName}{key[start..end]}\t{key[StoreKeys.Login.Length..start]}{key[end..]}";
    }

    private const int UserLength = ContentHash.TextLength + 1, EntriesPerCommit = 1000;
}
