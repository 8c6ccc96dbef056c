using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Reads a device's whole map after each change of an order or line, and notes each transaction of which it shows only a part.</summary>
/// <remarks>A change that another transaction can have replaced counts as neither shown nor missing.</remarks>
internal sealed class OrderWatcher(Device device, Script script)
{
    private readonly Dictionary<Transaction, string> _faults = [];
    private readonly HashSet<string> _savedRows = [];
    private CancellationTokenSource? _stop;
    private Task _watching = Task.CompletedTask;

    /// <summary>The findings. Read them after <see cref="StopAsync"/>.</summary>
    public IEnumerable<string> Faults => _faults.Values;

    public void Start() => _watching = WatchAsync(device.Map, (_stop = new()).Token);

    public async Task StopAsync()
    {
        using var stop = Interlocked.Exchange(ref _stop, null);
        if (stop is null) return;
        await stop.CancelAsync();
        if (await Record.ExceptionAsync(() => _watching) is { } error and not OperationCanceledException) throw error;
    }

    private async Task WatchAsync(IReplicatedMap<JsonObject> map, CancellationToken stop)
    {
        await foreach (var change in map.ChangesAsync(stop))
        {
            if (IsOrderOrLine(change.Key)) Judge([.. (await map.ToDictionaryAsync(stop)).Where(item => IsOrderOrLine(item.Key)).Select(item => item.Value)]);
        }
    }

    private void Judge(JsonObject[] rows)
    {
        var byName = rows.ToLookup(Device.NameOf);
        _savedRows.UnionWith(rows.Where(row => row["id"] is not null).Select(Device.NameOf));
        Transaction[] transactions = [.. script.Transactions.Where(transaction => transaction.Device.Worker == device.Worker)];
        var removals = transactions.SelectMany(transaction => transaction.Changes).Where(change => change.IsRemoval).ToLookup(change => change.Row);
        foreach (var transaction in transactions)
        {
            if (transaction.Changes.Find(IsShown) is not { } shown || transaction.Changes.Find(IsMissing) is not { } missing) continue;
            _faults.TryAdd(transaction, $"{DateTime.UtcNow:mm:ss.fff} {device} shows '{shown}' without '{missing}' of {transaction}");
        }

        bool IsShown(OrderChange change) => change.IsRemoval
            ? !byName.Contains(change.Row) && _savedRows.Contains(change.Row) && removals[change.Row].Count() == 1
            : byName[change.Row].Any(row => (string?)row["notes"] == change.Notes);

        bool IsMissing(OrderChange change) => change.IsAddition
            ? !byName.Contains(change.Row) && !removals.Contains(change.Row)
            : IsSettled(change.Before!) && byName[change.Row].Any(row => JsonNode.DeepEquals(row, change.Before));
    }

    // A limit: a concurrent write of a row can hide its edit or removal for a moment. The server can write an id, or an edit that the tables got first.
    private static bool IsSettled(JsonObject row) => row["id"] is not null && (string?)row["notes"] == Device.NameOf(row);

    private static bool IsOrderOrLine(string key) => key.Split(':')[0] is "Order" or "Line";
}
