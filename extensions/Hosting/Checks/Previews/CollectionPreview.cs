using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Works out the changes that an entry would make to the items of a map, list or log.</summary>
/// <remarks>
/// <para>
/// Job: the app's check judges items, but a device sends entries. A preview translates an entry that is not in the log yet.
/// It refuses the parts of the entry that are no change of an item, because the check could not see them.
/// </para>
/// <para>Inputs: the entry, and the object with all its admitted entries, stored or not. The object is not changed.</para>
/// <para>Outputs: an <see cref="StoredItemChange"/> for each item as written, and another if concurrent writes make the merged item differ.</para>
/// <para>Threading: compute a preview on the thread that owns the object. The result is immutable.</para>
/// <para>
/// Invariant: if the entry is admitted next, each item either stays as it is, or equals the last <c>After</c> with its key.
/// Any exception would let a write bypass the check.
/// </para>
/// <para>
/// Neighbours: <see cref="ItemPreview"/> handles items, and <see cref="OrderPreview"/> a list's order.
/// <see cref="StrictItemReader{T}"/> converts the changes to the app's class.
/// </para>
/// </remarks>
/// <param name="isList">True if the collection is a list, whose record also stores an order.</param>
internal sealed class CollectionPreview(bool isList) : IWritePreview
{
    /// <summary>True to give each item of a map's entry exactly one change: the item as written, with its <see cref="AuthoredWrite"/>.</summary>
    /// <remarks>The merged item is left out, so the invariant does not hold. The app gets every value of the entry instead, and keeps the map right.</remarks>
    public bool IsOncePerWrite { get; init; }

    /// <inheritdoc/>
    public ProposedWrite Of(ReplicatedObject target, Entry entry) => Of(target, [entry]);

    /// <inheritdoc/>
    public ProposedWrite Of(ReplicatedObject target, IReadOnlyList<Entry> parts)
    {
        var entry = parts[0];
        if (!target.Scope.Log.TryVersion(entry.Header.PrevEntryHashes, out var basedOn))
            throw new ArgumentException("the entry's predecessors are not in the log", nameof(parts));
        var operation = (Literal.Map)entry.Payload;
        var proposed = new ProposedEntry(entry.Hash, basedOn);
        return (target, operation.Text("action")) switch
        {
            (ReplicatedLog, "append") => OfAppend(entry.Hash, operation["value"]!),
            (ReplicatedRecord record, "set" or "remove") => OfFields(new(record), parts, basedOn),
            (ReplicatedRecord record, "add" or "keep" or "update") when isList => new OrderPreview(new(record), proposed).Of(operation),
            _ => Refused(NotAnItem),
        };
    }

    /// <inheritdoc/>
    public ProposedWrite? OfAddition(ReplicatedObject target, Entry entry, DagVersion basedOn)
    {
        if (target is not ReplicatedRecord record || entry.Payload is not Literal.Map payload || payload.Text("action") != "set") return null;
        if (RecordPayloads.CheckSet(GuardedObject.WithoutEnvelope(payload), schema: null) is not null) return null;
        if (!GuardedObject.HasValidNonce(payload) || ItemTransaction.IsTransaction(payload)) return null;
        if (ItemWrite.AllIn(payload, out _).ToArray() is not [{ Main: not null, Properties.Count: 0 } write]) return null;
        if (record.WasWritten(ItemLayout.Field(write.Key, "")) || WriteIds.HasUnseenMark(payload)) return null;
        return OfFields(new(record), [entry], basedOn);
    }

    /// <inheritdoc/>
    public ProposedWrite? OfLater(ReplicatedObject target, Entry entry, DagVersion basedOn)
    {
        if (target is not ReplicatedRecord record || entry.Payload is not Literal.Map payload) return null;
        if (payload.Text("action") is not ("set" or "remove") || PayloadBounds.Check(payload) is not null) return null;
        return OfFields(new(record), [entry], basedOn);
    }

