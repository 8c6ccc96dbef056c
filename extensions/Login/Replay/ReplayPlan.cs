namespace Hhs.Login;

/// <summary>The role of an entry's signing key on this device.</summary>
internal enum KeyRole
{
    /// <summary>The key of another device or of the server.</summary>
    Foreign,

    /// <summary>A former key of this device, whose writes are not repeated.</summary>
    Former,

    /// <summary>A key that was retired while its user kept the right to write. Its lost writes must be repeated with the current key.</summary>
    Replaced,

    /// <summary>The key that signs this device's new writes.</summary>
    Current,
}

/// <summary>Decides which entries a replay removes from a log, and which entries it writes again. Entries are named by their log index.</summary>
/// <remarks>
/// An entry is written again only if the original can never count: it descends from a refused entry, or its key was revoked before it arrived.
/// An entry that the server has accepted is never removed, because this device may have the only copy after a restore.
/// </remarks>
internal sealed class ReplayPlan
{
    private readonly DagLog _log;
    private readonly DagVersion _accepted;
    private readonly Dictionary<ContentHash, List<EntryRefusal>> _refusals = [];

    /// <param name="source">The object. If a key is <see cref="KeyRole.Replaced"/>, the grant of the current key must have arrived.</param>
    /// <param name="roleOf">Returns the role of an entry's key.</param>
    /// <param name="confirmed">A version that the server is known to have saved, such as the heads of its receipts.</param>
    /// <param name="refusals">The server's refusals. Those of unknown entries are skipped, because the server repeats its rounds.</param>
    /// <param name="isIgnored">Returns whether the permissions void an entry; null if no key is <see cref="KeyRole.Replaced"/>.</param>
    public ReplayPlan(
        ReplicatedObject source, Func<int, KeyRole> roleOf, DagVersion confirmed, IEnumerable<EntryRefusal> refusals, Func<int, bool>? isIgnored)
    {
        (Source, RoleOf, _log) = (source, roleOf, source.Scope.Log);
        _accepted = FindAccepted(_log, confirmed, roleOf);
        foreach (var refusal in refusals) Add(refusal);
        foreach (int entry in _log.EntriesBetween(_accepted, _log.FrontierVersion).Order())
        {
            bool followsRemoved = _log.PrevOf(entry).ToArray().Any(Removed.Contains);
            if (followsRemoved || _refusals.ContainsKey(_log.HashOf(entry)) || roleOf(entry) == KeyRole.Replaced) Removed.Add(entry);
        }
        Originals.UnionWith(Removed);
        if (isIgnored is null) return;
        // An unchecked collection stores the late entries of a revoked key, and ignores them. They stay in the log beside their replays.
        Originals.UnionWith(Enumerable.Range(0, _log.Count).Where(entry => roleOf(entry) == KeyRole.Replaced && isIgnored(entry)));
    }

    public ReplicatedObject Source { get; }

    public Func<int, KeyRole> RoleOf { get; }

    public IEnumerable<EntryRefusal> Refusals => _refusals.Values.SelectMany(refusals => refusals);

    /// <summary>The entries that leave the log. The set includes the descendants of each.</summary>
    public HashSet<int> Removed { get; } = [];

    /// <summary>The entries whose writes are replayed or rejected.</summary>
    public SortedSet<int> Originals { get; } = [];

    public IEnumerable<EntryRefusal> RefusalsOf(int entry) => _refusals.GetValueOrDefault(_log.HashOf(entry)) ?? [];

    /// <summary>Adds a refusal. After the construction, it must name one of the <see cref="Removed"/> entries.</summary>
    public void Add(EntryRefusal refusal)
    {
        _refusals.TryAdd(refusal.Entry, []);
        _refusals[refusal.Entry].Add(refusal);
    }

    /// <summary>Returns whether the server is known to have accepted an entry.</summary>
    public bool IsAccepted(int entry) => _log.Includes(_accepted, entry);

    /// <summary>Extends a version that the server has confirmed by the entries of other authors, which come only through the server.</summary>
    public static DagVersion FindAccepted(DagLog log, DagVersion confirmed, Func<int, KeyRole> roleOf)
    {
        var accepted = confirmed;
        foreach (int entry in log.EntriesBetween(confirmed, log.FrontierVersion).OrderDescending())
        {
            if (!log.Includes(accepted, entry) && roleOf(entry) == KeyRole.Foreign) accepted = log.VersionOf([.. accepted.Tips, entry]);
        }
        return accepted;
    }
}
