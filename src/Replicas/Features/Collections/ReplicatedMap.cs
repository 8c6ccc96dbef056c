using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>A map over a record, see <see cref="StoredItem"/> for how.</summary>
internal sealed partial class ReplicatedMap<T>(NamedObject record, ItemSerializer<T> format) : IReplicatedMap<T> where T : notnull
{
    private readonly ItemTurns _turns = new();

    // A caller may begin any number of updates at once. They wait here, and not in the object, where they would hold up all others.
    private readonly SemaphoreSlim _updating = new(UpdatesAtOnce, UpdatesAtOnce);

    public ReplicatedMap(string name, INamedObjects objects, ItemSerializer<T> format, bool isPrivate = false)
        : this(new(name, RecordType.Id, seed => RecordPayloads.Create(seed), objects, isPrivate), format)
    {
    }

    /// <summary>How its items are written and read.</summary>
    internal ItemSerializer<T> Format { get; } = format.WithUsableCounters();

    /// <summary>The object under the map.</summary>
    internal NamedObject Stored => record;

    public async Task<string> AddAsync(T item, CancellationToken cancel = default)
    {
        string key = StoredItem.NewKey();
        await PutAsync(key, item, cancel).ConfigureAwait(false);
        return key;
    }

    public async Task PutAsync(string key, T item, CancellationToken cancel = default)
    {
        var written = format.Write(key, item);
        await _turns.PutAsync(key, () => PutOneAsync([written], cancel), cancel).ConfigureAwait(false);
    }

    private async Task PutOneAsync(IReadOnlyList<StoredItem> one, CancellationToken cancel)
    {
        var stored = await record.InOrderAsync(async () =>
        {
            one = await UnderStoredNamesAsync(one, cancel).ConfigureAwait(false);
            var changed = await NewAsync(one, cancel).ConfigureAwait(false);
            // Where the disk has it already, what is on its way there can still be something else.
            return changed.Count == 0 ? record.TryApplyAsync(new MapMessages.Put(one) { OnlyIfDifferent = true }, MapMessages.NothingToDo, cancel)
                : Task.WhenAll(ItemBatches.Of(changed).Select(part => record.ApplyAsync(new MapMessages.Put(part), cancel)));
        }, cancel).ConfigureAwait(false);
        await stored.ConfigureAwait(false);
    }

    public Task<int> PutAsync(IEnumerable<KeyValuePair<string, T>> items, CancellationToken cancel = default) =>
        PutAsync(items.Select(item => format.Write(item.Key, item.Value)), cancel);

    internal async Task<int> PutAsync(IEnumerable<StoredItem> items, CancellationToken cancel)
    {
        int count = 0;
        var underWay = new Queue<Task>();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var some in items.Chunk(ItemsAtOnce))
        {
            // Of a key that comes again the last item counts, and is compared with the one before.
            var last = some.Reverse().DistinctBy(item => item.Key).Reverse().ToList();
            if (last.Count(item => !seen.Add(item.Key)) > 0) await Task.WhenAll(underWay).ConfigureAwait(false);
            var changed = await NewAsync(await UnderStoredNamesAsync(last, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
            count += changed.Count;
            foreach (var batch in ItemBatches.Of(changed))
            {
                underWay.Enqueue(WriteAsync(batch, cancel));
                if (underWay.Count >= WritesAtOnce) await underWay.Dequeue().ConfigureAwait(false);
            }
        }
        await Task.WhenAll(underWay).ConfigureAwait(false);
        return count;
    }

    public async Task<T?> UpdateAsync(string key, Func<T, T> change, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(change);
        return await _turns.ChangeAsync(key, () => UpdateInTurnAsync(key, change, cancel), cancel).ConfigureAwait(false);
    }

    private async Task<T?> UpdateInTurnAsync(string key, Func<T, T> change, CancellationToken cancel)
    {
        await _updating.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            return await UpdateNowAsync(key, change, cancel).ConfigureAwait(false);
        }
        finally
        {
            _updating.Release();
        }
    }

    private async Task<T?> UpdateNowAsync(string key, Func<T, T> change, CancellationToken cancel)
    {
        while (true)
        {
            if (await FindAsync(key, cancel).ConfigureAwait(false) is not { } seen) return default;
            var item = format.Read(seen);
            var before = format.WriteAnyNumbers(key, item);   // first, since a change may be made in place
            var changed = change(item);
            var written = Differences(before, format.WriteAnyNumbers(key, changed));
            if (written is not null) written = format.WithAdditions(seen, before, format.WithCheckedCounters(written));
            if (format.TellsCaseApart) written = written?.InOwnSpelling(seen);
            if (written is null || await TryChangeAsync(seen, written, cancel).ConfigureAwait(false))
                return format.VersionName is null ? changed : await GetAsync(key, cancel).ConfigureAwait(false) ?? changed;
            await Task.Delay(Pause, cancel).ConfigureAwait(false);   // who was faster is still on the way to the disk, and not shown
        }
    }

