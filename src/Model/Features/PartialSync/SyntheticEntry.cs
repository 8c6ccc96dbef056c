using System.Globalization;
using System.Numerics;
using System.Text;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>
/// A synthetic entry at the start of a partial copy's log.
/// Together these entries reproduce the snapshot's contents, so the data type's normal rules and views work on top of them.
/// </summary>
/// <param name="Name">
/// The hash to use for the entry. It is the real entry's hash if the snapshot contains it, because conflict winners and ordering depend on hashes.
/// </param>
/// <param name="Payload">The operation.</param>
/// <param name="Fields">The fields that the entry writes. Two entries that write the same field are made concurrent, like the real entries.</param>
internal sealed record SyntheticEntry(ContentHash Name, Literal.Map Payload, IReadOnlyList<string> Fields)
{
    /// <summary>Returns the synthetic entries that reproduce the items of a snapshot range.</summary>
    /// <exception cref="InvalidDataException">An item does not have the format of its data type.</exception>
    public static IEnumerable<SyntheticEntry> Of(ReplicatedObject obj, SnapshotRange range) => (obj, range.Collection) switch
    {
        (ReplicatedSet or NativeSet, StateNames.Elements) => range.Items.Select(item => Element(ReplicatedSet.In(obj)!, item)),
        (ReplicatedGrowSet, StateNames.Elements) => range.Items.Select(item => SnapshotRange.ValueOf(item) is var element
            ? Plain(HashOf(element, item, Spelling.Ours), GrowSetPayloads.Add(element)) : throw InvalidItemError()),
        (ReplicatedCounter counter, StateNames.Sums) => Sums(counter, range.Items),
        (ReplicatedLog, StateNames.Records) => range.Items.Select(Record),
        (ReplicatedRegister, StateNames.Value) => Writes(range.Items, isRegister: true),
        (ReplicatedRecord, StateNames.Fields) => Writes(range.Items, isRegister: false),
        (ReplicatedSequence, StateNames.Items) => Runs(Inserts(range.Items)),
        (ReplicatedText, StateNames.Runs) => Runs(range.Items.Select(item => ("text", (Literal)TextOf(item), item.Size))),
        _ => [],
    };

    private static SyntheticEntry Plain(ContentHash hash, Literal.Map payload) => new(hash, payload, []);

    private static SyntheticEntry Element(ReplicatedSet set, StateItem item)
    {
        var element = SnapshotRange.ValueOf(item);
        if (set.Create.ContentType is { } typeId && !IsCreateOf(typeId, element, set.Scope)) throw InvalidItemError();
        var hash = HashIn(item.Key.Span);
        if (set.Create.ContentType is null && !set.PossibleHashesOf(element).Contains(hash)) throw InvalidItemError();
        return Plain(hash, Literal.Map.Of(("action", "add"), ("element", element)));
    }

    private static bool IsCreateOf(string typeId, Literal element, ObjectScope container) =>
        element is Literal.Map create
        && create.Text("type") == typeId
        && container.Types.TryGet(typeId, out var type)
        && type.CheckCreate(create, container.Types, container) is null;

    private static Literal.String TextOf(StateItem item) =>
        ComponentOf(item, 2) is Literal.String { Value.Length: > 0 } run && run.Value.Length == item.Size ? run : throw InvalidItemError();

    // Returns the item's key, and throws unless it is the element's hash. Elements are looked up by hash.
    // With any other key, a lookup would miss the element, or treat it as outside the partial copy.
    private static ContentHash HashOf(Literal element, StateItem item, Spelling spelling) =>
        HashIn(item.Key.Span) is var key && CanonicalJson.Hash(element, spelling) == key ? key : throw InvalidItemError();

    private static SyntheticEntry Record(StateItem item)
    {
        if (!ContentHash.TryParse(item.Key.Span[Math.Min(8, item.Key.Length)..], out var entry)) throw InvalidItemError();
        return Plain(entry, WithAuthor(ComponentOf(item, 0), LogPayloads.Append(ComponentOf(item, 1))));
    }

    // Creates the add operations that reproduce a counter: first each author's sum, then the remainder that has no author.
    // The remainder is the total minus the authors' sums and minus the counter's initial value.
    private static IEnumerable<SyntheticEntry> Sums(ReplicatedCounter counter, IReadOnlyList<StateItem> items)
    {
        var remainder = -(BigInteger)counter.Initial;
        int operationsLeft = items.Count + SumOperationsMax;
        foreach (var item in items.OrderByDescending(item => item.Key.Length))
        {
            if (SnapshotRange.ValueOf(item) is not Literal.String { Value.Length: <= SumDigitsMax } text) throw InvalidItemError();
            if (!BigInteger.TryParse(text.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var sum)) throw InvalidItemError();
            string author = Encoding.UTF8.GetString(item.Key.Span);
            if (author.Length == 0) sum += remainder;
            else remainder -= sum;
            for (int i = 0; !sum.IsZero; i++)
            {
                if (operationsLeft-- == 0) throw InvalidItemError();
                long amount = (long)BigInteger.Max(long.MinValue, BigInteger.Min(long.MaxValue, sum));
                sum -= amount;
                yield return Plain(CanonicalJson.Hash(new Literal.Array(author, i)), WithAuthor(author, CounterPayloads.Add(amount)));
            }
        }
    }

