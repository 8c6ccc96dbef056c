using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Item = System.Collections.Generic.KeyValuePair<string, System.Text.Json.Nodes.JsonObject>;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Writes one random transaction on a device, and records it in the script.</summary>
internal sealed class OrderWriter(Device device, Script script)
{
    private readonly IReplicatedMap<JsonObject> _orders = device.Rows.Table<JsonObject>("Order"), _lines = device.Rows.Table<JsonObject>("Line");
    private RowTransaction _rows = null!;
    private Transaction _record = null!;

    /// <summary>Adds an order, or changes or deletes one of the three newest, so that devices often meet.</summary>
    public async Task WriteAsync()
    {
        var items = await device.Map.ToDictionaryAsync();
        var newest = items.Where(item => item.Key.StartsWith("Order:", StringComparison.Ordinal)).OrderBy(NumberOf).TakeLast(3);
        var (order, kind) = (script.Pick(newest), script.Rows.Next(8));
        if (order.Key is null || kind < 2)
        {
            string name = script.NextValue();
            await TransactAsync(name, () => AddOrder(name));
            return;
        }
        Item[] lines = [.. items.Where(item => (string?)item.Value["orderId"] == order.Key).OrderBy(NumberOf)];
        await TransactAsync(NameOf(order), kind == 2 ? () => RemoveOrder(order, lines) : () => ChangeOrder(order, lines));
    }

    private async Task TransactAsync(string order, Action write)
    {
        _record = new(device, order);
        try
        {
            await device.Rows.TransactAsync(rows =>
            {
                _rows = rows;
                write();
                script.Transactions.Enqueue(_record);
            });
            script.Note($"{_record} is written");
        }
        catch (HhsException error) when (error.Message.Contains("there is no row", StringComparison.Ordinal))
        {
            _record.HasFailed = true;
        }
    }

    private void AddOrder(string name)
    {
        string key = Add(_orders, new() { ["name"] = name, ["notes"] = name });
        int kind = script.Rows.Next(10);
        int[] products = kind switch { 0 => [], 1 => [1, 2, 1], < 6 => [1, 2], _ => [1, 2, 3] };
        foreach (int product in products) AddLine(key, product, isBad: kind == 2 && product == 2);
        _record.Reason = kind switch { 0 => OrderTables.NeedsLine, 1 => Duplicate, 2 => BadValue.ForConstraint.Reason, _ => null };
    }

    // The foreign key refuses this if another device has added a line.
    private void RemoveOrder(Item order, Item[] lines)
    {
        Item[] rows = [order, .. lines];
        if (!Array.TrueForAll(rows, MayRemove)) ChangeOrder(order, lines);
        else Array.ForEach(rows, Remove);
    }

    // This can remove the last line, and can give a removed line's primary key to a new one.
    private void ChangeOrder(Item order, Item[] lines)
    {
        foreach (int product in Enumerable.Range(1, 3))
        {
            var (line, kind, isBad) = (Array.Find(lines, line => (int?)line.Value["product"] == product), script.Rows.Next(5), script.Rows.Next(15) == 0);
            bool removes = line.Key is not null && kind < 2 && MayRemove(line);
            if (removes) Remove(line);
            if (line.Key is null ? kind < 2 : removes && kind == 0) AddLine(order.Key, product, isBad);
            if (line.Key is not null && kind is 2 or 3) Edit(line, isBad);
        }
        if (_record.Changes.Count == 0 || script.Rows.Next(2) == 0) Edit(order, isBad: false);
    }

    private void AddLine(string order, int product, bool isBad)
    {
        string name = script.NextValue();
        Add(_lines, new() { ["orderId"] = order, ["product"] = product, ["name"] = name, ["notes"] = Marked(name, isBad) });
    }

    private string Add(IReplicatedMap<JsonObject> table, JsonObject row)
    {
        string key = _rows.Add(table, row);
        _record.Changes.Add(new(key, (string)row["name"]!, (string)row["notes"]!));
        return key;
    }

    private void Edit(Item row, bool isBad)
    {
        OrderChange change = new(row.Key, NameOf(row), Marked(script.NextValue(), isBad)) { Before = row.Value };
        _record.Changes.Add(change);
        _rows.Update(TableOf(row), row.Key, item =>
        {
            change.Before = item.DeepClone().AsObject();
            item["notes"] = change.Notes;
            return item;
        });
    }

    private void Remove(Item row)
    {
        _record.Changes.Add(new(row.Key, NameOf(row), null) { Before = row.Value });
        _rows.Remove(TableOf(row), row.Key);
    }

    // A rejected removal has only its key, so it must not fit two transactions.
    private bool MayRemove(Item row) => !script.Transactions.Any(earlier => earlier.Device == device && earlier.Removes(NameOf(row)));

    private IReplicatedMap<JsonObject> TableOf(Item row) => row.Value.ContainsKey("orderId") ? _lines : _orders;

    private static string Marked(string value, bool isBad) => isBad ? value + BadValue.ForConstraint.Mark : value;

    private static string NameOf(Item row) => Device.NameOf(row.Value);

    private static int NumberOf(Item row) => Script.NumberOf(NameOf(row));

    private const string Duplicate = "Another row already has this value.";
}