    public async Task<bool> RemoveAsync(string key, CancellationToken cancel = default) =>
        await _turns.ChangeAsync(Given.NotNull(key), () => RemoveInTurnAsync(key, cancel), cancel).ConfigureAwait(false);

    private async Task<bool> RemoveInTurnAsync(string key, CancellationToken cancel)
    {
        if (await FindAsync(key, cancel).ConfigureAwait(false) is null) return false;
        return await record.TryApplyAsync(new MapMessages.RemoveIfThere(key), MapMessages.NothingToDo, cancel).ConfigureAwait(false);
    }

    public async Task<T?> GetAsync(string key, CancellationToken cancel = default) =>
        await FindAsync(key, cancel).ConfigureAwait(false) is { } found ? format.Read(found) : default;

    public Task<int> CountAsync(CancellationToken cancel = default) => record.AskAsync<int>(new MapMessages.Count(), cancel);

    public async Task<IReadOnlyDictionary<string, T>> ToDictionaryAsync(CancellationToken cancel = default) =>
        (await ReadAsync(new MapMessages.Get(), cancel).ConfigureAwait(false)).Items;

    public async Task<IReadOnlyDictionary<string, T>> WhereAsync<TValue>(Expression<Func<T, TValue>> property, TValue value, CancellationToken cancel = default)
    {
        var (names, write) = format.Property(property);
        var wanted = write(value);
        // 1.5 and 1.50 are one decimal, and a moment has a text for each time zone: those are compared as values.
        var type = Nullable.GetUnderlyingType(typeof(TValue)) ?? typeof(TValue);
        bool hasOneText = type != typeof(decimal) && type != typeof(DateTimeOffset);
        var pattern = format.PatternOf(names[0], value, wanted);   // of those that are nested in the value, too
        IObjectQuery query = hasOneText && pattern is null ? new MapMessages.Find(names, wanted) : new MapMessages.Get();
        var (found, _) = await ReadAsync(query, cancel).ConfigureAwait(false);
        // An item of an earlier version of the app may lack the property, and then has what the type says.
        var valueOf = property.Compile(preferInterpretation: true);
        return found.Where(item => IsWanted(valueOf(item.Value))).ToDictionary(StringComparer.Ordinal);

        bool IsWanted(TValue its) => hasOneText ? EqualValues.Are(wanted, pattern, write(its)) : EqualityComparer<TValue>.Default.Equals(its, value);
    }

    public async Task<IReadOnlyDictionary<string, string>> UnreadableAsync(CancellationToken cancel = default) =>
        (await ReadAsync(new MapMessages.Get(), cancel).ConfigureAwait(false)).Unreadable;

    public IAsyncEnumerable<ItemChange<T>> ChangesAsync(CancellationToken cancel = default) => ChangesAsync(false, cancel);

    public async IAsyncEnumerable<ItemChange<T>> ChangesAsync(bool withAll, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var delta = format.Versioned(new MapMessages.Changes());
        await foreach (var items in record.ChangesAsync<IReadOnlyList<StoredItem>>(delta, withAll, cancel).ConfigureAwait(false))
            foreach (var item in items) yield return Change(item);
    }

