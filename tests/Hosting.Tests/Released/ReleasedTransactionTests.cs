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
}
