using Hhs.Login;
using Hhs.Model.Types.Record;

namespace Hhs.Hosting;

/// <summary>Writes the <see cref="SavedValues"/> of a map's or list's items where the present values differ. Real conflicts stay.</summary>
internal sealed class ItemRepair(ReplicatedRecord record, SavedValues saved, RefusedItems refused, RepairWriter writer)
{
    private readonly DagLog _log = record.Scope.Log;
    private readonly HashSet<string> _corrected = new(StringComparer.Ordinal);
    private readonly HashSet<string> _separated = new(StringComparer.Ordinal);

    /// <summary>Applies an ignored write again, with its later parts.</summary>
    /// <remarks>It always writes an entry with that write's id, which records that the write counts.</remarks>
    public bool TryApply(int ignored)
    {
        var writes = Plan(TransactionPart.From(record.Scope, ignored).SelectMany(FieldsOf), isForced: true);
        var transaction = ItemTransaction.IsTransaction(record.Scope.PayloadOf(ignored)) ? writes.TryAsTransaction(steps: [], out _) : null;
        return TryWrite(transaction ?? writes.Operations(), Corrections.NonceFor(record, ignored));
    }

    /// <summary>Corrects those fields of an entry that have concurrent writes, and takes back the withdrawn writes of its items.</summary>
    public bool TryCorrect(int entry)
    {
        var contested = FieldsOf(entry).Where(field => HasConcurrentWrites(field) && !saved.RemovesMissingItem(entry, field));
        return TryCorrect(contested.Union(refused.WithdrawnFieldsFor(entry)));
    }

    public bool TryCorrect(IEnumerable<string> fields) => TryWrite(Plan(fields, isForced: false).Operations(), Corrections.Nonce);

    /// <summary>Corrects properties, and gives each a field of its own, because a teammate's late edit can bring another main field back.</summary>
    public bool TrySeparate(string[] fields)
    {
        _separated.UnionWith(fields);
        _corrected.ExceptWith(fields);
        return TryCorrect(fields);
    }

    private IEnumerable<string> FieldsOf(int entry) =>
        record.FieldsOf([entry]).Where(field => !record.IsAmountField(field) && ItemLayout.ParseField(field).Key is not null);

    private bool HasConcurrentWrites(string field) =>
        !_corrected.Contains(field) && _log.Cover(_log.FrontierVersion, TagFilter.Of(record.FieldTag(field))).Count > 1;

    private bool TryWrite(IEnumerable<Literal.Map> operations, string nonce) => operations.All(operation => writer.TryWrite(operation, nonce));

    private FieldWrites Plan(IEnumerable<string> fields, bool isForced)
    {
        var writes = new FieldWrites();
        foreach (var item in fields.ToList().GroupBy(field => ItemLayout.ParseField(field).Key!)) Plan(item.Key, item, writes, isForced);
        return writes;
    }

    private void Plan(string key, IEnumerable<string> fields, FieldWrites writes, bool isForced)
    {
        var (view, main) = (record.View(_log.FrontierVersion), ItemLayout.Field(key, ""));
        Literal[] present = ValuesIn(view.Candidates(main)), values = ValuesIn(saved.CandidatesOf(main));
        var shown = present.LastOrDefault();
        var added = shown is not null && values.Contains(shown) ? shown : values.LastOrDefault();
        if (added is null)
        {
            if (shown is not null || isForced) writes.Remove(main);
            return;
        }
        var changes = fields.Where(field => field != main && _corrected.Add(field)).SelectMany(field => PlanProperty(view, added, field)).ToList();
        if (changes.Count > 0 || !IsRight(present, values) || isForced) writes.Set([.. changes, (main, added)]);

        // A removal loses against each concurrent write of the item.
        static Literal[] ValuesIn(IEnumerable<ConflictCandidate> candidates) => [.. candidates.Select(candidate => candidate.Value).OfType<Literal>()];
    }

    private (string Field, Literal Value)[] PlanProperty(RecordView view, Literal added, string field)
    {
        if (saved.ValuesOf(field) is not [.., var winner] values) return [];
        var candidates = view.SummedCandidates(field);
        if (candidates.Count == 0 && _separated.Contains(field)) return [(field, winner)];
        var shown = ItemLayout.ValueOf(added, ItemLayout.ParseField(field).Property, candidates);
        if (IsRight([.. candidates.Select(candidate => candidate.Value ?? ItemLayout.Absent), shown], values)) return [];
        // An addition merges correctly with the counts that devices have not sent yet.
        if (record.HasAmounts(field) && ItemNumber.TryRead(shown, out decimal wrong) && ItemNumber.TryRead(winner, out decimal right) && wrong != right)
            return new ItemAddition(right - wrong, IsExact: true).FieldsFor(field, right);
        return [(field, winner)];
    }

    // Both lists have the winner last. A write would resolve a real conflict, so any of its values may win.
    private static bool IsRight(Literal[] present, Literal[] values) =>
        present is [.., var shown] && values.Contains(shown) && (values.Distinct().Count() > 1 || present.All(shown.Equals));
}
