using System.Collections.ObjectModel;
using System.ComponentModel;
using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>A row of a <see cref="LiveList{T}"/>. It stays the same object while its item changes.</summary>
public sealed class LiveItem<T> : INotifyPropertyChanged
{
    private LiveEntry<T> _entry;

    internal LiveItem(LiveEntry<T> entry) => _entry = entry;

    /// <summary>The item's key. For a log, it is the item's id.</summary>
    public string Key => _entry.Key;

    /// <summary>The current state of the item. To change it, write to its collection.</summary>
    public T Item => _entry.Item;

    /// <inheritdoc/>
    public event PropertyChangedEventHandler? PropertyChanged;

    internal LiveEntry<T> Entry => _entry;

    internal void Update(LiveEntry<T> entry)
    {
        _entry = entry;
        PropertyChanged?.Invoke(this, new(nameof(Item)));
    }
}

/// <summary>An immutable pair of key and item in a live list. A changed item gets a new instance, and an unchanged item keeps its instance.</summary>
internal class LiveEntry<T>(string key, T item)
{
    public string Key => key;

    public T Item => item;
}

/// <summary>An observable list for data binding that follows a replicated collection. Dispose of it with its view. Source: docs/platforms/devices.md.</summary>
/// <remarks>
/// The list raises its events in the synchronization context in which it was created.
/// It raises one event for each row, or a single Reset if more than 100 rows are added, removed or moved at once.
/// Reading, sorting and comparing run on the thread pool. Changes that arrive while the context is busy are merged into one batch.
/// </remarks>
public sealed class LiveList<T> : ReadOnlyObservableCollection<LiveItem<T>>, IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    // The feed that currently delivers the collection's changes. After a failure, it is the new feed that the retry will use.
    private volatile LiveFeed<T> _feed = new();

    internal LiveList(Func<LiveSource<T>> newSource) : base(new LiveRows<T>()) => _ = FollowAsync(newSource);

    /// <summary>Completes when the list contains the items that are on this device. It faults if the first attempt to read them fails.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>
    /// The error that currently keeps the list from following its collection, or null. The list retries every five seconds, unless its peer was closed.
    /// </summary>
    public Exception? Error { get; private set; }

    /// <summary>The selected row, or null. Bind your view's selected item to this property, so that the row stays selected when it moves.</summary>
    /// <remarks>The property becomes null when the selected row is removed from the list.</remarks>
    public LiveItem<T>? Selected
    {
        get;
        set
        {
            if (field == value) return;
            field = value;
            OnPropertyChanged(new(nameof(Selected)));
        }
    }

    /// <summary>
    /// Raised once after each batch of changes, including changes within rows, and after a failure. Use it to re-render a whole view, as in Blazor.
    /// </summary>
    public event EventHandler? Changed;

    /// <summary>
    /// Returns the row with a key, or null if there is none. To find an item that you have just written, await <see cref="WhenCurrentAsync"/> first.
    /// </summary>
    public LiveItem<T>? Find(string key) => Rows.Find(key);

    /// <summary>Waits until the list shows every write that returned before this call. It does not wait for other devices.</summary>
    /// <remarks>
    /// Await the task, because blocking the UI thread on it causes a deadlock. If the list fails or has stopped, the task throws its <see cref="Error"/>.
    /// </remarks>
    /// <exception cref="ObjectDisposedException">The list was disposed of, or its peer was closed.</exception>
    public Task WhenCurrentAsync(CancellationToken cancel = default) => _feed.WhenCurrentAsync(cancel);

    /// <summary>Stops following the collection. The list keeps its current rows.</summary>
    public void Dispose()
    {
        _end.Cancel();
        _feed.End(Disposed());
    }

    private LiveRows<T> Rows => (LiveRows<T>)Items;

    // Follows the collection, and retries after failures.
    // The awaits continue in the caller's synchronization context, so that the list raises its events on the UI thread.
    private async Task FollowAsync(Func<LiveSource<T>> newSource)
    {
        await Task.Yield();   // Let the view subscribe before the first event.
        for (LiveSource<T>? source = null; !_end.IsCancellationRequested;)
        {
            var feed = _feed;
            try
            {
                // In a browser, a retry must not take the store from the tab in which the user works.
                await (source?.Scope ?? CallScope.Direct).WhenActiveAsync(_end.Token).ConfigureAwait(true);
                await ShowUpdatesAsync(feed, source = newSource()).ConfigureAwait(true);
                _end.Token.ThrowIfCancellationRequested();
                throw new ObjectDisposedException(null, "The collection was closed, so the list no longer follows it.");
            }
            catch (Exception failure) when (_end.IsCancellationRequested && failure is OperationCanceledException or ObjectDisposedException)
            {
                break;
            }
            catch (ObjectDisposedException closed)
            {
                Report(feed, closed);   // The local peer that hosts the collection was closed. It cannot be reopened, so do not retry.
                break;
            }
            catch (Exception failure)
            {
                _feed = new();
                Report(feed, failure);
            }
            await Task.Delay(RetryAfter, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        _feed.End(Disposed());
        _loaded.TrySetCanceled();
    }

    private async Task ShowUpdatesAsync(LiveFeed<T> feed, LiveSource<T> source)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        var (order, cancel) = (new LiveOrder<T>(this.Select(row => row.Entry)), attempt.Token);
        var reading = Task.Run(() => feed.RunAsync(source, order, cancel), CancellationToken.None);
        try
        {
            // Yielding before each update lets the view paint and take input, however fast the writes come.
            while (await feed.WaitAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext))
            {
                _end.Token.ThrowIfCancellationRequested();
                if (feed.Take() is { } update) Show(update);
            }
        }
        catch
        {
            await attempt.CancelAsync().ConfigureAwait(true);
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            throw;
        }
        await reading.ConfigureAwait(true);
    }

    private void Show(LiveUpdate<T> update)
    {
        bool hasChanged = !update.IsEmpty || Error is not null || !Loaded.IsCompleted;
        var selected = Selected;
        Rows.Apply(update, selected);
        // Restore the selection, because a UI control may clear it when it receives a Move or Reset event.
        if ((Selected ?? selected) is { } row) Selected = Find(row.Key);
        SetError(null);
        _loaded.TrySetResult();
        if (hasChanged) Changed?.Invoke(this, EventArgs.Empty);
        foreach (var waiter in update.Waiters) waiter.SetResult();
    }

    private void Report(LiveFeed<T> feed, Exception failure)
    {
        if (RemovedData.IsCauseOf(failure)) RemoveAllRows();
        SetError(failure);
        feed.End(failure);
        _loaded.TrySetException(failure);
        Changed?.Invoke(this, EventArgs.Empty);
    }

    private void RemoveAllRows()
    {
        var (order, update) = (new LiveOrder<T>(this.Select(row => row.Entry)), new LiveUpdate<T>());
        order.ReplaceAll([]);
        order.MergeInto(update);
        Rows.Apply(update, Selected);
        Selected = null;
    }

    private void SetError(Exception? failure)
    {
        if (failure == Error) return;
        Error = failure;
        OnPropertyChanged(new(nameof(Error)));
    }

    private static ObjectDisposedException Disposed() => new(null, "The live list was disposed of.");

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
}
