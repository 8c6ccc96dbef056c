using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A device changes several rows of a map in one transaction.</summary>
public sealed class RowTransactionTests : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly HhsPeer _peer;
    private readonly ReplicatedRows _rows;
    private readonly IReplicatedMap<Order> _orders;
    private readonly IReplicatedMap<Line> _lines;

    public RowTransactionTests()
    {
        _peer = new() { Folder = _folder.Path };
        _rows = _peer.Rows("rows");
        (_orders, _lines) = (_rows.Table<Order>(), _rows.Table<Line>());
    }

    public sealed record Order(string Customer, string Note = "");

    public sealed record Line(string Order, [property: Counter] int Quantity = 1);

    public async ValueTask DisposeAsync()
    {
        await _peer.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_adds_updates_and_removes_rows_in_one_change_and_its_undo_is_a_transaction_too()
    {
        await _orders.PutAsync("Order:1", new("ann"));
        await _lines.PutAsync([new("Line:1", new("Order:1")), new("Line:2", new("Order:1"))]);
        var writer = new Writer();

        string added = await writer.DoAsync(() => _rows.TransactAsync(tx =>
        {
            string line = tx.Add(_lines, new("Order:1", Quantity: 3));
            tx.Update(_lines, line, row => row with { Quantity = row.Quantity + 1 });
            tx.Update(_lines, "Line:1", row => row with { Quantity = row.Quantity + 1 });
            tx.Update(_lines, "Line:1", row => row with { Quantity = row.Quantity * 5 });
            tx.Put(_orders, "Order:1", new("ann", "urgent"));
            tx.Remove(_lines, "Line:2");
            tx.Remove(_lines, "Line:missing");
            tx.Remove(_orders, tx.Add(_orders, new("nobody")));
            return line;
        }));

        Assert.Equal("Order { Customer = ann, Note = urgent }; 4, 10", await DescribeAsync());
        string[] changed = ["Line:1/", "Line:1/quantity", "Line:1/quantity/+", "Line:2/", $"{added}/", "Order:1/", "Order:1/note"];
        Assert.Equal(changed, ItemTransaction.FieldsOf((await TransactionsAsync()).Single()).Order(StringComparer.Ordinal));
        Assert.DoesNotContain(await (await _peer.Map<Order>("rows").RecordAsync()).FieldsAsync(), field => field.Name.StartsWith('~'));

        Assert.True(await writer.UndoAsync());
        Assert.Equal("Order { Customer = ann, Note =  }; 1, 1", await DescribeAsync());
        Assert.True(await writer.RedoAsync());
        Assert.Equal("Order { Customer = ann, Note = urgent }; 4, 10", await DescribeAsync());
        Assert.Equal([changed.Length, changed.Length, changed.Length], (await TransactionsAsync()).Select(each => ItemTransaction.FieldsOf(each).Length));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_that_fails_or_is_misused_writes_nothing()
    {
        RowTransaction? kept = null;
        await FailsAsync<FormatException>("mine", tx => throw new FormatException("mine"));
        await FailsAsync<HhsException>("there is no row 'Line:1'", tx => tx.Update(_lines, "Line:1", row => row));
        await FailsAsync<HhsException>("'Line:1' is not a key of the table Order", tx => tx.Remove(_orders, "Line:1"));
        await FailsAsync<ArgumentException>("Line is not a table of this transaction", tx => tx.Add(_peer.Rows("other").Table<Line>(), new("")));
        await FailsAsync<HhsException>("can change 2000 rows, and this one changes 2001", tx => AddLines(tx, 2_000, ""));
        await FailsAsync<HhsException>("can write 2 MiB", tx => AddLines(tx, 35, new('x', 60_000)));
        await FailsAsync<HhsException>("of one row, and this one writes more of 'Wide:1'", tx => tx.Put(_rows.Table<JsonObject>("Wide"), "Wide:1", Wide(62)));
        await FailsAsync<HhsException>("65,536", tx =>
        {
            AddLines(tx, 100, "");
            AddLines(tx, 1, new('x', 70_000));
        });
        await Assert.ThrowsAsync<ArgumentException>(() => _rows.TransactAsync(async tx =>
        {
            tx.Add(_orders, new("ann"));
            await Task.Yield();
        }));
        Assert.Contains("has ended", Assert.Throws<InvalidOperationException>(() => kept!.Add(_orders, new("late"))).Message);
        Assert.Empty(await TransactionsAsync());

        await _rows.TransactAsync(tx =>
        {
            tx.Put(_rows.Table<JsonObject>("Wide"), "Wide:1", Wide(61));
            AddLines(tx, 1_999, "");
        });
        Assert.Equal(1_999, await _lines.CountAsync());

        // Each of these properties is too long for the main field.
        static JsonObject Wide(int count) => new(Enumerable.Range(0, count).Select(i => KeyValuePair.Create($"p{i}", (JsonNode?)new string('x', 1_024))));

        async Task FailsAsync<TException>(string message, Action<RowTransaction> write) where TException : Exception =>
            Assert.Contains(message, (await Assert.ThrowsAsync<TException>(() => _rows.TransactAsync(tx =>
            {
                (kept = tx).Add(_orders, new("ann"));
                write(tx);
            }))).Message);

        void AddLines(RowTransaction tx, int count, string order)
        {
            for (int i = 0; i < count; i++) tx.Add(_lines, new(order));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_keys_of_many_new_rows_ascend()
    {
        string[] keys = await _rows.TransactAsync(tx => Enumerable.Range(0, 300).Select(_ => tx.Add(_lines, new(""))).ToArray());
        Assert.Equal(keys.Order(StringComparer.Ordinal), keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Calls_that_are_not_awaited_keep_their_order_around_a_transaction()
    {
        string[] later = [.. Enumerable.Range(0, 20).Select(number => $"Line:{99 - number}")];
        await Task.WhenAll(
        [
            _orders.PutAsync("Order:1", new("ann", "a")),
            _orders.UpdateAsync("Order:1", order => order with { Note = order.Note + "b" }),
            _rows.TransactAsync(tx => tx.Update(_orders, "Order:1", order => order with { Note = order.Note + "c" })),
            _rows.TransactAsync(tx => tx.Put(_lines, "Line:first", new("Order:1"))),
            .. later.Select(key => _lines.PutAsync(key, new("Order:1"))),
            _orders.UpdateAsync("Order:1", order => order with { Note = order.Note + "d" }),
        ]);

        Assert.Equal("abcd", (await _orders.GetAsync("Order:1"))!.Note);
        Assert.Equal(["Line:first", .. later], (await _lines.ToDictionaryAsync()).Keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_runs_again_if_another_write_changes_its_row_meanwhile()
    {
        await _orders.PutAsync("Order:1", new("ann", "a"));
        int runs = 0;
        await _rows.TransactAsync(tx => tx.Update(_orders, "Order:1", order =>
        {
            if (++runs == 1) _peer.Map<Order>("rows").PutAsync("Order:1", new("ann", "b")).GetAwaiter().GetResult();
            return order with { Note = order.Note + "c" };
        }));
        Assert.Equal("bc", (await _orders.GetAsync("Order:1"))!.Note);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_that_is_too_large_for_one_transaction_is_refused_whole()
    {
        var writer = new Writer();
        await writer.DoAsync(async () =>
        {
            await _rows.TransactAsync(tx => tx.Add(_orders, new("ann")));
            await _lines.PutAsync(Enumerable.Range(0, 2_000).ToDictionary(number => $"Line:{number}", _ => new Line("")));
        });
        Assert.Contains("can change 2000 rows", (await Assert.ThrowsAsync<HhsException>(() => writer.UndoAsync())).Message);
        Assert.Equal((1, 2_000), (await _orders.CountAsync(), await _lines.CountAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_removes_no_line_if_it_would_keep_their_new_order()
    {
        var writer = new Writer();
        string order = await writer.DoAsync(() => AddOrderAsync(_rows, _orders, _lines));
        await _orders.UpdateAsync(order, row => row with { Note = "changed" });

        Assert.Contains($"'{order}' has been changed since", (await Assert.ThrowsAsync<HhsException>(() => writer.UndoAsync())).Message);
        Assert.Equal(order, (await _lines.ToDictionaryAsync()).Values.Single().Order);
    }

    // It has the code of docs/rows/transactions.md.
    private static async Task<string> AddOrderAsync(ReplicatedRows rows, IReplicatedMap<Order> orders, IReplicatedMap<Line> lines)
    {
        string key = await rows.TransactAsync(tx =>
        {
            string order = tx.Add(orders, new("Customer:7"));
            tx.Add(lines, new(order, Quantity: 3));
            return order;
        });
        return key;
    }

    private async Task<string> DescribeAsync()
    {
        var quantities = (await _lines.ToDictionaryAsync()).Values.Select(line => line.Quantity).Order();
        return $"{(await _orders.ToDictionaryAsync()).Values.Single()}; {string.Join(", ", quantities)}";
    }

    private async Task<List<Literal.Map>> TransactionsAsync()
    {
        var record = await ((ReplicatedMap<Order>)_orders).Stored.OpenAsync(default);
        return await record.LogAsync().Select(entry => (Literal.Map)entry.Payload).Where(ItemTransaction.IsTransaction).ToListAsync();
    }
}
