using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Remembers the entries that replays have removed from one object, and translates the requests that still name them.</summary>
/// <remarks>
/// An undo step and a form continue with the replayed entries. Any other request at a removed version is refused with the reason.
/// The memory is bounded, and ends when the object is closed. A forgotten entry is then refused like any unknown entry.
/// </remarks>
internal sealed class ReplayedEntries : IRequestTranslator
{
    // A replacement can itself be replaced by a later replay, so both dictionaries form chains. A rejected entry has no replacement.
    private readonly Dictionary<ContentHash, IReadOnlyList<ContentHash>> _entries = [];
    private readonly Dictionary<(string Key, string Version), string> _forms = [];
    private DagLog _log = new();

    /// <summary>True if the server has deleted the collection or forgotten its history. All unknown entries then count as removed.</summary>
    public bool HasLostHistory { get; init; }

    /// <summary>Records one replay, which has resulted in <paramref name="log"/>.</summary>
    public void Add(
        DagLog log,
        IReadOnlySet<ContentHash> removed,
        IReadOnlyDictionary<ContentHash, IReadOnlyList<ContentHash>> replayed,
        IEnumerable<(string Key, string Old, string New)> forms)
    {
        if (_entries.Count + _forms.Count > Capacity)
        {
            _entries.Clear();
            _forms.Clear();
        }
        _log = log;
        foreach (var entry in removed.Concat(replayed.Keys)) _entries[entry] = replayed.GetValueOrDefault(entry) ?? [];
        // A replay can write an identical entry again. Each chain ends at an entry or version of the present log, so it has no cycle.
        foreach (var entry in replayed.Values.SelectMany(entries => entries)) _entries.Remove(entry);
        foreach (var (key, old, now) in forms)
        {
            _forms[(key, old)] = now;
            _forms.Remove((key, now));
        }
    }

    /// <inheritdoc/>
    public object Translate(object request) => request switch
    {
        _ when HasLostHistory && EntriesOf(request).Any(entry => !_log.Contains(entry) && !_entries.ContainsKey(entry)) => HistoryGone,
        ObjectProtocol.ApplyAll { Commands: [PatchMessages.Undo undo] } all when HasReplaced(undo.Entries) =>
            Replacements(undo.Entries) is [_, ..] entries ? all with { Commands = [new PatchMessages.Undo(entries)] } : StepRejected,
        // A step that ends just after a replay keeps its entries, although the log no longer shows whether they can be undone.
        ObjectProtocol.Ask { Query: PatchMessages.Lasting lasting } ask =>
            ask with { Query = new PatchMessages.Lasting([.. lasting.Entries.Where(entry => !_entries.ContainsKey(entry))]) },
        ObjectProtocol.Ask { Query: FormMessages.Opened form } ask when HasReplaced(form.Version) =>
            FormVersion(form.Key, form.Version) is { } version ? ask with { Query = form with { Version = version } } : FormOutdated,
        ObjectProtocol.Apply { Command: FormMessages.Save form } apply when HasReplaced(form.Version) =>
            FormVersion(form.Edits.Key, form.Version) is { } version ? apply with { Command = form with { Version = version } } : FormOutdated,
        _ => HasRemoved(EntriesOf(request)) ? VersionRemoved : request,
    };

    // A replaced entry is not always removed. If the server has stored it under a retired key, it stays in the log without effect.
    private bool HasRemoved(IEnumerable<ContentHash> entries) => entries.Any(entry => _entries.ContainsKey(entry) && !_log.Contains(entry));

    private bool HasReplaced(IEnumerable<ContentHash> entries) => entries.Any(_entries.ContainsKey);

    // Returns the entries that a request or command names.
    private static IEnumerable<ContentHash> EntriesOf(object message) => message switch
    {
        ObjectProtocol.Ask ask => EntriesOf(ask.Query).Concat(ask.At ?? Position.Empty),
        ObjectProtocol.Apply apply => EntriesOf(apply.Command),
        ObjectProtocol.ApplyAll all => all.Commands.SelectMany(EntriesOf),
        ObjectMessages.Since since => since.Version,
        ObjectMessages.At at => at.Version,
        FormMessages.Opened form => form.Version,
        FormMessages.Save form => form.Version,
        PatchMessages.Undo undo => undo.Entries,
        PatchMessages.Restore restore => restore.Version,
        PatchMessages.Revert revert => revert.Version.Concat(revert.Before),
        _ => [],
    };

    private ContentHash[] Replacements(IEnumerable<ContentHash> entries)
    {
        ContentHash[] current = [.. entries];
        while (HasReplaced(current)) current = [.. current.SelectMany(entry => _entries.GetValueOrDefault(entry) ?? [entry]).Distinct()];
        return current;
    }

    private Position? FormVersion(string key, Position opened)
    {
        string text = ItemVersions.TextOf(opened);
        while (_forms.TryGetValue((key, text), out string? next)) text = next;
        return ItemVersions.Parse(text) is { } version && !HasRemoved(version) ? version : null;
    }

    private static ObjectProtocol.Refused Declined(string reason) => new(new Reject(RejectCode.Declined, reason));

    private const int Capacity = 100_000;

    private static readonly ObjectProtocol.Refused HistoryGone =
        Declined("this version or undo step is gone, because the collection's history was erased: read the collection again");

    private static readonly ObjectProtocol.Refused StepRejected =
        Declined("the server has rejected the writes of this step, so there is nothing to undo");

    private static readonly ObjectProtocol.Refused FormOutdated =
        Declined("the form's version of the item is gone, because the server has rejected a write: read the item again");

    private static readonly ObjectProtocol.Refused VersionRemoved =
        Declined("this version is gone, because the server has rejected a write: read the collection again");
}