    // Groups list items into inserts that each fit into one payload.
    private static IEnumerable<(string Field, Literal Run, int Length)> Inserts(IReadOnlyList<StateItem> items)
    {
        var batch = new List<Literal>();
        int bytes = 0;
        foreach (var item in items)
        {
            bytes += item.Value.Length;
            if (batch.Count == SequencePayloads.ItemsMax || (batch.Count > 0 && bytes > InsertBytesMax))
            {
                yield return ("items", new Literal.Array([.. batch]), batch.Count);
                (batch, bytes) = ([], item.Value.Length);
            }
            batch.Add(ComponentOf(item, 2));
        }
        if (batch.Count > 0) yield return ("items", new Literal.Array([.. batch]), batch.Count);
    }

    // Groups field values by the entry that wrote them. The real entry may have written more fields, which are outside the range or were overwritten.
    private static IEnumerable<SyntheticEntry> Writes(IReadOnlyList<StateItem> items, bool isRegister)
    {
        var entries = new Dictionary<ContentHash, (Literal Author, List<(string Field, Literal? Value, ContentHash? Child)> Written)>();
        foreach (var item in items)
        {
            if (SnapshotRange.ValueOf(item) is not Literal.Array candidates) throw InvalidItemError();
            foreach (var candidate in candidates.Items)
            {
                if (candidate is not Literal.Array { Items: [Literal.String hash, Literal.String author, ..] and { Length: <= 4 } parts })
                    throw InvalidItemError();
                if (!ContentHash.TryParse(hash.Value, out var entry)) throw InvalidItemError();
                if (!entries.TryGetValue(entry, out var known)) entries.Add(entry, known = (author, []));
                var value = parts.Length == 3 ? parts[2] : null;
                ContentHash? child = parts.Length == 4 ? ChildIn(parts[2]) : null;
                known.Written.Add((Encoding.UTF8.GetString(item.Key.Span), value, child));
            }
        }
        foreach (var (hash, (author, written)) in entries)
        {
            string[] fields = [.. written.Select(one => one.Field)];
            bool isRemoval = written[0].Value is null;
            // If the field holds a nested object, write a payload that records only that object's id.
            // A partial copy does not contain the nested object itself.
            Literal.Map payload;
            if (written is [{ Child: { } child }] && !isRegister) payload = RecordPayloads.Keep(fields[0], child);
            else if (written.Exists(one => one.Child is not null)) throw InvalidItemError();
            else if (written.Exists(one => (one.Value is null) != isRemoval)) payload = Transaction([.. written.Select(one => (one.Field, one.Value))]);
            else if (isRegister) payload = isRemoval ? RegisterPayloads.Clear : RegisterPayloads.Set(written[0].Value!);
            else if (isRemoval) payload = RecordPayloads.Remove(fields);
            else payload = RecordPayloads.Set([.. written.Select(one => (one.Field, one.Value!))]);
            yield return new(hash, WithAuthor(author, payload), fields);
        }
    }

    // Only the transaction of a map both writes and removes fields.
    private static Literal.Map Transaction((string Field, Literal? Value)[] changes)
    {
        (string Field, Literal Value)[] written = [.. changes.Where(change => change.Value is not null).Select(change => (change.Field, change.Value!))];
        if (written.Any(change => change.Field == ItemTransaction.RemovalMark)) throw InvalidItemError();
        string[] removed = [.. changes.Where(change => change.Value is null).Select(change => change.Field)];
        var operation = ItemTransaction.Operation(written, [.. removed.Select(field => ItemLayout.ParseField(field).Key ?? "")]);
        return removed.All(field => ItemTransaction.Removes(operation, field)) ? operation : throw InvalidItemError();
    }

    // Turns the pieces of a list or text into insert operations, each placed after the previous one.
    // These inserts get new hashes, so the element ids differ from those in a full copy.
    private static IEnumerable<SyntheticEntry> Runs(IEnumerable<(string Field, Literal Run, int Length)> runs)
    {
        (ContentHash Name, int Length)? last = null;
        foreach (var (field, run, length) in runs)
        {
            var anchor = new TreeAnchor(last is { } before ? new ElementId(before.Name, before.Length - 1) : null, TreeSide.Right);
            var payload = SequencePayloads.Insert(anchor, field, run);
            last = (CanonicalJson.Hash(payload), length);
            yield return Plain(last.Value.Name, payload);
        }
    }

    private static Literal.Map WithAuthor(Literal author, Literal.Map payload) =>
        author is Literal.String { Value.Length: > 0 } ? payload.With(SignedPayload.Author, author) : payload;

    private static Literal ComponentOf(StateItem item, int number) =>
        SnapshotRange.ValueOf(item) is Literal.Array parts && parts.Items.Length > number ? parts.Items[number] : throw InvalidItemError();

    private static ContentHash ChildIn(Literal id) =>
        id is Literal.String text && ContentHash.TryParse(text.Value, out var child) ? child : throw InvalidItemError();

    private static ContentHash HashIn(ReadOnlySpan<byte> key) => key.Length == ContentHash.SizeBytes ? ContentHash.FromDigest(key) : throw InvalidItemError();

    // The maximum size of the items in one insert, in bytes of canonical JSON.
    // It is an eighth of the payload limit, because each such byte can take up to six bytes when the payload is stored.
    private const int InsertBytesMax = Limits.PayloadBytesMax / 8;
    private const int SumDigitsMax = 32;

    // Limits the extra operations that are generated to reproduce a counter's sums.
    // One operation adds at most a 64-bit amount, so a huge sum in a malicious snapshot would need enough operations to stall the reader.
    private const int SumOperationsMax = 65_536;

    private static InvalidDataException InvalidItemError() => new("the snapshot has an item that is invalid for its data type");
}
