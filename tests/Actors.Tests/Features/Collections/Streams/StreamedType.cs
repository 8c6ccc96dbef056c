using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>An app's use of one data type on one device: random writes, a read, and all streams with the way to apply their changes.</summary>
internal abstract class StreamedType
{
    public static Literal.Map CreatePayloadOf(string type) => type switch
    {
        "map" or "list" => RecordPayloads.Create(type),
        "log" => LogPayloads.Create(type),
        "text" => TextPayloads.Create(type),
        "sequence" => SequencePayloads.Create(type),
        _ => CounterPayloads.Create(type),
    };

    public static StreamedType Of(string type, SimulatedDevice device) => type switch
    {
        "map" => new OfMap(new("it", device, new(null))),
        "list" => new OfList(new("it", device, new(null)), device.Handle),
        "log" => new OfLog(new("it", device, new(null)), new(device.Handle)),
        "text" => new OfText(new(device.Handle)),
        "sequence" => new OfSequence(new(device.Handle)),
        _ => new OfCounter(new(device.Handle)),
    };

    /// <summary>Writes something. <paramref name="unique"/> differs from call to call.</summary>
    public abstract Task WriteAsync(Random random, int unique);

    public abstract Task<string[]> ReadAsync();

    public abstract FoldedStream[] Streams();

    private static FoldedStream Fold<TChange>(
        string name, Func<CancellationToken, IAsyncEnumerable<TChange>> stream, Action<FoldedStream, TChange> apply, bool canResume = false)
    {
        return new(name, FollowAsync) { CanResume = canResume };

        async Task FollowAsync(FoldedStream folded, CancellationToken cancel)
        {
            await foreach (var change in stream(cancel).ConfigureAwait(false)) apply(folded, change);
        }
    }

    private static FoldedStream Resume<TChange>(string name, Func<CancellationToken, IAsyncEnumerable<TChange>> stream, Action<FoldedStream, TChange> apply) =>
        Fold(name, stream, apply, canResume: true);

    private static FoldedStream Batches<TChange>(ReadBatches<TChange> since, Action<FoldedStream, IReadOnlyList<TChange>> apply)
    {
        string? version = null;
        return Resume("ChangesSinceAsync", cancel => since(version, cancel), (folded, batch) =>
        {
            apply(folded, batch.Changes);
            version = batch.Version;
        });
    }

    private static FoldedStream[] Deltas<TDelta>(TypedHandle<TDelta> handle, Action<List<string>, TDelta> apply) where TDelta : ObjectDelta
    {
        var version = Position.Empty;
        var resumed = Resume("resumed deltas", cancel => handle.ChangesAsync(version, cancel), (folded, delta) =>
        {
            apply(folded.Items, delta);
            version = delta.Version!;
        });
        return [resumed, Fold("deltas", cancel => handle.ChangesAsync(Position.Empty, cancel), (folded, delta) => apply(folded.Items, delta))];
    }

    private static FoldedStream Live<T>(LiveSource<T> source, Func<LiveEntry<T>, string> show)
    {
        var order = new LiveOrder<T>([]);
        return Resume("live list", cancel => source.FollowAsync(order, cancel), (folded, _) =>
        {
            folded.Items.Clear();
            folded.Items.AddRange(Enumerable.Range(0, order.Count).Select(index => show(order[index])));
        });
    }

    internal sealed record Product(int Price, [Counter] int Stock);

    private sealed class OfMap(ReplicatedMap<Product> map) : StreamedType
    {
        public override Task WriteAsync(Random random, int unique) => ($"k{random.Next(4)}", random.Next(6)) switch
        {
            (var key, < 2) => map.PutAsync(key, new(unique, 10)),
            (var key, 2) => map.UpdateAsync(key, product => product with { Price = unique }),
            (var key, < 5) => map.UpdateAsync(key, product => product with { Stock = product.Stock + unique }),
            (var key, _) => map.RemoveAsync(key),
        };

        public override async Task<string[]> ReadAsync() =>
            [.. (await map.ToDictionaryAsync()).Select(item => $"{item.Key}={item.Value}").Order(StringComparer.Ordinal)];

