using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Protocols;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Saves a tracker's announcements to disk, so that objects can still be found right after a restart.</summary>
/// <remarks>
/// The file is written completely under a temporary name and then renamed, so a crash leaves either the old or the new snapshot.
/// Peers soon repeat any announcements that were made after the last snapshot. Unreadable lines are skipped. See docs/internals/decisions.md.
/// This class is not thread-safe.
/// </remarks>
internal sealed class TrackerStore : IDisposable
{
    private readonly FileStream _lock;
    private readonly string _path;

    /// <exception cref="JournalException">Another tracker uses the folder, or the folder is not writable.</exception>
    public TrackerStore(string directory)
    {
        DataFolder.Prepare(directory);
        _path = Path.Combine(directory, Name);
        _lock = StoreLock.Take(_path);
    }

    /// <summary>Reads the snapshot. Returns an empty list if there is no snapshot.</summary>
    /// <param name="now">The current time on the registry's clock, to which the expiry times are converted.</param>
    /// <param name="utc">The current wall-clock time. The file stores expiry times by this clock.</param>
    /// <param name="damaged">The number of lines that could not be read.</param>
    public IReadOnlyList<TrackerRegistration> Load(TimeSpan now, DateTimeOffset utc, out int damaged)
    {
        damaged = 0;
        var read = new List<TrackerRegistration>();
        if (!File.Exists(_path)) return read;
        using var lines = File.ReadLines(_path, Encoding.UTF8).GetEnumerator();
        if (!lines.MoveNext() || lines.Current != Header)
        {
            damaged = 1;
            return read;
        }
        while (lines.MoveNext())
        {
            if (Read(lines.Current, now, utc) is { } registration) read.Add(registration);
            else damaged++;
        }
        return read;
    }

    /// <summary>Writes a snapshot, and flushes it to disk before returning.</summary>
    public void Save(IReadOnlyList<TrackerRegistration> registrations, TimeSpan now, DateTimeOffset utc)
    {
        string temporaryPath = _path + ".new";
        var buffer = new JsonBuffer();
        using (var file = new FileStream(temporaryPath, FileMode.Create, FileAccess.Write))
        {
            file.Write(Encoding.UTF8.GetBytes(Header + "\n"));
            foreach (var registration in registrations)
            {
                buffer.Clear();
                Write(registration, now, utc, buffer);
                file.Write(buffer.Written);
            }
            FileFlush.Flush(file);
        }
        File.Move(temporaryPath, _path, overwrite: true);
        FolderFlush.FlushFolderOf(_path);
    }

    public void Dispose() => _lock.Dispose();

    private static void Write(TrackerRegistration registration, TimeSpan now, DateTimeOffset utc, JsonBuffer to)
    {
        var line = Literal.Map.Of(
            ("addresses", new Literal.Array([.. registration.Peer.Addresses.Select(a => (Literal)a)])),
            ("expires", (utc + (registration.Expires - now)).ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)),
            ("keyId", registration.Peer.KeyId.ToString()),
            ("network", registration.Network),
            ("topic", registration.Topic));
        JsonText.Write(registration.Instance is { } instance ? line.With("instance", instance) : line, to);
        to.Add((byte)'\n');
    }

    private static TrackerRegistration? Read(string line, TimeSpan now, DateTimeOffset utc)
    {
        if (!LiteralReader.TryRead(Encoding.UTF8.GetBytes(line), out var json, out _) || json is not Literal.Map map) return null;
        if (map.Text("topic") is not { Length: > 0 } topic) return null;
        if (map.Text("network") is not { } network) return null;
        if (!KeyId.TryParse(map.Text("keyId"), out var keyId)) return null;
        if (!long.TryParse(map.Text("expires"), CultureInfo.InvariantCulture, out long expires)) return null;
        if (map["addresses"] is not Literal.Array { Items: var items }) return null;
        var addresses = new List<string>(items.Length);
        foreach (var item in items)
        {
            if (item is not Literal.String { Value: var address } || !DialAddress.IsValid(address)) return null;
            addresses.Add(address);
        }
        double remaining = Math.Clamp(expires - utc.ToUnixTimeMilliseconds(), -1, RemainingMillisecondsMax);
        return new(topic, new(keyId, addresses), network, now + TimeSpan.FromMilliseconds(remaining)) { Instance = map.Text("instance") };
    }

    /// <summary>The name of the snapshot file in the data folder.</summary>
    public const string Name = "tracker.announcements";

    private const string Header = "hhs tracker announcements, version 1";
    // Caps the remaining lifetime of a loaded announcement, only to prevent an overflow. TrackerRegistry applies the real lifetime limit.
    private const double RemainingMillisecondsMax = 1e9;
}
