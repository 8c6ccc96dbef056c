using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Previews.RandomSales;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>
/// Eve sends random raw writes to a real server, while Ann works offline on the same keys. Each item that a device then reads must be an approved one.
/// </summary>
/// <remarks>The seed decides the writes. It does not decide who wins a conflict, because the devices have random keys.</remarks>
public sealed class ApprovedItemTests
{
    private readonly ConcurrentQueue<(string User, string Key, Sale Item)> _approved = [];

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("map"), InlineData("list"), InlineData("log"), InlineData("space")]
    public Task Devices_read_only_approved_items_after_random_raw_writes(string kind) => RunAsync(kind, firstSeed: 1, seeds: 2);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("map"), InlineData("list"), InlineData("log"), InlineData("space")]
    public Task Devices_read_only_items_that_the_server_check_approved_after_random_raw_writes_for_many_seeds(string kind) =>
        RunAsync(kind, firstSeed: 1000, seeds: Edition.Of(40, small: 3));

    private async Task RunAsync(string kind, int firstSeed, int seeds)
    {
        await using var server = await new TeamServer { Collections = AddCollections, Callback = () => Access.Write }.StartAsync();
        foreach (int seed in Enumerable.Range(firstSeed, seeds))
        {
            SalesCollection sales = kind == "space" ? new SalesSpace($"space/{seed}") : new PlainSales(kind, $"{kind}/{seed}");
            if (await Record.ExceptionAsync(() => RunAsync(server, sales, new(seed))) is { } failure) Assert.Fail($"seed {seed}: {failure}");
        }
    }

    private async Task RunAsync(TeamServer server, SalesCollection sales, RandomSales random)
    {
        _approved.Clear();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        foreach (var device in (UserDevice[])[ann, eve]) await sales.OpenAsync(device);
        for (int round = 0; round < 3; round++)
        {
            await ann.LeaveAsync();
            for (int i = 0; i < 10; i++)
            {
                await sales.ForgeAsync(eve, random);
                await eve.SavedAsync(sales.Name);
            }
            await AssertApprovedAsync(server, sales, eve);
            foreach (string key in random.Keys) await sales.WriteAsync(ann, key, random.HonestSale());
            await ann.ComeBackAsync(server);
            await ann.SavedAsync(sales.Name);
            foreach (var device in (UserDevice[])[ann, eve]) await AssertApprovedAsync(server, sales, device);
            random.UseNewKey();
        }
        Assert.Equal(["ann", "eve"], _approved.Select(change => change.User).Distinct().Order());
    }

    private async Task AssertApprovedAsync(TeamServer server, SalesCollection sales, UserDevice device)
    {
        var id = device.IdOf(sales.Name);
        await Eventually.Holds(() => EntriesOf(device.Peer.Journal).SetEquals(EntriesOf(server.Node.Journal)), "the device has the server's entries");
        var (items, json) = (await sales.ReadAsync<Sale>(device), await sales.ReadAsync<JsonElement>(device));

        Assert.Equal(json.Select(each => each.Key), items.Select(each => each.Key));
        foreach (var ((key, item), (_, stored)) in items.Zip(json))
        {
            Assert.Contains((key, item), _approved.Select(change => (change.Key, (Sale?)change.Item)));
            // Ann never writes a forbidden value, so it could only come from a write of Eve that the check has not seen.
            Assert.True(IsAllowedForEve(item!), $"'{key}' is {item}");
            Assert.True(Shows(stored, JsonSerializer.SerializeToElement(item, JsonSerializerOptions.Web)), $"'{key}' is {item} in C#, and {stored} in a page");
        }

        HashSet<ContentHash> EntriesOf(IJournal journal) => [.. journal.ReadIndex(id).Select(entry => entry.Header.Hash)];
    }

    // A page may lack a property, and may have a number as a string.
    private static bool Shows(JsonElement stored, JsonElement item) => (stored.ValueKind, item.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) =>
            stored.EnumerateObject().All(property => item.TryGetProperty(property.Name, out var value) && Shows(property.Value, value)),
        (JsonValueKind.String, JsonValueKind.Number) =>
            double.TryParse(stored.GetString(), CultureInfo.InvariantCulture, out double n) && n == item.GetDouble(),
        _ => JsonElement.DeepEquals(stored, item),
    };

    private void AddCollections(HhsBuilder hhs)
    {
        hhs.AddMaps<Sale>("map").Check(Check).AddLists<Sale>("list").Check(Check).AddLogs<Sale>("log").Check(Check);
        hhs.AddSpaces<Till>("space").Check((SpaceChange<Till> change) => Judge(change.UserId,
        [
            .. change.ChangesOf(change.Members.Orders).Where(order => !order.IsRemoved).Select(order => (order.Key, order.After!)),
            .. change.AddedTo(change.Members.Sold).Concat(change.AddedTo(change.Members.Queue)).Select(sale => ("", sale)),
        ]));
    }

    private string? Check(Change<Sale> change) => Judge(change.UserId!, change.After is { } sale ? [(change.Key, sale)] : []);

    private string? Judge(string user, (string Key, Sale Item)[] sales)
    {
        if (user == "eve" && !sales.All(sale => IsAllowedForEve(sale.Item))) return "Only Ann may do that.";
        foreach (var (key, item) in sales) _approved.Enqueue((user, key, item));
        return null;
    }

    private static bool IsAllowedForEve(Sale sale) => sale is not ({ Discount: > 10 } or { Hours: < 0 or > 24 });
}
