using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Groups.Tests;

/// <summary>A sealed write's person, whether she is an owner, the seal's time and the write's id.</summary>
internal sealed record BillWriter(string Person, bool IsOwner, long Now, ContentHash Write);

/// <summary>The map of bills, which uses each feature of format 2. It judges well-formed operations by the protocol's page, without the product.</summary>
internal sealed record TrueBills(
    ImmutableSortedDictionary<string, Literal.Map> Items, ImmutableDictionary<string, TrueText> Notes, ImmutableDictionary<string, Literal[]> Histories)
{
    public const string Map = "Bills";

    public static readonly TrueBills Empty = new(ImmutableSortedDictionary.Create<string, Literal.Map>(StringComparer.Ordinal), [], []);

    /// <summary>The rules of the seats and the bills.</summary>
    public static readonly string Rules = TestNode.Rules.Replace("\"maps\": {", """
        "let": { "debt": "new.Bills.where('by', after.by).map(bill, bill.amount).sum()" },
        "maps": { "Bills": {
          "fields": { "by": "string", "amount": "decimal(2)", "place": "order", "due": "time?", "notes": "text?", "tags": "list?" },
          "history": true, "add": {}, "remove": {},
          "edit": { "Only the payer edits the notes.": "!('notes' in changed) || before.by == author" },
          "check": { "Nobody owes more than 60.55.": "debt <= decimal('60.55')",
                     "A new date is in the future.": "!('due' in changed) || after.due == null || after.due > now" } },
        """, StringComparison.Ordinal);

    /// <summary>The JSON of the items and their histories, which an erasure spares.</summary>
    public string Json => string.Concat(Items.Values.Concat(Histories.Values.SelectMany(entries => entries)));

    public TrueText NotesOf(string key) => Notes.GetValueOrDefault(key, TrueText.Empty);

    public bool AreShownBy(ItemMap shown)
    {
        var histories = Histories.Select(each => KeyValuePair.Create(each.Key, Literal.Map.Of(("entries", new Literal.Array(each.Value)))));
        return shown.Items.SequenceEqual(Items)
            && shown.Hidden(HiddenMaps.History).Items.ToHashSet().SetEquals(histories)
            && shown.Hidden(HiddenMaps.Runs).Count == Notes.Values.Count(text => text.Letters.Length > 0)
            && Items.Keys.All(key => NotesOf(key).HasIdsOf(shown.TextOf(key, "notes").Runs));
    }

    /// <summary>Returns the bills after a transaction, and the cause if it is refused.</summary>
    public (TrueBills After, string? Refusal) Judge(Literal.Map[] operations, BillWriter writer)
    {
        var (after, hasConflict) = (this, false);
        foreach (var operation in operations)
        {
            if (IsErasure(operation) && !writer.IsOwner) return (this, "the right to erase");
            hasConflict |= after.HasConflictWith(operation);
            if (after.Apply(operation, writer.Write) is not { } next) return (this, $"an inapplicable {operation.Text("action")}");
            after = next;
        }

        foreach (var ofItem in operations.GroupBy(operation => operation.Text("key")!))
        {
            if (WhyNotAllowed(after, ofItem.Key, writer) is { } refusal) return (this, refusal);
            after = after.WithHistory(ofItem.Key, this[ofItem.Key], ofItem.Any(IsErasure), writer);
        }

        return hasConflict ? (this, "a conflict") : (after, null);
    }

    private Literal.Map? this[string key] => Items.GetValueOrDefault(key);

    private static bool IsErasure(Literal.Map operation) => operation.Text("action") == "erase";

    private bool HasConflictWith(Literal.Map operation)
    {
        if (operation["was"] is not Literal.Map was || this[operation.Text("key")!] is not { } item) return false;
        var value = (Literal.Map)operation["value"]!;
        if (operation.Text("action") == "put") return !item.Equals(Merge(Literal.Map.Empty, value));
        return NamesOf(was).Any(name => !new[] { was[name]!, value[name]! }.Contains(item[name] ?? Null));
    }

    private TrueBills? Apply(Literal.Map operation, ContentHash write)
    {
        var (key, value) = (operation.Text("key")!, operation["value"] as Literal.Map);
        return (operation.Text("action"), this[key]) switch
        {
            ("erase", _) => this,
            ("delete", _) => new(Items.Remove(key), Notes.Remove(key), Histories),
            ("put", _) => With(key, Merge(Literal.Map.Empty, value!), write),
            (_, null) => null,
            ("update", var item) => With(key, Merge(item, value!), write),
            ("increment", var item) => Sum(item["amount"], value!["amount"]) is { } sum ? With(key, item.With("amount", sum), write) : null,
            _ => Edit(key, operation),
        };
    }

    private TrueBills With(string key, Literal.Map item, ContentHash write)
    {
        var notes = Equals(this[key]?["notes"], item["notes"]) ? NotesOf(key) : TrueText.Of(item.Text("notes") ?? "", write);
        return new(Items.SetItem(key, item), Notes.SetItem(key, notes), Histories);
    }

    private TrueBills? Edit(string key, Literal.Map operation)
    {
        if (operation.Text("field") != "notes" || Items[key]["notes"] is not (null or Literal.String)) return null;
        if (NotesOf(key).Edit(operation) is not { } notes) return null;
        return new(Items.SetItem(key, Items[key].With("notes", notes.Visible)), Notes.SetItem(key, notes), Histories);
    }

    private string? WhyNotAllowed(TrueBills after, string key, BillWriter writer)
    {
        if (after[key] is not { } item) return null;
        var before = this[key];
        bool hasOtherNotes = !Equals(before?["notes"], item["notes"]) || !NotesOf(key).Letters.SequenceEqual(after.NotesOf(key).Letters);
        if (item.Equals(before) && !hasOtherNotes) return null;
        if (Array.Find(Fields, name => !Fits(name, item[name])) is { } misfit) return $"the type of {misfit}";
        if (before is not null && hasOtherNotes && before.Text("by") != writer.Person) return "the rule for notes";
        if (item.Text("by")!.Length > 256) return "an error of where";
        if (after.Items.Values.Where(bill => bill.Text("by") == item.Text("by")).Sum(bill => AmountOf(bill["amount"])) > 60.55m) return "the rule with where";
        return !Equals(before?["due"], item["due"]) && SecondsOf(item.Text("due")) <= writer.Now ? "the rule with now" : null;
    }

    private TrueBills WithHistory(string key, Literal.Map? before, bool isErased, BillWriter writer)
    {
        var (item, earlier) = (this[key], isErased ? [] : Histories.GetValueOrDefault(key, []));
        if (item is null && isErased) return this with { Histories = Histories.Remove(key) };
        if (isErased) return Append("erase");
        if (before is null) return item is null ? this : Append("add");
        if (item is null) return Append("remove", before);
        string[] replaced = Array.FindAll(Fields, name => name != "notes" && !Equals(before[name], item[name]));
        return replaced.Length == 0 ? this : Append("edit", Literal.Map.Of([.. replaced.Select(name => (name, before[name] ?? Null))]));

        TrueBills Append(string did, Literal.Map? was = null)
        {
            var entry = Literal.Map.Of(("did", did), ("by", writer.Person), ("at", writer.Now), ("write", $"{writer.Write}")).WithIf("was", was);
            return this with { Histories = Histories.SetItem(key, [.. earlier, entry]) };
        }
    }

    private static bool Fits(string name, Literal? value) => (name, value) switch
    {
        ("amount", _) => AmountOf(value) % 0.01m == 0,
        ("place", Literal.String place) => OrderPattern.IsMatch(place.Value),
        ("due", Literal.String due) => SecondsOf(due.Value) is not null,
        ("by" or "notes", Literal.String) or ("tags", Literal.Array) or ("due" or "notes" or "tags", null) => true,
        _ => false,
    };

    private static Literal? Sum(Literal? one, Literal? other) =>
        AmountOf(one) + AmountOf(other) is { } sum && Math.Abs(sum) < AmountLimit ? (Literal)double.Parse(sum.ToString(Invariant), Invariant) : null;

    private static decimal? AmountOf(Literal? value)
    {
        if (value is not Literal.Number) return null;
        decimal amount = decimal.Parse($"{value}", NumberStyles.Float, Invariant);
        return amount % 0.0001m == 0 && Math.Abs(amount) < AmountLimit ? amount : null;
    }

    private static long? SecondsOf(string? text) =>
        DateTimeOffset.TryParseExact(text, TimeFormat, Invariant, DateTimeStyles.AssumeUniversal, out var time) ? time.ToUnixTimeSeconds() : null;

    private static Literal.Map Merge(Literal.Map item, Literal.Map written) =>
        NamesOf(written).Aggregate(item, (merged, name) => Null.Equals(written[name]) ? merged.Without(name) : merged.With(name, written[name]!));

    private static IEnumerable<string> NamesOf(Literal.Map map) => map.Entries.ToArray().Select(entry => entry.Key);

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    public static readonly string[] Fields = ["by", "amount", "place", "due", "notes", "tags"];

    private const decimal AmountLimit = 100_000_000_000;

    private static readonly Literal Null = Literal.Map.Of(("null", true));

    private static readonly Regex OrderPattern = new(@"\A[0-9a-z]{0,255}[1-9a-z]\z");
}
