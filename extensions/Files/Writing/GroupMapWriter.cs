using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Imports rows into a map of a group. The rules judge each row alone, and the accepted ones share few transactions.</summary>
internal sealed class GroupMapWriter(GroupMapHandle map, ItemType type, ImportOptions options) : MapWriter(map.Items, type, options)
{
    private readonly HashSet<string> _noted = new(StringComparer.Ordinal);
    private EarlierItems? _earlier;
    private bool _judgesEach;

    /// <inheritdoc/>
    protected override bool TakesNewProperties => false;

    /// <inheritdoc/>
    protected override int ProblemsMax => int.MaxValue;

    /// <inheritdoc/>
    protected override bool IsSharedText(string property) => map.Fields.GetValueOrDefault(property)?.Name == TextFields.TypeName;

    /// <inheritdoc/>
    protected override Literal? ValueOf(string key, string property, Literal? value, string? text)
    {
        var stored = Items.GetValueOrDefault(key)?.Properties[property];
        if (stored is not null && new SavedCell(value, text).IsExportOf(stored)) return stored;
        if (value is not Literal.String { Value: var written }) return value;
        var kind = map.Fields.GetValueOrDefault(property)?.Kind;
        if (kind is RuleKind.Int or RuleKind.Decimal or RuleKind.Double && NumberSpelling.HasUnit(written))
            NoteOnce(property, $"has a unit, as in {Reject.Excerpt(written)}. To remove it, name its column in --number or ImportOptions.Number");
        return kind == RuleKind.Time ? AsStoredTime(property, written) : value;
    }

    /// <inheritdoc/>
    protected override async Task<bool> HadItemsAsync(ObjectHandle record, CancellationToken cancel)
    {
        // The group may have forgotten an item that a file still has.
        if (HasVersions) return true;
        _earlier = await EarlierItems.ReadAsync(map, cancel).ConfigureAwait(false);
        return !_earlier.IsEmpty;
    }

    /// <inheritdoc/>
    protected override async Task<IReadOnlyList<StoredItem>> PastOfAsync(StoredItem[] changes, CancellationToken cancel)
    {
        var earlier = _earlier ??= await EarlierItems.ReadAsync(map, cancel).ConfigureAwait(false);
        return [.. changes.Select(change => earlier.PastOf(change, Items.ContainsKey(change.Key))).OfType<StoredItem>()];
    }

    /// <inheritdoc/>
    protected override bool TryFindOutdatedByVersion(ImportRow row, StoredItem change)
    {
        if (RowVersion.Find(map, change.Key, row) is not { } exported) return false;
        if (!Items.TryGetValue(change.Key, out var item))
        {
            Outdated.AddRow(row.Line, change.Key, needsDecision: false);
            return true;
        }
        foreach (var cell in change.Properties.Entries)
        {
            var (property, present) = (cell.Key, item.Properties[cell.Key]);
            if (exported.Had(property, present)) continue;
            bool isEdited = !new SavedCell(cell.Value, TextOf(row, property)).Originals().Any(value => exported.Had(property, value));
            if (!isEdited) Outdated.AddCell(row.Line, change.Key, cell, present, needsDecision: false);
            // The rules give the better reason for a property that they do not declare.
            else if (present is not null || map.Fields.ContainsKey(property)) Outdated.AddConflict(row.Line, cell, present);
        }
        return true;
    }

    /// <inheritdoc/>
    protected override async Task WriteItemsAsync(List<StoredItem> items, Dictionary<string, int> lines, CancellationToken cancel)
    {
        if (items.Count == 0) return;
        StoredItem[] all = [.. items];
        _judgesEach = _judgesEach || Options.DryRun || !await TryPutAllAsync(all).ConfigureAwait(false);
        var accepted = _judgesEach ? await JudgeEachAsync(all, lines, cancel).ConfigureAwait(false) : all;
        if (accepted.Length == 0) return;
        int changed = accepted.Count(item => Items.ContainsKey(item.Key));
        await WriteAsync(PutAsync, lines[accepted[^1].Key], accepted.Length - changed, changed).ConfigureAwait(false);
        // The rules for the next rows must see these.
        await Writes.WaitForAllAsync().ConfigureAwait(false);

        Task PutAsync() => _judgesEach ? map.Group.ApplyAsync(PutOf(accepted)) : Task.CompletedTask;
    }

    // Most files have no refused row, and most rules see one row at a time. Judging each row first would then only repeat the work.
    private async Task<bool> TryPutAllAsync(StoredItem[] items)
    {
        try
        {
            await map.Group.ApplyAsync(PutOf(items) with { MustPassAlone = true }).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why.Code != RejectCode.TimedOut)
        {
            return false;
        }
    }

    private async Task<StoredItem[]> JudgeEachAsync(StoredItem[] items, Dictionary<string, int> lines, CancellationToken cancel)
    {
        string[] reasons = await map.Group.AskAsync<string[]>(new GroupMapMessages.JudgeEach(PutOf(items)), null, cancel).ConfigureAwait(false);
        foreach (var (item, reason) in items.Zip(reasons).Where(each => each.Second.Length > 0)) RejectRow(lines[item.Key], reason);
        return [.. items.Where((_, i) => reasons[i].Length == 0)];
    }

    private GroupMapMessages.PutAll PutOf(StoredItem[] changes) => new(map.Name, changes, []) { Seen = Array.ConvertAll(changes, ReplacedBy) };

    private StoredItem ReplacedBy(StoredItem change)
    {
        if (Items.GetValueOrDefault(change.Key)?.Properties is not { } old) return new(change.Key, null, Literal.Map.Empty);
        var cells = change.Properties.Entries.ToArray().Select(cell => KeyValuePair.Create(cell.Key, old[cell.Key] ?? ItemJson.Absent));
        return change.With(Literal.Map.FromPairs([.. cells]));
    }

    // A text that is no time stays as it is, so that its row is refused.
    private string AsStoredTime(string property, string text)
    {
        if (RuleTimes.Read(text) is { } zoned) return RuleTimes.ToStored(zoned);
        if ((RuleTimes.Read($"{text}Z") ?? RuleTimes.Read($"{text}T00:00:00Z")) is not { } plain) return text;
        NoteOnce(property, $"has times without a zone, such as {text}, which are taken as UTC");
        return RuleTimes.ToStored(plain);
    }

    private void NoteOnce(string property, string note)
    {
        if (_noted.Add(property)) Notes.Add($"'{property}' {note}");
    }
}