        public override FoldedStream[] Streams() =>
        [
            Fold("ChangesAsync", cancel => map.ChangesAsync(withAll: true, cancel), (folded, change) => Apply(folded, [change])),
            Batches<ItemChange<Product>>(map.ChangesSinceAsync, Apply),
            Live(new LiveMapSource<Product, int>(map, _ => 0, Comparer<int>.Default), entry => $"{entry.Key}={entry.Item}"),
            new("signals of a live query", QueryOnEachSignalAsync),
        ];

        // A live query reads on another thread. This loop uses the same signals and the same index, and stays on the thread of the test.
        private async Task QueryOnEachSignalAsync(FoldedStream folded, CancellationToken cancel)
        {
            var all = new ItemQuery([], []);
            await foreach (object _ in map.Stored.ChangesAsync<object>(new QueryMessages.Concerns(all), withAll: true, cancel).ConfigureAwait(false))
            {
                var found = await map.Stored.AskAsync<FoundItems>(new QueryMessages.Find(all), cancel);
                folded.Items.Clear();
                Apply(folded, [.. found.Items.Select(map.ToChange)]);
            }
        }

        private static void Apply(FoldedStream folded, IReadOnlyList<ItemChange<Product>> changes)
        {
            foreach (var change in changes) folded.Remove(change.Key);
            folded.Items.AddRange(changes.Where(change => !change.IsRemoved).Select(change => $"{change.Key}={change.Item}"));
            folded.Items.Sort(StringComparer.Ordinal);
        }
    }

    private sealed class OfList(ReplicatedList<int> list, ObjectHandle record) : StreamedType
    {
        public override async Task WriteAsync(Random random, int unique)
        {
            var items = await list.ToListAsync();
            string? key = items.Count == 0 ? null : items[random.Next(items.Count)].Key;
            int index = random.Next(items.Count + 1);
            await ((key, random.Next(8)) switch
            {
                (null, _) or (_, < 3) => InsertAsync($"k{random.Next(1000)}-{unique}", index, unique),
                (_, < 6) => list.MoveAsync(key, index),
                (_, 6) => list.UpdateAsync(key, _ => unique),
                _ => list.RemoveAsync(key),
            });
        }

        public override async Task<string[]> ReadAsync() => [.. (await list.ToListAsync()).Select(item => $"{item.Key}={item.Item}")];

        public override FoldedStream[] Streams() =>
        [
            Fold("ChangesAsync", cancel => list.ChangesAsync(withAll: true, cancel), (folded, change) => Apply(folded, [change])),
            Batches<ListChange<int>>(list.ChangesSinceAsync, Apply),
            Live(new LiveListSource<int>(list), entry => $"{entry.Key}={entry.Item}"),
        ];

        // The list's own method would choose a key that the seed does not determine.
        private async Task InsertAsync(string key, int index, int item)
        {
            if (!await record.AskAsync<bool>(new ListMessages.HasOrder())) await record.ApplyAsync(new ListMessages.Begin());
            await record.ApplyAsync(new ListMessages.Insert(index, [key]));
            await list.Items.PutAsync(key, item);
        }

        private static void Apply(FoldedStream folded, IReadOnlyList<ListChange<int>> changes)
        {
            foreach (var change in changes) folded.Remove(change.Key);
            foreach (var change in changes.Where(change => !change.IsRemoved)) folded.Items.Insert(change.Index, $"{change.Key}={change.Item}");
        }
    }

    private sealed class OfLog(ReplicatedLog<int> log, LogHandle handle) : StreamedType
    {
        public override Task WriteAsync(Random random, int unique) => log.AppendAsync(unique);

        public override async Task<string[]> ReadAsync() => [.. (await log.ReadAsync()).Select(item => $"{item.Id}")];

