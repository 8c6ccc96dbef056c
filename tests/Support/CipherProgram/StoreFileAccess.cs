using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.CipherProgram;

/// <summary>The commands that use a peer's database through a connection of their own, which is set up like the store's.</summary>
internal sealed class StoreFileAccess(HhsPeer peer)
{
    private string Database => Path.Join(peer.Folder, "device.db");

    private StoreCipher? Cipher => peer.StoreKey is { } key ? new(key) : null;

    /// <summary>Returns the device's secret key, and bytes of payloads and compressed blocks as they are stored, each as NAME=HEX.</summary>
    public string Samples()
    {
        using var session = Open();
        var rows = session[
            """
            SELECT 'device key=' || hex(value) FROM setting WHERE name = 'identity'
            UNION ALL SELECT * FROM (SELECT 'payload=' || hex(substr(body, length(body) / 2, 24)) FROM payload ORDER BY length(body) DESC LIMIT 3)
            UNION ALL SELECT 'block=' || hex(substr(texts, 100, 24)) FROM block WHERE length(texts) > 200
            """];
        var samples = new List<string>();
        while (rows.Step()) samples.Add(rows.Text(0));
        return string.Join(',', samples);
    }

    /// <summary>Holds a sort and a statement journal open that are too large for SQLite's memory, until the process is killed.</summary>
    public string SpillAndPause()
    {
        using var session = Open();
        // This shows the files that other builds of SQLite write by default.
        if (Cipher is null) session.Execute("PRAGMA temp_store = FILE");
        session.Execute("BEGIN; UPDATE payload SET body = body || x'00', place = place");
        session["SELECT a.body FROM payload a, payload b ORDER BY random()"].Step();
        Console.WriteLine("paused");
        return Console.In.ReadToEnd();
    }

    /// <summary>Drops an object from the closed store and scrubs the store, as after a withdrawn access.</summary>
    public string EraseLargestObject()
    {
        using var journal = SqliteJournal.Open(Database, SqliteOptions.Device with { Cipher = Cipher });
        journal.Drop(journal.Objects.Select(each => each.ObjectId).MaxBy(journal.BytesOf));
        journal.Replacing.Scrub();
        return "erased";
    }

    /// <summary>Rewrites the closed store, and leaves a copy like the one that a kill during the rewrite would leave.</summary>
    public string Vacuum(string copy)
    {
        using var session = Open();
        using var lockFile = StoreLock.Take(Database);
        session.EnableCheckpointOnClose();
        File.WriteAllBytes(copy, []);
        session["VACUUM INTO ?"].Bind(copy).Run();
        SqliteVacuum.Run(new(Database, lockFile, session));
        return "rewritten";
    }

    private SqliteSession Open() => new(Database, SessionMode.ReadWrite, cacheKibibytes: 64, cipher: Cipher);
}
