using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>Computes the operations for an undo, revert or restore, as a three-way merge like <c>git revert</c>.</summary>
/// <remarks>
/// The patch applies the difference between the versions <c>from</c> and <c>to</c> on top of <c>now</c>. Data that has changed between <c>from</c>
/// and <c>now</c> is left alone, and changes that are already in effect are not repeated. For an undo, <c>to</c> is <c>from</c> without the undone entries.
/// So one undo step is one patch, even if other users wrote between its entries. Source: docs/data/history.md#undo.
/// </remarks>
internal sealed class Patch
{
    private readonly DagLog _log;
    private readonly DagVersion _from, _to;
    private readonly HashSet<int>? _undone;
    private bool _hasSkipped;

    private Patch(DagLog log, DagVersion from, DagVersion to, DagVersion now, HashSet<int>? undone) =>
        (_log, _from, _to, Now, _undone) = (log, from, to, now, undone);

    /// <summary>
    /// Creates a patch that undoes the given entries from the history of <paramref name="now"/>. Changes that do not support undo are skipped.
    /// </summary>
    public static Patch Undo(DagLog log, IReadOnlyList<int> entries, DagVersion now)
    {
        var from = log.MinimalVersionOf(entries);
        return new(log, from, from, now, [.. entries]) { IsLenient = true };
    }

    /// <summary>Creates a patch that reverts the entries which are in <paramref name="version"/> but not in <paramref name="before"/>.</summary>
    public static Patch Revert(DagLog log, DagVersion version, DagVersion before, DagVersion now)
    {
        var from = log.MinimalVersionOf([.. version.Tips, .. before.Tips]);
        return new(log, from, from, now, [.. log.EntriesBetween(before, version)]);
    }

    /// <summary>Creates a patch that changes the data at <paramref name="now"/> back to the data at an earlier version.</summary>
    public static Patch Restore(DagLog log, DagVersion version, DagVersion now) => new(log, now, version, now, null);

    /// <summary>Returns true if the object's data at <paramref name="now"/> differs from its data at an earlier version.</summary>
    public static bool Differs(ReplicatedObject target, DagVersion version, DagVersion now)
    {
        var back = new Patch(target.Scope.Log, now, version, now, null) { IsLenient = true };
        return back.OperationsFor(target).Any() || back._hasSkipped;
    }

    /// <summary>The version on top of which the operations will be written.</summary>
    public DagVersion Now { get; }

    /// <summary>
    /// True if the patch restores an earlier version. Unlike an undo, a restore reverts all changes since that version, including those of other users.
    /// </summary>
    public bool IsRestore => _undone is null;

    /// <summary>
    /// True if the patch skips changes that cannot be undone. A user's own undo and a comparison of versions do that.
    /// False for a revert or restore, which throws an exception instead. Only a revert or restore may be written by several users at once.
    /// </summary>
    public bool IsLenient { get; private init; }

    private ILookup<string, int> UndoneByKey => field ??= _undone!.Order()
        .SelectMany(entry => _log.TagsOf(entry).Select(tag => (tag.Key, Entry: entry)).Distinct())
        .ToLookup(each => each.Key, each => each.Entry, StringComparer.Ordinal);

    /// <summary>Returns the patch's operations for an object. They are unsigned, and most have no nonce.</summary>
    /// <remarks>Each operation is valid at <see cref="Now"/>, and also after the other operations.</remarks>
    /// <exception cref="ArgumentException">The object, or a changed object inside it, does not support undo.</exception>
    public IEnumerable<Literal.Map> OperationsFor(ReplicatedObject target)
    {
        if (target.Description?.Patch is { } patch) return patch(target, this);
        ReportUnsupported(target.Description?.Title ?? $"a {Reject.Excerpt(target.TypeId)}");
        return [];
    }

    /// <summary>Returns the patch's operations for a nested object. Returns none if the only change is the nested object's creation.</summary>
    public IEnumerable<Literal.Map> OperationsForNested(ReplicatedObject child, IEnumerable<int> changed) =>
        changed.Any(entry => _log.HashOf(entry) != child.Id) ? OperationsFor(child) : [];

