using System.Collections.ObjectModel;
using System.Collections.Specialized;
using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>The observable rows of a live list. This class applies updates on the UI thread, and decides which change events the view receives.</summary>
internal sealed class LiveRows<T> : ObservableCollection<LiveItem<T>>
{
    /// <summary>The maximum number of insertions, removals and moves that one update reports singly. A larger update raises one Reset.</summary>
    public const int SingleEventsMax = 100;

    private Dictionary<string, LiveItem<T>> _byKey = new(StringComparer.Ordinal);
    private bool _suppressesEvents;

    public LiveItem<T>? Find(string key) => _byKey.GetValueOrDefault(key);

    /// <summary>Applies an update to the rows. If an event handler throws, the rows stay consistent, so the live list can retry from them.</summary>
    public void Apply(LiveUpdate<T> update, LiveItem<T>? selected)
    {
        var latest = new Dictionary<LiveItem<T>, LiveEntry<T>>();
        int events = update.Edits.Count(edit => edit.From != edit.To);
        bool isReplaced = update.Snapshot is { } snapshot && Replace(snapshot, latest);
        bool isReset = isReplaced || events > SingleEventsMax;
        _suppressesEvents = isReset;
        foreach (var edit in update.Edits) Apply(edit, selected, latest);
        _suppressesEvents = false;
        if (isReset)
        {
            // Raise a single Reset after all rows are in place. Reporting it in two steps, as a clear and then a refill, crashes some UI controls.
            OnPropertyChanged(new(nameof(Count)));
            OnCollectionChanged(new(NotifyCollectionChangedAction.Reset));
        }
        foreach (var (row, entry) in latest) row.Update(entry);
    }

    protected override void OnCollectionChanged(NotifyCollectionChangedEventArgs e)
    {
        if (!_suppressesEvents) base.OnCollectionChanged(e);
    }

    protected override void OnPropertyChanged(System.ComponentModel.PropertyChangedEventArgs e)
    {
        if (!_suppressesEvents) base.OnPropertyChanged(e);
    }

    // Replaces all rows without raising an event. Returns true if the rows or their order have changed.
    private bool Replace(LiveEntry<T>[] snapshot, Dictionary<LiveItem<T>, LiveEntry<T>> latest)
    {
        var rows = new List<LiveItem<T>>(snapshot.Length);
        foreach (var entry in snapshot)
        {
            var row = Find(entry.Key) ?? new(entry);
            if (row.Entry != entry) latest[row] = entry;
            rows.Add(row);
        }
        if (rows.SequenceEqual(Items)) return false;
        _byKey = rows.ToDictionary(row => row.Key, StringComparer.Ordinal);
        Items.Clear();
        rows.ForEach(Items.Add);
        return true;
    }

    private void Apply(LiveEdit<T> edit, LiveItem<T>? selected, Dictionary<LiveItem<T>, LiveEntry<T>> latest)
    {
        var (from, to, entry) = edit;
        if (from < 0) Insert(to, _byKey[entry.Key] = new(entry));
        else if (to < 0)
        {
            _byKey.Remove(entry.Key);
            RemoveAt(from);
        }
        else
        {
            latest[this[from]] = entry;
            if (from != to) MoveRow(from, to, selected);
        }
    }

    // Moves a row to another index. The Avalonia UI framework deselects a row when it gets a Move event for that row.
    // So if the row is selected, or probably selected, the rows in between are moved past it instead.
    private void MoveRow(int from, int to, LiveItem<T>? selected)
    {
        int distance = Math.Abs(to - from);
        bool isSelected = this[from] == selected;
        // Two neighbours can be swapped by moving either one.
        // Move the row that was not edited, because the edited row is more likely to be selected, and moving it could deselect it.
        bool swapsWithUnselected = distance == 1 && this[to] != selected;
        bool movesOthers = (isSelected || swapsWithUnselected) && distance <= SingleEventsMax;
        if (!movesOthers)
        {
            Move(from, to);
            return;
        }
        int step = Math.Sign(to - from);
        for (int at = from; at != to; at += step) Move(at + step, at);
    }
}
