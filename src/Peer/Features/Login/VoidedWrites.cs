using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Authority;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

/// <summary>Finds the writes of other devices that once counted in this copy of a collection, and are now ignored (void).</summary>
/// <remarks>
/// A revocation voids the writes of a key that are outside the revocation's history. A server that was restored from a backup lacks writes that it had
/// saved, so its revocations void those writes too. The server cannot distinguish them from late writes, but a device that has shown them can.
/// The device stores its heads as a checkpoint at the start of each connection. An older checkpoint stays until its voided writes are dismissed.
/// A late write is already void when it arrives, so it counts at no checkpoint and is not reported.
/// </remarks>
internal sealed class VoidedWrites(ContentHash id, IJournal journal, Func<string?, bool> isOwnKey)
{
    private Position[] _checkpoints = journal.TryGetSetting(Prefix + id, out var stored) ? Parse(stored.Span) : [];
    private (int[] Advances, int[] Entries)? _cache;

    /// <summary>Returns the log indices of the voided entries. The same array is returned until the permissions or the checkpoints change.</summary>
    public int[] Find(ObjectAuthority authority)
    {
        int[] advances = [.. authority.Advances(authority.Scope.Log.FrontierVersion)];
        if (_cache is not { } cache || !cache.Advances.AsSpan().SequenceEqual(advances))
            _cache = cache = (advances, _checkpoints.SelectMany(checkpoint => VoidedSince(checkpoint, authority)).Distinct().ToArray());
        return cache.Entries;
    }

    /// <summary>Stores the current heads as a checkpoint. Call it before a new connection delivers entries.</summary>
    public void AddCheckpoint(ObjectAuthority authority) =>
        Store([.. _checkpoints.Where(checkpoint => VoidedSince(checkpoint, authority).Any()), authority.Scope.Log.Frontier]);

    /// <summary>Stops reporting the writes that are void at the given version.</summary>
    public void Dismiss(Position frontier) => Store([frontier]);

    private IEnumerable<int> VoidedSince(Position checkpoint, ObjectAuthority authority)
    {
        var (log, now) = (authority.Scope.Log, authority.Scope.Log.FrontierVersion);
        if (!log.TryVersion(checkpoint, out var then)) return [];
        // Evaluating permissions is slow, so only entries that are concurrent with a later permission update are evaluated. Without a restore, they are rare.
        var concurrent = log.EntriesBetween(then, now, authority.AdvanceFilter).SelectMany(advance => log.EntriesBetween(log.VersionOf(advance), then));
        var (countedThen, countsNow) = (authority.Counts(then), authority.Counts(now));
        return concurrent.Distinct().Where(entry => !isOwnKey(authority.AuthorOf(entry)) && !countsNow(entry) && countedThen(entry));
    }

    // A full store must not end the sync. The checkpoints then last until the store is closed.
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
