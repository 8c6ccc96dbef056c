using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Authority;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

/// <summary>Finds the voided writes of a collection: writes of other devices that once took effect on this device, and are now ignored.</summary>
/// <remarks>
/// <para>When the server revokes a key, all writes of that key that the server had not seen are ignored from then on.
/// Normally these are just writes that came too late.
/// But a server that was restored from a backup has also lost writes that it had accepted, and those become ignored too.
/// Only a device that has already shown such a write can tell the two cases apart.</para>
/// <para>So the device stores its current version as a checkpoint at the start of each connection, and reports the writes that were in
/// effect at a checkpoint. A write that came too late is ignored from its arrival, and is never reported.
/// An older checkpoint is kept until the user dismisses its voided writes.</para>
/// </remarks>
internal sealed class VoidedWrites(ContentHash id, IJournal journal, Func<string?, bool> isOwnKey)
{
    private Position[] _checkpoints = journal.TryGetSetting(Prefix + id, out var stored) ? Parse(stored.Span) : [];
    private (int[] Advances, int[] Entries)? _cache;

    /// <summary>
    /// Returns the log indices of other devices' writes that once took effect and are now ignored.
    /// The result is cached, so the same array instance is returned until the permissions or the stored checkpoints change.
    /// </summary>
    public int[] Find(ObjectAuthority authority)
    {
        int[] advances = [.. authority.Advances(authority.Scope.Log.FrontierVersion)];
        if (_cache is not { } cache || !cache.Advances.AsSpan().SequenceEqual(advances))
            _cache = cache = (advances, _checkpoints.SelectMany(checkpoint => VoidedSince(checkpoint, authority)).Distinct().ToArray());
        return cache.Entries;
    }

    /// <summary>
    /// Stores the collection's current version as a checkpoint, against which writes that later become ignored are detected.
    /// Call it before a new connection delivers entries.
    /// </summary>
    public void AddCheckpoint(ObjectAuthority authority) =>
        Store([.. _checkpoints.Where(checkpoint => VoidedSince(checkpoint, authority).Any()), authority.Scope.Log.Frontier]);

    /// <summary>
    /// Stops reporting the writes that are already ignored at the given version, by making that version the only checkpoint to compare against.
    /// </summary>
    public void Dismiss(Position frontier) => Store([frontier]);

    private IEnumerable<int> VoidedSince(Position checkpoint, ObjectAuthority authority)
    {
        var (log, now) = (authority.Scope.Log, authority.Scope.Log.FrontierVersion);
        if (!log.TryVersion(checkpoint, out var then)) return [];
        // Only an entry that is concurrent with a later permission update can have become ignored.
        // Select those entries first, because evaluating permissions is slow. Such entries are rare unless the server was restored from a backup.
        var concurrent = log.EntriesBetween(then, now, authority.AdvanceFilter).SelectMany(advance => log.EntriesBetween(log.VersionOf(advance), then));
        var (countedThen, countsNow) = (authority.Counts(then), authority.Counts(now));
        return concurrent.Distinct().Where(entry => !isOwnKey(authority.AuthorOf(entry)) && !countsNow(entry) && countedThen(entry));
    }

    // Replaces and persists the checkpoints. If the store is full, the error is ignored so that the sync continues, and the checkpoints are
    // kept only in memory.
    private void Store(Position[] checkpoints)
    {
        if (checkpoints.SequenceEqual(_checkpoints)) return;
        (_checkpoints, _cache) = (checkpoints, null);
        byte[] bytes = Encoding.UTF8.GetBytes(string.Join('\n', checkpoints.Select(checkpoint => string.Join(' ', checkpoint))));
        OpenObjects.TryStore(() => journal.PutSetting(Prefix + id, bytes));
    }

    private static Position[] Parse(ReadOnlySpan<byte> bytes) =>
        [.. Encoding.UTF8.GetString(bytes).Split('\n').Select(line => Position.Of([.. line.Split(' ').Select(tip => ContentHash.Parse(tip))]))];

    private const string Prefix = StoreKeys.Login + "checkpoints/";
}
