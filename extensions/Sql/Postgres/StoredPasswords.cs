using System.Text.Json;
using Hhs.Actors;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Sql;

/// <summary>The passwords of the registered databases. They are in a file that only its owner can read, so that the store and its backups lack them.</summary>
/// <param name="folder">The node's data folder, or null if it has none.</param>
internal sealed class StoredPasswords(string? folder)
{
    /// <summary>Returns the form of a path or address that may be in the store.</summary>
    public static string Without(string target) => PostgresAddressParser.IsUri(target) ? PostgresAddressParser.WithoutPasswords(target) : target;

    /// <summary>Removes the passwords that an earlier release has put into a store from a copy of that store.</summary>
    public static void RemoveFromBackup(string copy)
    {
        using var session = new SqliteSession(copy, SessionMode.ReadWrite, CacheKibibytes);
        if (session.QueryNumber("SELECT COUNT(*) FROM sqlite_master WHERE name = 'setting'") == 0) return;
        var settings = new SqliteSettings(session);
        var withPassword = settings.ReadIntact(session, StoreKeys.Tables).Where(setting => KeyWithout(setting.Key) != setting.Key).ToList();
        if (withPassword.Count == 0) return;
        session.EnableCheckpointOnClose();
        foreach (var (key, tables) in withPassword)
        {
            settings.Put(session, KeyWithout(key), tables);
            settings.Put(session, key, null);
        }
        session.Execute("VACUUM");

        static string KeyWithout(string key) => StoreKeys.Tables + Without(key[StoreKeys.Tables.Length..]);
    }

    /// <summary>Returns an address with its stored password. An address that has its own password is returned unchanged.</summary>
    public string With(string target) => PostgresAddress.IsAddress(target) ? Read().GetValueOrDefault(target, target) : target;

    /// <summary>Stores the password of an address, if it has one.</summary>
    public void Save(string target)
    {
        if (Without(target) != target) Change(addresses => addresses[Without(target)] = target);
    }

    /// <summary>Deletes the password of an address.</summary>
    public void Delete(string target)
    {
        if (PostgresAddress.IsAddress(target) && File.Exists(FilePath)) Change(addresses => addresses.Remove(Without(target)));
    }

    private string? FilePath => folder is null ? null : Path.Join(folder, DataFolder.SqlPasswordsName);

    // Maps each address without its password to the whole address.
    private Dictionary<string, string> Read()
    {
        try
        {
            return File.Exists(FilePath) ? JsonSerializer.Deserialize<Dictionary<string, string>>(File.ReadAllBytes(FilePath)) ?? [] : [];
        }
        catch (JsonException)
        {
            throw new IOException($"{FilePath} is damaged: delete it, and repeat 'hhs tables add' with each password");
        }
    }

    private void Change(Action<Dictionary<string, string>> change)
    {
        string path = FilePath ?? throw new InvalidOperationException("a node without a data folder cannot store a password");
        lock (Changing)
        {
            var addresses = Read();
            change(addresses);
            if (addresses.Count == 0) File.Delete(path);
            else Replace(path, addresses);
            FolderFlush.Flush(folder!);
        }
    }

    private static void Replace(string path, Dictionary<string, string> addresses)
    {
        string draft = TempFiles.PathNextTo(path);
        TempFiles.CreateForOwner(draft);
        try
        {
            using (var file = new FileStream(draft, FileMode.Open, FileAccess.Write))
            {
                JsonSerializer.Serialize(file, addresses);
                file.Flush(flushToDisk: true);
            }
            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    private const int CacheKibibytes = 256;

    // A running node executes several commands at once.
    private static readonly Lock Changing = new();
}
