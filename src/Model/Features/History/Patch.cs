using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>Three-way merge, as <c>git revert</c> makes one: the operations on top of <c>now</c> that lead from <c>from</c> to <c>to</c> there.</summary>
/// <remarks>
/// Whatever <c>now</c> shows otherwise than <c>from</c> stays, and what is so already is not done again. For an undo, <c>to</c> is <c>from</c> without
/// the entries that are undone. So a step is one patch, however many writes of others lie between its entries. Source: docs/undo.md.
/// </remarks>
internal sealed class Patch
{
    private readonly DagLog _log;
    private readonly DagVersion _from, _to;
    private readonly HashSet<int>? _undone;
    private bool _hasPassedOver;

    private Patch(DagLog log, DagVersion from, DagVersion to, DagVersion now, HashSet<int>? undone) =>
        (_log, _from, _to, Now, _undone) = (log, from, to, now, undone);

    /// <summary>Takes back entries of the history of <paramref name="now"/>, and passes over those that have no undo.</summary>
    public static Patch Undo(DagLog log, IReadOnlyList<int> entries, DagVersion now)
    {
        var from = log.MinimalVersionOf(entries);
        return new(log, from, from, now, [.. entries]) { IsLenient = true };
    }

    /// <summary>Takes back what a version has and an earlier one has not.</summary>
    public static Patch Revert(DagLog log, DagVersion version, DagVersion before, DagVersion now)
    {
        var from = log.MinimalVersionOf([.. version.Tips, .. before.Tips]);
        return new(log, from, from, now, [.. log.EntriesBetween(before, version)]);
    }

    /// <summary>Makes <paramref name="now"/> show what a version of its history does.</summary>
    public static Patch Restore(DagLog log, DagVersion version, DagVersion now) => new(log, now, version, now, null);

    /// <summary>Whether an object shows something else now than at a version.</summary>
    public static bool Differs(ReplicatedObject target, DagVersion version, DagVersion now)
    {
        var back = new Patch(target.Scope.Log, now, version, now, null) { IsLenient = true };
        return back.For(target).Any() || back._hasPassedOver;
    }

    /// <summary>The version that the operations are for.</summary>
    public DagVersion Now { get; }

    /// <summary>Whether <c>from</c> is <c>now</c>: then nothing of others is spared.</summary>
    public bool IsRestore => _undone is null;

    /// <summary>Whether it takes back one writer's own step, or only compares. A revert or restore is whole, and others may write it, too.</summary>
    public bool IsLenient { get; private init; }

    private ILookup<string, int> UndoneByKey => field ??= _undone!.Order()
        .SelectMany(entry => _log.TagsOf(entry).Select(tag => (tag.Key, Entry: entry)).Distinct())
        .ToLookup(each => each.Key, each => each.Entry, StringComparer.Ordinal);

    /// <summary>The operations for an object, bare of signature, and mostly of nonce. Each is valid at <see cref="Now"/>, and on top of the others.</summary>
    /// <exception cref="ArgumentException">The object, or something in it that has changed, has no undo.</exception>
    public IEnumerable<Literal.Map> For(ReplicatedObject target)
    {
        if (target.Description?.Patch is { } patch) return patch(target, this);
        PassOver(target.Description?.Title ?? $"a {Reject.Excerpt(target.TypeId)}");
        return [];
    }

    /// <summary>The same for an object that is nested in the one that is patched. Its mere making needs no undo.</summary>
    public IEnumerable<Literal.Map> ForNested(ReplicatedObject child, IEnumerable<int> changed) =>
        changed.Any(entry => _log.HashOf(entry) != child.Id) ? For(child) : [];

    /// <summary>Whether a write that <c>from</c> shows is to stay, since it is not undone.</summary>
    /// <remarks>Without an undone write beside it, an older one would be its rival again, and could win.</remarks>
    public bool Spares(ConflictCandidate? shown) => shown is not null && _log.TryIndex(shown.Entry, out int entry) && _undone?.Contains(entry) == false;

    /// <summary>Says that something has changed which cannot be taken back.</summary>
    /// <exception cref="ArgumentException">The patch is to be whole.</exception>
    public void PassOver(string title)
    {
        if (!IsLenient) throw new ArgumentException($"{title} has no undo: it cannot be restored or reverted");
        _hasPassedOver = true;
    }

    /// <summary>The three versions as an object sees them. No patch leads behind the object's own making.</summary>
    /// <remarks>An entry that is void by now has nothing to undo. A restore brings it back, since its version showed it.</remarks>
    public (Sight From, Sight To, Sight Now) Sights(ObjectScope scope, ObjectAuthority? authority)
    {
        _log.TryIndex(scope.Id, out int made);
        var counts = scope.Counting(authority, Now);
        Sight from = new(_log, _from, Now, counts), now = new(_log, Now, Now, counts);
        if (_undone is not null) return (from, new(_log, _to, Now, IsLeft), now);
        var to = _log.Includes(_to, made) ? _to : _log.MinimalVersionOf([.. _to.Tips, made]);
        return (from, new(_log, to, to, scope.Counting(authority, to)), now);

        bool IsLeft(int entry) => entry == made || (!_undone.Contains(entry) && counts?.Invoke(entry) != false);
    }

    /// <summary>An object's entries with a tag under a key that count in only one of <c>from</c> and <c>to</c>, ascending.</summary>
    public IEnumerable<int> Changed(ObjectScope scope, ObjectAuthority? authority, string key)
    {
        var (from, to, _) = Sights(scope, authority);
        var entries = IsRestore ? scope.EntriesSince(authority, to.At, Now, key) : UndoneByKey[scope.Tag(key, "").Key];
        return entries.Where(entry => from.Has(entry) != to.Has(entry));
    }

    /// <summary>An object's entries with a tag under a key that came after <c>from</c>, ascending.</summary>
    public IReadOnlyList<int> Later(ObjectScope scope, string key) => _log.EntriesBetween(_from, Now, TagFilter.OfKeys(scope.Tag(key, "").Key));

    /// <summary>Most bytes of values in one operation: so much fits into an entry of a private object, too.</summary>
    public const int OperationBytesMax = 512 << 10;
}

/// <summary>One of the three versions of a <see cref="Patch"/>.</summary>
/// <param name="Log">The log.</param>
/// <param name="At">The version.</param>
/// <param name="JudgedFrom">The version that it is judged from.</param>
/// <param name="Counts">Which of its entries count; null where all do.</param>
internal sealed record Sight(DagLog Log, DagVersion At, DagVersion JudgedFrom, Func<int, bool>? Counts)
{
    /// <summary>Whether an entry is in the version, and counts.</summary>
    public bool Has(int entry) => Log.Includes(At, entry) && Counts?.Invoke(entry) != false;

    /// <summary>The latest entries with a tag, in ascending order of their hashes.</summary>
    public IReadOnlyList<int> Latest(Tag tag) => Log.Cover(At, TagFilter.Of(tag), Counts);
}
