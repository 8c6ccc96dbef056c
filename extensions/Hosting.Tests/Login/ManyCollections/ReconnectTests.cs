using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A returning device offers two topics for each collection. With over 512 collections, that is more than an ordinary session remembers.</summary>
public sealed class ReconnectTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_device_with_600_collections_exchanges_all_changes_on_one_connection()
    {
        await using var server = await new TeamServer
        {
            Callback = (ClaimsPrincipal _, string _) => Access.Write,
            Collections = hhs => hhs.AddMaps<Card>("boards").Check(string? (Change<Card> _) => null),
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        string[] keys = [.. Enumerable.Range(0, 600).Select(number => $"{number}")];
        var boards = await Task.WhenAll(keys.Select(key => ann.OpenAsync($"boards/{key}")));
        await ann.LeaveAsync();
        foreach (var board in boards) await board.AddAsync(new("from ann"));
        foreach (string key in keys) await server.Boards[key].AddAsync(new("from the server"));
        ann.Heard.Clear();

        await ann.ComeBackAsync(server);
        foreach (string key in keys)
        {
            await ann.SavedAsync($"boards/{key}");
            await ann.SeesAsync("from the server", $"boards/{key}");
            Assert.Equal(["from ann", "from the server"], await server.TitlesAsync(key));
        }
        Assert.Single(ann.Heard.OfType<LoginMessage.Welcome>());
        Assert.Empty(ann.Heard.OfType<LoginMessage.Trouble>());
    }
}
