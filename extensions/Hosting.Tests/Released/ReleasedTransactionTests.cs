using Hhs.Hosting.Tests.Login;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Released;

/// <summary>A device writes a transaction, while the server or another device is of the previous release.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedTransactionTests
{
    public sealed record Card(string Title);

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_released_device_gets_all_rows_of_a_transaction_or_none_if_a_released_server_refuses_it(bool isServerReleased)
    {
        string released = ReleasedProgram.BoardApp();
        using DataFolder store = new(), annsFolder = new(), bobsFolder = new();
        using var server = await BoardApp.StartServerAsync(isServerReleased ? released : BoardApp.Current, store.Path);
        using var ann = BoardApp.StartDevice(released, annsFolder.Path, server, "ann");
        await using var bob = new HhsPeer { Folder = bobsFolder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>("bob") };
        var rows = bob.Rows("boards/shared");
        var cards = rows.Table<Card>();
        await cards.PutAsync("Card:old", new("old"));

        await rows.TransactAsync(tx => tx.Put(cards, "Card:1", new("first")));
        await rows.TransactAsync(tx =>
        {
            tx.Put(cards, "Card:2", new("second"));
            tx.Remove(cards, "Card:old");
        });
        await cards.PutAsync("Card:last", new("last"));
        await rows.SyncStatesAsync().FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });

        // The previous release may know transactions already.
        var rejected = await rows.RejectedAsync();
        bool isRefused = isServerReleased && rejected.Count > 0;
        Assert.Equal(isRefused ? ["Card:1", "Card:2", "Card:old"] : [], rejected.Select(row => row.Key));
        Assert.All(rejected, row => Assert.Equal("The server must be updated before it can save transactions.", row.Reason));
        Assert.Equal("", await ann.AskAsync("save ann"));
        string expected = isRefused ? "Card:last Card:old ann" : "Card:1 Card:2 Card:last ann";
        await Eventually.Holds(async () => await ann.AskAsync("show") == expected, $"the released device shows {expected}");
        Assert.Equal(expected, await server.AskAsync("show shared"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_device_ends_with_the_rows_of_large_transactions_and_keeps_them_when_it_upgrades()
    {
        string released = ReleasedProgram.BoardApp();
        using DataFolder store = new(), annsFolder = new(), bobsFolder = new();
        using var server = await BoardApp.StartServerAsync(BoardApp.Current, store.Path);
        using var ann = BoardApp.StartDevice(released, annsFolder.Path, server, "ann");
        await using var bob = new HhsPeer { Folder = bobsFolder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>("bob") };
        var rows = bob.Rows("boards/shared");
        var cards = rows.Table<Card>();
        string[] keys = [.. Enumerable.Range(1_000, 1_000).Select(number => $"Card:{number}")];

        await rows.TransactAsync(tx => Array.ForEach(keys, key => tx.Put(cards, key, new("new"))));
        await Eventually.Holds(async () => await ann.AskAsync("show") == string.Join(' ', keys), "the released device has the new rows");
        // Ann's edit may be concurrent with the removal, or follow it. Her row stays in both cases.
        await rows.TransactAsync(tx =>
        {
            foreach (string key in keys[..300]) tx.Update(cards, key, _ => new("edited"));
            foreach (string key in keys[300..]) tx.Remove(cards, key);
        });
        Assert.Equal("", await ann.AskAsync("save Card:1000 Card:1999"));
        string expected = string.Join(' ', keys[..300].Append("Card:1999"));
        await Eventually.Holds(async () => await ann.AskAsync("show") == expected, "the released device has the remaining rows");
        await Eventually.Holds(async () => await cards.CountAsync() == 301, "Bob has Ann's row");
        Assert.Equal(expected, await server.AskAsync("show shared"));

        await ann.StopAsync();
        using var upgraded = BoardApp.StartDevice(BoardApp.Current, annsFolder.Path, server, "ann");
        Assert.Equal("", await upgraded.AskAsync("save Card:1001"));
        Assert.Equal(expected, await upgraded.AskAsync("show"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_server_saves_a_large_transaction_whole_or_not_at_all()
    {
        using DataFolder store = new(), folder = new();
        using var server = await BoardApp.StartServerAsync(ReleasedProgram.BoardApp(), store.Path);
        await using var bob = new HhsPeer { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>("bob") };
        var rows = bob.Rows("boards/shared");
        var cards = rows.Table<Card>();

        // The first one fits into one entry only without its steps.
        foreach (int count in (int[])[63, 100]) await rows.TransactAsync(tx => Enumerable.Range(0, count).Select(_ => tx.Add(cards, new("new"))).ToList());
        await rows.SyncStatesAsync().FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });

        // The previous release may know large transactions already.
        var rejected = await rows.RejectedAsync();
        Assert.Contains(rejected.Count, (int[])[0, 100]);
        Assert.All(rejected, row => Assert.Equal("The server must be updated before it can save a transaction of this size.", row.Reason));
        Assert.Equal(163 - rejected.Count, (await server.AskAsync("show shared")).Split(' ').Length);
    }
}
