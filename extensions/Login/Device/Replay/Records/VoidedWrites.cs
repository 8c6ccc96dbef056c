using System.Text;
using Hhs.Loop;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>
/// Finds the voided writes of a collection. A write of another device is voided if it first took effect on this device, and is now ignored.
/// </summary>
/// <remarks>
/// <para>When the server revokes a key, that key's writes are ignored unless the server has already seen them.
/// Normally this affects only writes that came too late. But a server can also forget accepted writes, if it is restored from a backup.
/// Those writes then become ignored too. Only a device that has already shown such a write can tell the two cases apart.</para>
/// <para>So at the start of each connection, the device stores its current version as a checkpoint.
/// It reports an ignored write only if the write was in effect at a checkpoint.
/// A write that came too late was never in effect, so it is never reported.
/// An older checkpoint is kept until the user dismisses its voided writes.</para>
/// </remarks>
internal sealed class VoidedWrites(ContentHash id, SettingsBuffer settings, Func<string?, bool> isOwnKey)
{
    private Position[] _checkpoints = settings.Get(Prefix + id) is { } stored ? Parse(stored.Span) : [];
    private (int[] Advances, int[] Entries)? _cache;

    /// <summary>
    /// Returns the log indices of the voided writes. These are writes of other devices that were in effect earlier, but are now ignored.
    /// The same cached array is returned until the permissions or the checkpoints change.
    /// </summary>
    public int[] Find(ObjectAuthority authority)
    {
        int[] advances = [.. authority.RevisingAdvances(DagVersion.Empty, authority.Scope.Log.FrontierVersion)];
        if (_cache is not { } cache || !cache.Advances.AsSpan().SequenceEqual(advances))
            _cache = cache = (advances, _checkpoints.SelectMany(checkpoint => VoidedSince(checkpoint, authority)).Distinct().ToArray());
        return cache.Entries;
    }

    /// <summary>
    /// Stores the collection's current version as a checkpoint. If a write in this version is ignored later, the checkpoint reveals that.
    /// Call it before a new connection delivers entries.
    /// </summary>
    public void AddCheckpoint(ObjectAuthority authority) =>
        Store([.. _checkpoints.Where(checkpoint => VoidedSince(checkpoint, authority).Any()), authority.Scope.Log.Frontier]);

    /// <summary>Stops reporting the writes that are already ignored at the given version. Later searches compare only against this version.</summary>
    public void Dismiss(Position frontier) => Store([frontier]);

    /// <summary>Moves the checkpoints back to before the given entries. Call it before those entries and their descendants leave the log.</summary>
    public void Exclude(IReadOnlySet<ContentHash> removed, DagLog log)
    {
        _cache = null;
        if (!_checkpoints.Any(removed.Overlaps)) return;
        var kept = log.VersionWithout(removed, log.Count);
        Store([.. _checkpoints.Select(checkpoint => log.TryVersion(checkpoint, out var then) ? log.PositionOf(log.Meet(then, kept)) : checkpoint)]);
    }

    private IEnumerable<int> VoidedSince(Position checkpoint, ObjectAuthority authority)
    {
        var (log, now) = (authority.Scope.Log, authority.Scope.Log.FrontierVersion);
        if (!log.TryVersion(checkpoint, out var then)) return [];
        // Evaluating permissions is slow, so narrow down the entries first.
        // A permission update can make an existing entry ignored only if the two are concurrent.
        // Such entries are rare unless the server was restored from a backup.
        var concurrent = authority.RevisingAdvances(then, now).SelectMany(advance => log.EntriesBetween(log.VersionOf(advance), then));
        var (countedThen, countsNow) = (authority.Counts(then), authority.Counts(now));
        return concurrent.Distinct().Where(entry => !isOwnKey(authority.AuthorOf(entry)) && !countsNow(entry) && countedThen(entry));
    }

    // Replaces and persists the checkpoints (the earlier versions to compare against).
    // If the store is full, they are kept only in memory, so that the sync can continue.
    private void Store(Position[] checkpoints)
    {
        if (checkpoints.SequenceEqual(_checkpoints)) return;
        (_checkpoints, _cache) = (checkpoints, null);
        byte[] bytes = Encoding.UTF8.GetBytes(string.Join('\n', checkpoints.Select(checkpoint => string.Join(' ', checkpoint))));
        OpenObjects.TryStore(() => settings.Put(Prefix + id, bytes));
    }

    private static Position[] Parse(ReadOnlySpan<byte> bytes) =>
        [.. Encoding.UTF8.GetString(bytes).Split('\n').Select(line => Position.Of([.. line.Split(' ').Select(tip => ContentHash.Parse(tip))]))];

    public const string Prefix = LoginDeviceKeys.Checkpoints;
}
