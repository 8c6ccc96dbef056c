using System.Collections.ObjectModel;
using System.Collections.Specialized;
using System.ComponentModel;

namespace Hhs.Actors.Collections;

/// <summary>A row of a <see cref="LiveList{T}"/>. It stays the same object while its item changes, so a view keeps its selection.</summary>
public sealed class LiveItem<T> : INotifyPropertyChanged
{
    private LiveEntry<T> _entry;

    internal LiveItem(LiveEntry<T> entry) => _entry = entry;

    /// <summary>The item's key. In a log, it is the item's id.</summary>
    public string Key => _entry.Key;

    /// <summary>The item as it is now. Change it through its collection.</summary>
    public T Item => _entry.Item;

    /// <inheritdoc/>
    public event PropertyChangedEventHandler? PropertyChanged;

    internal LiveEntry<T> Entry => _entry;

    internal void Take(LiveEntry<T> entry)
    {
        _entry = entry;
        PropertyChanged?.Invoke(this, new(nameof(Item)));
    }
}

/// <summary>One state of an item. An item that has not changed keeps its entry.</summary>
internal sealed class LiveEntry<T>(string key, T item)
{
    public string Key => key;

    public T Item => item;
}

/// <summary>A list that views bind to, and that follows its collection. Dispose of it with its view. Source: docs/devices.md.</summary>
/// <remarks>It changes in the synchronization context that made it: one row at a time, and by one Reset for more than 100.</remarks>
public sealed class LiveList<T> : ReadOnlyObservableCollection<LiveItem<T>>, IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<string, LiveItem<T>> _byKey = new(StringComparer.Ordinal);

    internal LiveList(Func<CancellationToken, IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>>> states) : base(new Rows()) => _ = FollowAsync(states);

    /// <summary>Done when the list has the items that are on this device. It throws if the first attempt to read them fails.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>The reason why the list does not follow its collection now; else null. It tries again every five seconds, unless its peer was closed.</summary>
    public Exception? Error { get; private set; }

    /// <summary>Raised once after each batch of changes, also within rows, and after a failure. For views that render as a whole, as in Blazor.</summary>
    public event EventHandler? Changed;

    /// <summary>Ends the changes. The rows stay.</summary>
    public void Dispose() => _end.Cancel();

    // The awaits here go on in the caller's context, so each event reaches a view on its own thread.
    private async Task FollowAsync(Func<CancellationToken, IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>>> states)
    {
        await Task.Yield();   // the view subscribes first
        while (!_end.IsCancellationRequested)
        {
            try
            {
                await foreach (var state in states(_end.Token).ConfigureAwait(true))
                {
                    _end.Token.ThrowIfCancellationRequested();
                    Show(state);
                    SetError(null);
                    _loaded.TrySetResult();
                    Changed?.Invoke(this, EventArgs.Empty);
                }
                if (!_end.IsCancellationRequested) Report(new ObjectDisposedException(null, "The collection was closed, so the list no longer follows it."));
                break;
            }
            catch (Exception failure) when (_end.IsCancellationRequested && failure is OperationCanceledException or ObjectDisposedException)
            {
                break;
            }
            catch (ObjectDisposedException closed)
            {
                Report(closed);   // a closed peer never opens again, so there is no retry
                break;
            }
            catch (Exception failure)
            {
                Report(failure);
            }
            await Task.Delay(RetryAfter, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        _loaded.TrySetCanceled();
    }

    private void Report(Exception failure)
    {
        SetError(failure);
        _loaded.TrySetException(failure);
        Changed?.Invoke(this, EventArgs.Empty);
    }

    private void SetError(Exception? failure)
    {
        if (failure == Error) return;
        Error = failure;
        OnPropertyChanged(new(nameof(Error)));
    }

    private void Show(IReadOnlyList<LiveEntry<T>> state)
    {
        var (rows, wanted, changed) = ((Rows)Items, new List<LiveItem<T>>(state.Count), new List<int>());
        foreach (var entry in state)
        {
            bool isKnown = _byKey.TryGetValue(entry.Key, out var row);
            if (row?.Entry != entry) changed.Add(wanted.Count);
            wanted.Add(isKnown ? row! : _byKey[entry.Key] = new(entry));
        }
        LiveItem<T>[] gone = _byKey.Count == wanted.Count ? [] : [.. _byKey.Values.Except(wanted)];
        foreach (var row in gone) _byKey.Remove(row.Key);
        if (gone.Length + changed.Count <= SingleChangesMax)
        {
            foreach (var row in gone) rows.Remove(row);
            // Unchanged rows keep their order, so each other row only has to follow its predecessor.
            foreach (int at in changed) rows.PlaceAfter(at == 0 ? null : wanted[at - 1], wanted[at]);
        }
        if (!rows.SequenceEqual(wanted)) rows.Reset(wanted);
        foreach (int at in changed.Where(at => wanted[at].Entry != state[at])) wanted[at].Take(state[at]);
    }

    private sealed class Rows : ObservableCollection<LiveItem<T>>
    {
        public void PlaceAfter(LiveItem<T>? predecessor, LiveItem<T> row)
        {
            var (from, to) = (IndexOf(row), predecessor is null ? 0 : IndexOf(predecessor) + 1);
            if (from < 0) Insert(to, row);
            else if (from != to) Move(from, from < to ? to - 1 : to);
        }

        // Views crash when a list is cleared and then filled, so they hear of both at once.
        public void Reset(List<LiveItem<T>> all)
        {
            Items.Clear();
            all.ForEach(Items.Add);
            OnPropertyChanged(new(nameof(Count)));
            OnCollectionChanged(new(NotifyCollectionChangedAction.Reset));
        }
    }

    private const int SingleChangesMax = 100;
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
}
