namespace Hhs.Model;

/// <summary>The value of <c>net</c>: for each declared map, the transaction's total change of each <c>int</c> property.</summary>
/// <remarks>Each map's totals are summed once, so that a rule cannot repeat that work for a few steps.</remarks>
internal sealed class NetChanges(RuleBook book, List<GroupItemChange> changes) : RuleMap
{
    private readonly Dictionary<string, Totals> _maps = new(StringComparer.Ordinal);

    public override IEnumerable<string> Keys => book.Maps.Keys;

    public override RuleValue? Find(string key)
    {
        if (!book.Maps.TryGetValue(key, out var rules)) return null;
        if (!_maps.TryGetValue(key, out var totals)) _maps[key] = totals = new(rules, changes);
        return RuleValue.Of(totals);
    }

    private sealed class Totals : RuleMap
    {
        private readonly string[] _names;
        private readonly long[] _sums;

        // The sums cannot overflow: a transaction changes at most 1,024 items, each by less than 2 * 10^15.
        public Totals(MapRules rules, List<GroupItemChange> changes)
        {
            _names = rules.IntFieldNames;
            _sums = new long[_names.Length];
            foreach (var change in changes)
            {
                if (change.Rules != rules) continue;
                for (int i = 0; i < _names.Length; i++) _sums[i] += Amount(change.After?[_names[i]]) - Amount(change.Before?[_names[i]]);
            }
        }

        public override IEnumerable<string> Keys => _names;

        public override RuleValue? Find(string key) =>
            Array.BinarySearch(_names, key, StringComparer.Ordinal) is >= 0 and int at ? RuleValue.Of(_sums[at]) : null;

        // An absent value counts as 0, and so does a value of another type that earlier rules allowed.
        private static long Amount(Literal? stored) => RuleValue.Stored(stored) is { Kind: RuleKind.Int } value ? value.Int : 0;
    }
}