    /// <summary>Returns true if the patch must leave a value alone, because the value's winning write is not being undone.</summary>
    /// <remarks>
    /// For example, Ann's write lost a conflict against Bob's write.
    /// Undoing Ann's write must not write the older value again, because that value could replace Bob's.
    /// </remarks>
    public bool Preserves(ConflictCandidate? winner) => winner is not null && _log.TryIndex(winner.Entry, out int entry) && _undone?.Contains(entry) == false;

    /// <summary>Reports a change that cannot be undone. If <c>IsLenient</c> is true, the change is skipped. Otherwise the method throws.</summary>
    /// <exception cref="ArgumentException">The patch is a revert or restore, which must be complete.</exception>
    public void ReportUnsupported(string title)
    {
        if (!IsLenient) throw new ArgumentException($"{title} has no undo: it cannot be restored or reverted");
        _hasSkipped = true;
    }

    /// <summary>
    /// Returns the three versions of the merge for one object.
    /// The patch applies the difference between <c>From</c> and <c>To</c> on top of <c>Now</c>. <c>To</c> always includes the object's creation.
    /// </summary>
    /// <remarks>
    /// An entry can be ignored today, for example because its author's permission was revoked. Such an entry needs no undo.
    /// A restore, however, uses the permissions of the restored version. If the entry took effect in that version, the restore writes its data again.
    /// </remarks>
    public (PatchVersion From, PatchVersion To, PatchVersion Now) VersionsFor(ObjectScope scope, ObjectAuthority? authority)
    {
        _log.TryIndex(scope.Id, out int createEntry);
        var counts = scope.EffectiveEntries(authority, Now);
        PatchVersion from = new(_log, _from, Now, counts), now = new(_log, Now, Now, counts);
        if (_undone is not null) return (from, new(_log, _to, Now, IsRemaining), now);
        var to = _log.Includes(_to, createEntry) ? _to : _log.MinimalVersionOf([.. _to.Tips, createEntry]);
        return (from, new(_log, to, to, scope.EffectiveEntries(authority, to)), now);

        bool IsRemaining(int entry) => entry == createEntry || (!_undone.Contains(entry) && counts?.Invoke(entry) != false);
    }

    /// <summary>
    /// Returns the entries whose effect the patch removes or brings back, in ascending order.
    /// Only the object's entries with the given index tag key are returned.
    /// </summary>
    public IEnumerable<int> ChangedEntries(ObjectScope scope, ObjectAuthority? authority, string key)
    {
        var (from, to, _) = VersionsFor(scope, authority);
        var entries = IsRestore ? scope.EntriesSince(authority, to.At, Now, key) : UndoneByKey[scope.Tag(key, "").Key];
        return entries.Where(entry => from.Has(entry) != to.Has(entry));
    }

    /// <summary>
    /// Returns the entries that were added after the version being undone, in ascending order. The result is empty for a restore.
    /// Only the object's entries with the given index tag key are returned.
    /// </summary>
    public IReadOnlyList<int> LaterEntries(ObjectScope scope, string key) => _log.EntriesBetween(_from, Now, TagFilter.OfKeys(scope.Tag(key, "").Key));

    /// <summary>
    /// The maximum total size of the values in one operation, in bytes. An operation of this size still fits into an entry after encryption.
    /// </summary>
    public const int OperationBytesMax = 512 << 10;
}

/// <summary>One of the three versions of a <see cref="Patch"/>, with the filter that says which entries take effect in it.</summary>
/// <param name="Log">The object's log.</param>
/// <param name="At">The version whose data is read.</param>
/// <param name="JudgedFrom">The version from which permissions are evaluated.</param>
/// <param name="Counts">Returns true for the entries that take effect. Null means all entries.</param>
internal sealed record PatchVersion(DagLog Log, DagVersion At, DagVersion JudgedFrom, Func<int, bool>? Counts)
{
    /// <summary>Returns true if the entry is in the version's history and takes effect.</summary>
    public bool Has(int entry) => Log.Includes(At, entry) && Counts?.Invoke(entry) != false;

    /// <summary>Returns the latest entries of this version that have the index tag and are not ignored, sorted by hash.</summary>
    public IReadOnlyList<int> Latest(Tag tag) => Log.Cover(At, TagFilter.Of(tag), Counts);
}