    public IAsyncEnumerable<ChangeBatch<ItemChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) =>
        record.BatchesAsync(format.Versioned(new MapMessages.Changes()), version, (IReadOnlyList<StoredItem> items) => items.Select(Change), cancel);

    public async Task<IReadOnlyList<ItemConflict>> ConflictsAsync(CancellationToken cancel = default)
    {
        var conflicts = await (await record.OpenAsync(cancel).ConfigureAwait(false)).ConflictsAsync(cancel: cancel).ConfigureAwait(false);
        var ofItems = conflicts
            .Where(c => c.Path.Count == 0)
            .Select(c => (Conflict: c, Of: StoredItem.Of(c.Subject)))
            .Where(c => c.Of.Key is not null);
        return [.. ofItems.Select(c => new ItemConflict(c.Of.Key!, c.Of.Property, c.Conflict))];
    }

    public async Task ResolveAsync(ItemConflict conflict, int choice, CancellationToken cancel = default) =>
        await (await record.OpenAsync(cancel).ConfigureAwait(false)).ResolveAsync(Given.NotNull(conflict).Under, choice, cancel).ConfigureAwait(false);

    public Task<string> InviteAsync(CancellationToken cancel = default) => record.InviteAsync(cancel);

    public Task JoinAsync(string invitation, CancellationToken cancel = default) => record.JoinAsync(invitation, new MapMessages.Count(), null, cancel);

    public Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) =>
        record.JoinAsync(invitation, new MapMessages.Count(), null, cancel, withItems: true);

    public Task JoinPartAsync(string invitation, string part, CancellationToken cancel = default) =>
        record.JoinAsync(invitation, new MapMessages.Count(), Given.NotNull(part), cancel);

    public async Task<IReadOnlyDictionary<string, Authorship>> AuthorsAsync(CancellationToken cancel = default)
    {
        var handle = await record.OpenAsync(cancel).ConfigureAwait(false);
        var asked = handle.AskOfHistoryAsync<IReadOnlyDictionary<string, Authorship>>(now => new HistoryMessages.MapAuthors(now), null, cancel);
        return await asked.ConfigureAwait(false);
    }

    public async Task<RecordHandle> RecordAsync(CancellationToken cancel = default) => new(await record.OpenAsync(cancel).ConfigureAwait(false));

    internal ItemChange<T> Change(StoredItem item)
    {
        if (item.Itself is null) return new(item.Key, default, true);
        return format.TryRead(item, out var value, out string why) ? new(item.Key, value, false) : new(item.Key, default, false) { Problem = why };
    }

    private async Task<StoredItem?> FindAsync(string key, CancellationToken cancel) =>
        (await record.AskAsync<IReadOnlyList<StoredItem>>(format.Versioned(new MapMessages.Get([Given.NotNull(key)])), cancel).ConfigureAwait(false))
            .FirstOrDefault();

    private async Task<(IReadOnlyDictionary<string, T> Items, IReadOnlyDictionary<string, string> Unreadable)> ReadAsync(
        IObjectQuery query,
        CancellationToken cancel)
    {
        var stored = await record.AskAsync<IReadOnlyList<StoredItem>>(format.Versioned(query), cancel).ConfigureAwait(false);
        var items = new Dictionary<string, T>(stored.Count, StringComparer.Ordinal);
        var unreadable = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var item in stored)
        {
            if (format.TryRead(item, out var value, out string why)) items.Add(item.Key, value);
            else unreadable.Add(item.Key, why);
        }
        return (items, unreadable);
    }

    private async ValueTask<IReadOnlyList<StoredItem>> UnderStoredNamesAsync(IReadOnlyList<StoredItem> items, CancellationToken cancel)
    {
        if (!format.HasRenamedCounters) return items;
        var found = await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get([.. items.Select(item => item.Key)]), cancel).ConfigureAwait(false);
        var stored = found.ToDictionary(item => item.Key, StringComparer.Ordinal);
        return [.. items.Select(item => format.UnderStoredNames(stored.GetValueOrDefault(item.Key), item))];
    }

    private Task<IReadOnlyList<StoredItem>> NewAsync(IReadOnlyList<StoredItem> items, CancellationToken cancel) =>
        record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New(items, format.IsWhole), cancel);

    private async Task WriteAsync(IReadOnlyList<StoredItem> items, CancellationToken cancel)
    {
        if (await record.TryApplyAsync(new MapMessages.Put(items), MapMessages.TooMuch, cancel).ConfigureAwait(false)) return;
        foreach (var half in items.Chunk((items.Count + 1) / 2)) await WriteAsync(half, cancel).ConfigureAwait(false);
    }

    // A change of several operations is judged by the first. The others follow it whatever the token says, or half an item would change.
    private async Task<bool> TryChangeAsync(StoredItem seen, StoredItem written, CancellationToken cancel)
    {
        var parts = ItemBatches.Of([written]).ToList();
        if (!await record.TryApplyAsync(new MapMessages.Change(seen, parts[0][0]), MapMessages.ChangedMeanwhile, cancel).ConfigureAwait(false)) return false;
        foreach (var part in parts.Skip(1)) await record.ApplyAsync(new MapMessages.Put(part), CancellationToken.None).ConfigureAwait(false);
        return true;
    }

    // What has to be written to make one item of another; null where they are the same.
    private static StoredItem? Differences(StoredItem before, StoredItem after)
    {
        var changed = new List<KeyValuePair<string, Literal>>();
        foreach (var property in after.Properties.Entries) if (!before.Has(property.Key, property.Value)) changed.Add(property);
        foreach (var (name, _) in before.Properties.Entries) if (!after.Properties.Has(name)) changed.Add(new(name, ItemJson.Absent));
        return changed.Count == 0 && after.Itself!.Equals(before.Itself) ? null : after.With(Literal.Map.FromPairs([.. changed]));
    }

    private const int ItemsAtOnce = 1024;
    private const int WritesAtOnce = 64;
    private const int UpdatesAtOnce = 16;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
}