        public override FoldedStream[] Streams() =>
        [
            Fold("ChangesAsync", cancel => log.ChangesAsync(withAll: true, withRemoved: true, cancel), (folded, item) => Apply(folded, [item])),
            Batches<LogItem<int>>((version, cancel) => log.ChangesSinceAsync(version, withRemoved: true, cancel), Apply),
            Live(new LiveLogSource<int>(log), entry => entry.Key),
            .. Deltas(handle, (items, delta) =>
            {
                foreach (var (index, _) in delta.Removed.Reverse()) items.RemoveAt(index);
                foreach (var (index, record) in delta.Added) items.Insert(index, $"{record.Entry}");
            }),
        ];

        private static void Apply(FoldedStream folded, IReadOnlyList<LogItem<int>> changes)
        {
            foreach (var item in changes)
            {
                if (item.IsRemoved) Assert.Equal($"{item.Id}", folded.Items[item.Index]);
                if (item.IsRemoved) folded.Items.RemoveAt(item.Index);
                else folded.Items.Insert(item.Index, $"{item.Id}");
            }
        }
    }

    private sealed class OfText(TextHandle text) : StreamedType
    {
        public override async Task WriteAsync(Random random, int unique)
        {
            int length = (await text.TextAsync()).Length;
            if (length > 0 && random.Next(4) == 0) await DeleteAsync(text.Object, new TextMessages.PlanDelete(random.Next(length), 1));
            else await text.Object.ApplyAsync(new TextMessages.Insert(random.Next(length + 1), $"{(char)('\u4e00' + unique)}"));
        }

        public override async Task<string[]> ReadAsync() => [.. (await text.TextAsync()).Select(letter => $"{letter}")];

        public override FoldedStream[] Streams() => Deltas(text, (items, delta) =>
        {
            foreach (var splice in delta.Splices.Reverse()) Splice(items, splice.Index, splice.Removed, splice.Inserted.Select(letter => $"{letter}"));
        });
    }

    private sealed class OfSequence(SequenceHandle sequence) : StreamedType
    {
        public override async Task WriteAsync(Random random, int unique)
        {
            int count = (await ReadAsync()).Length;
            await ((count, random.Next(4)) switch
            {
                (0, _) or (_, < 2) => sequence.Object.ApplyAsync(new SequenceMessages.Insert(random.Next(count + 1), unique)),
                (_, 2) => sequence.Object.ApplyAsync(new SequenceMessages.Move(random.Next(count), random.Next(count + 1))),
                _ => DeleteAsync(sequence.Object, new SequenceMessages.PlanDelete(random.Next(count), 1)),
            });
        }

        public override async Task<string[]> ReadAsync() =>
            [.. (await sequence.Object.AskAsync<IReadOnlyList<Literal>>(new SequenceMessages.GetItems())).Select(item => $"{item}")];

        public override FoldedStream[] Streams() => Deltas(sequence, (items, delta) =>
        {
            foreach (var splice in delta.Splices.Reverse()) Splice(items, splice.Index, splice.Removed, splice.Inserted.Select(item => $"{item}"));
        });
    }

    private sealed class OfCounter(CounterHandle counter) : StreamedType
    {
        public override Task WriteAsync(Random random, int unique) => counter.Object.ApplyAsync(new CounterMessages.Increment(1));

        // Each unit of the total is one item.
        public override async Task<string[]> ReadAsync() =>
            [.. Enumerable.Range(0, (int)(await counter.Object.AskAsync<CounterView>(new CounterMessages.GetView())).Total).Select(unit => $"{unit}")];

        public override FoldedStream[] Streams() => Deltas(counter, (items, delta) =>
            Splice(items, 0, items.Count, [.. Enumerable.Range(0, items.Count + (int)delta.Total).Select(unit => $"{unit}")]));
    }

    private static async Task DeleteAsync(ObjectHandle target, IObjectQuery plan) =>
        await target.ApplyAsync(new ObjectMessages.Operation((await target.AskAsync<IReadOnlyList<Literal.Map>>(plan))[0]));

    private static void Splice(List<string> items, int index, int removed, IEnumerable<string> inserted)
    {
        items.RemoveRange(index, removed);
        items.InsertRange(index, inserted);
    }
}