    /// <inheritdoc/>
    public IWriteForecast Forecast(ReplicatedObject target, Entry refused)
    {
        if (target is not ReplicatedRecord record) return new LogForecast();
        target.Scope.Log.TryVersion(refused.Header.PrevEntryHashes, out var basedOn);
        return new ItemForecast(record, basedOn!, isList);
    }

    /// <summary>Returns a preview that refuses the whole entry.</summary>
    public static ProposedWrite Refused(string reason) => new([], [new("", reason)]);

    private static ProposedWrite OfAppend(ContentHash entry, Literal value) =>
        new([new StoredItemChange($"{entry}", null, value) { IsStoredWhole = true }], []);

    // The parts change different items. So each is previewed as if it followed the predecessors of the first.
    private ProposedWrite OfFields(PresentItems present, IReadOnlyList<Entry> parts, DagVersion basedOn)
    {
        Literal.Map[] operations = [.. parts.Select(part => (Literal.Map)part.Payload)];
        if (WhyNotWhole(operations) is { } malformed) return Refused(malformed);
        string writeId = WriteIds.ForApp(operations[0], parts[0].Hash);
        var changes = new List<StoredItemChange>();
        var refusals = new List<ItemRefusal>();
        foreach (var (part, operation) in parts.Zip(operations))
        {
            var writes = ItemWrite.AllIn(operation, out string? otherField);
            if (otherField is not null) return Refused($"The field '{Surrogates.Replace(Reject.Excerpt(otherField))}' belongs to no item.");
            foreach (var write in writes.Where(write => !write.IsEcho(operation, present.Record, basedOn))) Add(new(part.Hash, basedOn), operation, write);
        }
        if (!ItemTransaction.IsTransaction(operations[0])) return new(changes, refusals);
        var steps = IsOncePerWrite ? TransactionStep.AllIn(operations) : null;
        return new(changes.ConvertAll(change => change with { IsInTransaction = true, Steps = steps }), refusals);

        void Add(ProposedEntry entry, Literal.Map operation, ItemWrite write)
        {
            var ofItem = IsOncePerWrite ? [] : changes;
            if (new ItemPreview(present, entry, write).AddChangesTo(ofItem) is { } reason) refusals.Add(new(write.Key, reason));
            else if (IsOncePerWrite)
            {
                var written = ofItem.Find(change => !change.IsMerged) ?? new(write.Key, null, null);
                changes.Add(written with { Write = AuthoredWrite.Of(writeId, present.Record, entry, operation, write) });
            }
        }
    }

    private static string? WhyNotWhole(Literal.Map[] parts)
    {
        if (TransactionPart.In(parts[0]) is not { } first) return null;
        if (first.Number > 1 || first.Count != parts.Length) return "The transaction is incomplete.";
        string[] keys = [.. parts.SelectMany(part => ItemWrite.AllIn(part, out _)).Select(write => write.Key)];
        if (keys.Length > TransactionPacker.ItemsMax) return $"A transaction can change {TransactionPacker.ItemsMax} rows.";
        // A field can belong to two keys, because a counter's amount is named like a property of another item.
        return AreDistinct(keys) && AreDistinct(parts.SelectMany(ItemTransaction.FieldsOf)) ? null : "The transaction changes a row in several parts.";

        static bool AreDistinct(IEnumerable<string> names) => names.All(new HashSet<string>(StringComparer.Ordinal).Add);
    }

    /// <summary>The reason for refusing an operation that the collection's API never writes.</summary>
    public const string NotAnItem = "Only the items of this collection can be changed.";

    // An append does not depend on the earlier ones.
    private sealed class LogForecast : IWriteForecast
    {
        private ProposedWrite? _last;

        public ProposedWrite? Preview(Entry entry, bool mayBeUndo) =>
            _last = ((Literal.Map)entry.Payload)["value"] is { } value ? OfAppend(entry.Hash, value) : null;

        public ProposedWrite? PreviewAlone() => _last;

        public void Assume(IReadOnlyList<ItemRefusal>? refusals)
        {
        }
    }
}
