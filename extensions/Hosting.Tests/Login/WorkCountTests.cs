using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.ManyCollections;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server's work for a write and for its delivery, in counts that do not depend on the machine. <c>bench warm</c> has the times.</summary>
public sealed class WorkCountTests : IAsyncLifetime
{
    private readonly SettingsSpy _store = SettingsSpy.Create();
    private readonly List<UserDevice> _devices = [];
    private TeamServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        var app = new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> _) => (string?)null) };
        _server = await app.StartAsync((builder, _) =>
        {
            // Periodic work would add to the counts on a slow machine.
            builder.Configuration["Hhs:mesh:ping-every"] = "1h";
            builder.Configuration["Hhs:sync:keep-alive-every"] = "1h";
            builder.Services.Configure<HhsLoginOptions>(options => options.CheckEvery = TimeSpan.FromHours(1));
            builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = _store.Journal });
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_costs_one_mark_and_one_message_for_each_reader()
    {
        UserDevice[] readers = [await OpenAsync("ann"), await OpenAsync("eve"), await OpenAsync("vic")];
        await ShareAsync("loads the board");
        await ShareAsync("is pushed to all");
        using var actors = StartCounting();

        for (int i = 0; i < Changes; i++) await ShareAsync($"change {i}");

        Assert.All(readers, reader => AssertCount(Changes, reader.MessageCount));
        AssertCount(Changes, _store.CountCommits(StoreKeys.Recovery));
        // A delivery has three actor messages, and a fourth if its session is busy. The number of confirmations depends on the time.
        int confirmations = actors["FrameReceived"] + actors["TopicMessage"];
        int deliveries = Changes * readers.Length;
        Assert.InRange(actors["SendOnTopic"], deliveries, deliveries + (readers.Length * Leftovers));
        Assert.True(actors.Total - confirmations <= (4 * deliveries) + (ActorMessagesPerWrite * Changes), $"{actors}");

        async Task ShareAsync(string title)
        {
            await _server.Boards["a"].PutAsync(title, new(title));
            await Task.WhenAll(readers.Select(reader => reader.SeesAsync(title)));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_checked_write_costs_one_message_in_each_direction_and_one_mark()
    {
        var ann = await OpenAsync("ann");
        await ann.SaveAsync("brings the grant");
        await ann.SaveAsync("is pushed");
        using var actors = StartCounting();

        for (int i = 0; i < Changes; i++) await ann.SaveAsync($"write {i}");

        AssertCount(Changes, ann.MessageCount);
        AssertCount(Changes, actors["FrameReceived"]);
        AssertCount(Changes, _store.CountCommits(StoreKeys.Recovery));
        Assert.True(actors.Total <= ActorMessagesPerWrite * Changes, $"{actors}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _devices) await device.DisposeAsync();
        await _server.DisposeAsync();
    }

    private async Task<UserDevice> OpenAsync(string user)
    {
        var device = await UserDevice.LogInAsync(_server, user);
        _devices.Add(device);
        await device.OpenAsync();
        return device;
    }

    private ActorMessageCounter StartCounting()
    {
        _store.Commits.Clear();
        foreach (var device in _devices) device.MessageCount = 0;
        return new(_server.Node.System);
    }

    private static void AssertCount(int expected, int actual) => Assert.InRange(actual, expected, expected + Leftovers);

    private const int Changes = 10;
    private const int Leftovers = 4;   // A few messages of the opening, or a ping, can fall into the count.
    private const int ActorMessagesPerWrite = 15;   // It is 11 without timers and leftovers.
}
