using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Peer;
using Hhs.Peer.Store;
using Hhs.Peer.Tests.Store;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The rows of a transaction are saved together or rejected together, whatever makes the device write them again.</summary>
public sealed class TransactionReplayTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_row_rejects_its_transaction_and_the_later_edits_of_its_new_rows_but_no_other_write()
    {
        await using var server = await StartAsync();
        await using var ann = await LeaveWithAsync(server, new());
        var (parts, writer) = (TableOf(ann), new Writer());
        await ExchangeAsync(ann, note: "bad");
        await parts.UpdateAsync("Part:new", part => part with { Note = "corrected" });
        await writer.DoAsync(() => parts.RemoveAsync("Part:new"));
        await writer.UndoAsync();
        await parts.UpdateAsync("Part:new", part => part with { Note = "restored" });
        await parts.AddStockAsync("Part:pen", 10);
        await writer.DoAsync(() => ExchangeAsync(ann, note: "bad", added: "Part:undone", removed: "Part:missing"));
        await writer.UndoAsync();
        await TransactAsync(ann, tx => tx.Put(parts, "Part:last", new("last")));

        var state = await ann.ReturnAsync(server);
        string[] expected =
        [
            "Part:new Bad word.", "Part:old Bad word.", "Part:pen Bad word.", .. Enumerable.Repeat($"Part:new {AdditionRejected}", 3),
            "Part:undone Bad word.", "Part:pen Bad word.",
        ];
        Assert.Equal(expected.Order(), state.Refused.Select(write => $"{write.Key} {write.Reason}").Order());
        Assert.Equal("last 0, old 0, pen 10", await DescribeAsync(server.Parts()));
        Assert.Equal("last 0, old 0, pen 10", await DescribeAsync(parts));
        Assert.Equal((1, 0), await CountEntriesAsync(server));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("refusal"), InlineData("forgotten"), InlineData("new key")]
    public async Task A_replayed_transaction_is_one_entry_and_counts_once_also_on_a_restored_device(string cause)
    {
        await using var server = await StartAsync(devicesMax: 1);
        var file = new MemoryFile();
        byte[] backup;
        await using (var ann = await LeaveWithAsync(server, file))
        {
            if (cause == "refusal") await TableOf(ann).PutAsync("Part:bad", new("bad"));
            await ExchangeAsync(ann);
            backup = await ann.Peer.Loop.GetAsync<byte[]>(() => [.. file.Bytes]);
            await ForceReplayAsync(server, cause);
            await ann.ReturnAsync(server);
            await Eventually.Holds(async () => await CountEntriesAsync(server) == (1, 1), "the transaction and its echo are saved");
        }

        await using var restored = await UserDevice.LogInAsync(server, "ann", new FileJournal(new MemoryFile { Bytes = backup }));
        await (await restored.MapAsync<Part>(Map)).PutAsync("Part:last", new("last"));
        await Eventually.Holds(async () => await server.Parts().GetAsync("Part:last") is not null, "the later write is saved");
        Assert.Equal("last 0, new 0, pen 1", await DescribeAsync(server.Parts()));
        Assert.Equal((1, 1), await CountEntriesAsync(server));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("forgotten", "Part:pen"), InlineData("new key", "Part:pen"), InlineData("forgotten", "Part:old"), InlineData("lost right", "")]
    public async Task A_transaction_is_rejected_whole_if_one_of_its_rows_cannot_be_replayed(string cause, string gone)
    {
        await using var server = await StartAsync(devicesMax: 1);
        await using var ann = await LeaveWithAsync(server, new());
        await ExchangeAsync(ann);
        if (gone != "") await server.Parts().RemoveAsync(gone);
        string before = await DescribeAsync(server.Parts());
        await ForceReplayAsync(server, cause);

        await ann.ComeBackAsync(server);
        var rejected = (await ann.WhenAsync(state => state is { Unsaved: 0, RejectedWrites.Count: > 0 }, Map)).RejectedWrites;
        Assert.Equal(["Part:new", "Part:old", "Part:pen"], rejected.Select(write => write.Key).Order());
        Assert.Single(rejected.DistinctBy(write => write.Reason));
        Assert.Equal(before, await DescribeAsync(server.Parts()));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_restored_server_counts_a_transaction_once_if_it_gets_the_original_and_a_replay(bool isKeyRetired)
    {
        await using var lost = new LostWrites(Map)
        {
            Write = async ann =>
            {
                await TableOf(ann).PutAsync([new("Part:pen", new("pen")), new("Part:old", new("old"))]);
                await TableOf(ann).PutAsync("Part:bad", new("bad"));
                await TableOf(ann).RemoveAsync("Part:bad");
                await ExchangeAsync(ann);
            },
        };
        await lost.RunAsync();
        if (isKeyRetired) await lost.SignAnnOutAsync();
        else await (await lost.ConnectAnnAsync()).DisposeAsync();

        await using var eve = await lost.BringBackAsync();
        await Eventually.Holds(async () => await DescribeAsync(TableOf(eve)) == "new 0, pen 1", "Eve sees the transaction once");
        Assert.Equal("new 0, pen 0, pen 1", await DescribeAsync(lost.Server.Parts()));
        // The second one is the device's replay, or the entry with which the server applies the ignored original.
        Assert.Equal(2, (await CountEntriesAsync(lost.Server)).Transactions);
    }

    private static async Task<UserDevice> LeaveWithAsync(TeamServer server, MemoryFile file)
    {
        await server.Parts().PutAsync([new("Part:pen", new("pen")), new("Part:old", new("old"))]);
        var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(file));
        var parts = await ann.MapAsync<Part>(Map);
        await Eventually.Holds(async () => await parts.CountAsync() == 2, "the rows have arrived");
        await ann.LeaveAsync();
        return ann;
    }

    private static async Task ForceReplayAsync(TeamServer server, string cause)
    {
        await server.AllGoneAsync("ann");
        if (cause == "forgotten") await server.PartMaps().ForgetHistoryAsync("a");
        if (cause == "lost right") await server.GiveAsync("ann", Access.Read, Map);
        if (cause != "new key") return;
        // Another device takes Ann's only place, which retires the first one's key.
        await using (var other = await UserDevice.LogInAsync(server, "ann")) await other.MapAsync<Part>(Map);
        await server.AllGoneAsync("ann");
    }

    private static Task ExchangeAsync(UserDevice device, string note = "", string added = "Part:new", string removed = "Part:old")
    {
        var parts = TableOf(device);
        return TransactAsync(device, tx =>
        {
            tx.Put(parts, added, new("new", note));
            tx.Update(parts, "Part:pen", pen => pen with { Stock = pen.Stock + 1 });
            tx.Remove(parts, removed);
        });
    }

    private static async Task TransactAsync(UserDevice device, Action<RowTransaction> write)
    {
        var map = TableOf(device).Stored;
        var transaction = new RowTransaction(map, Map);
        write(transaction);
        await transaction.End().WriteAsync(await map.OpenAsync(default), default);
    }

    private static ReplicatedMap<Part> TableOf(UserDevice device) =>
        Tables.GetValue(device, _ => new(Map, device.Peer.Device, new(ItemOptions.ForWeb<Part>(null))) { Table = new("Part") });

    private static async Task<string> DescribeAsync(IReplicatedMap<Part> parts) =>
        string.Join(", ", (await parts.ToDictionaryAsync()).Values.Select(part => $"{part.Name} {part.Stock}").Order());

    private static async Task<(int Transactions, int Echoes)> CountEntriesAsync(TeamServer server)
    {
        var payloads = await (await server.Parts().RecordAsync()).Object.LogAsync().Select(entry => (Literal.Map)entry.Payload).ToListAsync();
        return (payloads.Count(ItemTransaction.IsTransaction), payloads.Count(ItemTransaction.IsEcho));
    }

    private const string AdditionRejected = "the item was added in a transaction that was rejected";
    private static readonly ConditionalWeakTable<UserDevice, ReplicatedMap<Part>> Tables = [];
}
