using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The changes of one <see cref="ReplicatedRows.TransactAsync(Action{RowTransaction}, CancellationToken)"/>.</summary>
/// <remarks>Each change sees the earlier ones, so you can change a row twice. Use it only within the callback, and from one thread.</remarks>
public sealed class RowTransaction
{
    private readonly CollectionObject _map;
    private readonly string _name;
    private readonly MapTransaction _changes = new();
    private readonly string _keyStart = StoredItem.NewKey()[..8];
    private ushort _addCount;
    private volatile bool _hasEnded;

    internal RowTransaction(CollectionObject map, string name) => (_map, _name) = (map, name);

    /// <summary>Adds a row, and returns its new key, to which other rows of the transaction can refer.</summary>
    public string Add<T>(IReplicatedMap<T> table, T row) where T : notnull
    {
        // The keys ascend, because devices list rows by key, and the server gives them their ids in that order.
        string key = RequireOwn(table).Table!.NewKey($"{_keyStart}{_addCount++:x4}");
        Put(table, key, row);
        return key;
    }

    /// <summary>Adds a row under a key, or writes the properties in which it differs from the existing row.</summary>
    public void Put<T>(IReplicatedMap<T> table, string key, T row) where T : notnull
    {
        var format = RequireOwn(table, key).Format;
        var item = format.Write(key, row);
        _changes.Add(key, draft =>
        {
            if (format.ReplacesAllProperties) draft.Replace(item);
            else draft.Merge(format.Counters.UnderStoredNames(draft.Current, item));
        });
    }

    /// <summary>Changes a row, and writes only the changed properties. If the row does not exist, the whole transaction fails.</summary>
    /// <param name="table">The row's table.</param>
    /// <param name="key">The row's key.</param>
    /// <param name="change">Returns the new row. It runs after the callback has returned, and again if the rows change meanwhile.</param>
    public void Update<T>(IReplicatedMap<T> table, string key, Func<T, T> change) where T : notnull
    {
        var map = RequireOwn(table, key);
        ArgumentNullException.ThrowIfNull(change);
        _changes.Add(key, draft =>
        {
            if (map.EditOf(draft.Require(), change, out _) is { } edit) draft.Merge(edit);
        });
    }

    /// <summary>Removes a row. A row that does not exist is skipped.</summary>
    public void Remove<T>(IReplicatedMap<T> table, string key) where T : notnull
    {
        RequireOwn(table, key);
        _changes.Add(key, draft => draft.Replace(null));
    }

    /// <summary>Refuses further changes, and returns the collected ones.</summary>
    internal MapTransaction End()
    {
        _hasEnded = true;
        return _changes;
    }

    private ReplicatedMap<T> RequireOwn<T>(IReplicatedMap<T> table, string key) where T : notnull
    {
        var map = RequireOwn(table);
        map.Table!.Require(ArgumentChecks.NotNull(key));
        return map;
    }

    private ReplicatedMap<T> RequireOwn<T>(IReplicatedMap<T> table) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(table);
        if (_hasEnded) throw new InvalidOperationException($"the transaction of '{_name}' has ended: use it only within the callback of TransactAsync");
        if (table is ReplicatedMap<T> { Table: not null } map && map.Stored == _map) return map;
        string name = (table as ReplicatedMap<T>)?.Table?.Name ?? typeof(T).Name;
        throw new ArgumentException($"{name} is not a table of this transaction: call Table and TransactAsync on the same rows of '{_name}'", nameof(table));
    }
}
