using Hhs.Login;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Compares the refused writes that have come back to a map or list with their authors' later changes. An instance serves one repair.</summary>
/// <remarks>Only <see cref="ReturnedRefusals"/> can be withdrawn, because no check sees <see cref="Withdrawals"/>.</remarks>
/// <param name="record">The map or list.</param>
/// <param name="verdicts">The server's refusals, and the index of the log by write id.</param>
/// <param name="isSaved">Returns true for an entry that counts, or that is ignored although it was saved.</param>
internal sealed class RefusedItems(ReplicatedRecord record, EarlierVerdicts verdicts, Func<int, bool> isSaved)
{
    private readonly DagLog _log = record.Scope.Log;
    private readonly AuthorOrder _order = new(record);
    private readonly Dictionary<string, HashSet<int>> _withdrawn = new(StringComparer.Ordinal);   // By item.

    /// <summary>Returns true if an entry's write of a field was refused, and its author has undone it, or has removed or replaced the item.</summary>
    public bool IsWithdrawn(int entry, string field) => WithdrawnOf(KeyOf(field)).Contains(entry);

    public bool HasWithdrawn(string field) => record.FieldsOf(WithdrawnOf(KeyOf(field))).Contains(field);

    /// <summary>Returns the fields with a withdrawn write, in the items that an entry changes or withdraws.</summary>
    public IEnumerable<string> WithdrawnFieldsFor(int entry) =>
        from key in record.FieldsOf([entry]).Select(field => verdicts.Refused.ItemOf(KeyOf(field))).Distinct()
        from field in record.FieldsOf(WithdrawnOf(key))
        where KeyOf(field) == key && !record.IsAmountField(field)
        select field;

    /// <summary>Returns true if the earlier write of a field was refused, and its author has made the later one without it.</summary>
    public bool Replaces(int later, int earlier, string field) => IsRefused(earlier, KeyOf(field)) && IsMadeWithout(later, earlier);

    private HashSet<int> WithdrawnOf(string key)
    {
        if (_withdrawn.TryGetValue(key, out var known)) return known;
        if (verdicts.Refused.FindIds(key) is not { } ids) return _withdrawn[key] = [];
        var byRefusal = WritesOf(key).ToLookup(entry => IsRefused(entry, key));
        int[] removals = byRefusal[true].Any() ? [.. ids.SelectMany(id => WritesOf(Withdrawals.KeyOfRemoval(id, key)))] : [];
        var removed = WritesOf(key).Where(entry => verdicts.Returned.Contains(entry, key) && removals.Any(removal => IsLater(removal, entry)));
        return _withdrawn[key] = [.. removed, .. byRefusal[true].Where(refused => IsUndone(refused, key) || IsReplaced(refused))];

        // An edit repeats the main field. So another value there is a removal, or a new item.
        bool IsReplaced(int refused)
        {
            var replacements = byRefusal[false].Where(later => IsMadeWithout(later, refused) && !HaveSameMain(later, refused, key)).ToList();
            return replacements.Count > 0 && !replacements.Exists(later => HasCopyAfter(later, refused));
        }
    }

    private bool IsUndone(int refused, string key) => WritesOf(Withdrawals.KeyOfUndo(WriteIds.Of(record, refused), key))
        .Where(withdrawal => _order.MayShareDevice(withdrawal, refused))
        .Any(withdrawal => !HasCopyAfter(withdrawal, refused));

    // If a replay's original has come back too, it builds on the refused write. For example, the undo of "add 5" already subtracts 5.
    private bool HasCopyAfter(int replay, int refused) =>
        verdicts.Accepted.EntriesOfWrite(replay).Any(copy => !_log.Includes(_log.VersionOf(copy), replay) && _log.Precedes(refused, copy));

    private bool IsMadeWithout(int later, int refused) =>
        !_log.Precedes(refused, later) && !_log.Precedes(later, refused) && isSaved(later) && IsLater(later, refused);

    // Two writes can share a millisecond. The original of the earlier one is then an ancestor of the other.
    private bool IsLater(int entry, int refused) =>
        _order.MayFollow(entry, refused) && !verdicts.Accepted.EntriesOfWrite(entry).Any(copy => _log.Precedes(copy, refused));

    private bool IsRefused(int entry, string key) =>
        verdicts.Returned.Contains(entry, key) && verdicts.Refused.FindIds(key)?.Contains(WriteIds.Of(record, entry)) == true;

    private bool HaveSameMain(int one, int other, string key) =>
        Equals(record.CandidateOf(one, MainFieldOf(key)).Value, record.CandidateOf(other, MainFieldOf(key)).Value);

    private IEnumerable<int> WritesOf(string key) =>
        _log.EntriesWith(record.FieldTag(MainFieldOf(key))).Where(entry => !Corrections.IsCorrection(record, entry));

    private static string MainFieldOf(string key) => ItemLayout.Field(key, "");

    private static string KeyOf(string field) => ItemLayout.ParseField(field).Key ?? "";
}
