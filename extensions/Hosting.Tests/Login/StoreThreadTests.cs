using System.Collections.Concurrent;
using Akka.Hosting;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A database server can take any time to answer, so its calls and the app's code must run on different threads.</summary>
public sealed class StoreThreadTests
{
    private const int Users = 6;
    private readonly ConcurrentQueue<string> _appCodeOffPool = [];

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(1)]
    [InlineData(8)]
    public async Task A_rush_calls_a_database_server_outside_the_thread_pool_and_the_app_inside_it(int threads)
    {
        using var store = new WatchedServerStore();
        await using var server = await StartAsync(store, threads);
        store.CallsOnPool.Clear();   // The start reads the store on one thread of the pool.
        int callsAtStart = store.Calls;

        await Task.WhenAll(Enumerable.Range(0, Users).Select(user => Task.Run(() => WorkAsync(server, $"user{user}"))));

        Assert.Equal(Users, (await server.TitlesAsync("all")).Length);
        Assert.Empty(_appCodeOffPool);
        // An await continues on the pool if its task completes just while the continuation is being registered, so a few calls can stray.
        var callers = store.CallsOnPool.CountBy(caller => caller).OrderByDescending(count => count.Value).Select(count => $"{count.Value}: {count.Key}");
        int calls = store.Calls - callsAtStart;
        Assert.True(store.CallsOnPool.Count * 10 < calls, $"of {calls} calls, these ran on the pool:\n{string.Join('\n', callers)}");
    }

    private async Task WorkAsync(TeamServer server, string user)
    {
        server.Rights[(user, "boards/all")] = server.Rights[(user, $"boards/{user}")] = Access.Write;
        await server.Boards[user].PutAsync("welcome", new("welcome"));
        await using (var device = await UserDevice.LogInAsync(server, user))
        {
            await device.SeesAsync("welcome", $"boards/{user}");
            await device.SaveAsync(user, name: "boards/all");
            await server.GiveAsync(user, Access.Read, $"boards/{user}");
            Assert.Single(await server.Users.DevicesAsync(user));
            await server.Boards.DeleteAsync(user);
        }
        await server.AllGoneAsync(user);
    }

    private Task<TeamServer> StartAsync(WatchedServerStore store, int threads) => new TeamServer
    {
        Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> _) => NoteThread("the check")),
        BeforeAnswer = (_, _) => Task.FromResult(NoteThread("the access callback")),
    }.StartAsync((builder, _) =>
    {
        string dispatcher = $"{{ type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = {threads} }}";
        string hocon = $"akka.loglevel = ERROR\nhhs.objects.dispatcher {dispatcher}\nhhs.journal.readers.dispatcher {dispatcher}";
        builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = store });
        builder.Services.AddAkka("hhs", akka => akka.AddHocon(hocon, HoconAddMode.Prepend).WithHhs());
    });

    private string? NoteThread(string code)
    {
        if (!Thread.CurrentThread.IsThreadPoolThread) _appCodeOffPool.Enqueue(code);
        return null;
    }
}
