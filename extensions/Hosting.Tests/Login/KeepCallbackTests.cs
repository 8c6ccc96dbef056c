using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Login.LoginMessage;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server's side of <c>Keep</c>, and the services of the regular check.</summary>
public sealed class KeepCallbackTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_Keep_callback_can_return_any_sequence_of_keys_or_full_names()
    {
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs
                .AddMaps<Card>("lazy").Keep((Database db) => db.Keys().AsQueryable())
                .AddLists<Card>("task").Keep(async (Database db) => await db.Keys().ToAsyncEnumerable().ToListAsync())
                .AddLogs<Card>("value").Keep(() => new ValueTask<string[]>(["a", "value/a"]))
                .AddTexts("stream").Keep((Database db) => db.Keys().ToAsyncEnumerable()),
        }.StartAsync((builder, _) => builder.Services.AddScoped<Database>());
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        foreach (string family in new[] { "lazy", "task", "value", "stream" }) Assert.Equal([$"{family}/a"], (await ann.NextAsync<Keep>()).Names);
    }

    [Fact]
    public void A_Keep_callback_with_a_wrong_return_type_or_without_a_family_is_refused_at_registration()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { });
        Assert.Contains("sequence of strings", Assert.Throws<ArgumentException>(() => hhs.AddMaps<Card>("jobs").Keep(() => new List<int>())).Message);
        Assert.Contains("on a family", Assert.Throws<InvalidOperationException>(() => hhs.AddMap<Card>("one").Keep(() => new List<string>())).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_list_of_collections_that_a_device_should_keep_offline_is_sent_only_when_it_changes_and_grants_no_access()
    {
        string[] keys = ["a", "b"];
        await using var server = await Keeping(() => keys).StartAsync(options => options.CreatedMax = 0);
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.NextAsync<Keep>();
        Assert.Equal(Access.None, (await ann.OpenAsync<Opened>("boards/b")).Access);
        await ann.SendAsync(new Close("boards/b"));
        Assert.Equal(Access.Write, (await ann.OpenAsync<Opened>()).Access);
        await server.Users.RefreshAsync("ann");
        await ann.AssertSilentAsync();

        keys = [.. Enumerable.Range(100, 256).Select(number => $"{number}".PadRight(121, '\u20ac'))];
        await server.Users.RefreshAsync("ann");
        var (first, second) = (await ann.NextAsync<Keep>(), await ann.NextAsync<Keep>());
        Assert.Equal((true, false), (first.More, second.More));
        Assert.Equal(keys.Select(key => $"boards/{key}"), first.Names.Concat(second.Names));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(null, "returned null"), InlineData("a,", "cannot be a key"), InlineData("a,b,c", "more than 2 keys")]
    public async Task An_invalid_result_of_the_Keep_callback_is_logged_and_the_device_gets_an_error_instead_of_a_list(string? keys, string logged)
    {
        await using var server = await Keeping(() => keys?.Split(',')).StartAsync(options => options.NamesMax = 2);
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        Assert.Equal("boards/", (await ann.NextAsync<Trouble>()).Name);
        Assert.Contains(server.Log.Lines, line => line.Text.Contains(logged));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_periodic_access_check_uses_one_service_scope_for_all_collections_of_a_device()
    {
        List<Database> used = [];
        await using var server = await new TeamServer { Callback = Answer }.StartAsync((builder, _) =>
            builder.Services.AddScoped<Database>().Configure<HhsLoginOptions>(options => options.CheckEvery = TimeSpan.FromDays(1)));
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.OpenAsync<Opened>("boards/a");
        await ann.OpenAsync<Opened>("boards/b");
        var socket = Assert.Single(server.Users.SocketsOf(HhsUsers.HashOf("ann")));
        await socket.RecheckAsync(haveRightsChanged: false);
        await socket.RecheckAsync(haveRightsChanged: false);
        Assert.Equal([1, 1, 2, 2], used.GroupBy(db => db).Select(calls => calls.Count()));
        Assert.All(used, db => Assert.True(db.IsDisposed));

        Access Answer(Database db)
        {
            used.Add(db);
            return Access.Read;
        }
    }

    private static TeamServer Keeping(Delegate keys) => new() { Collections = hhs => hhs.AddMaps<Card>("boards").Keep(keys) };

    private sealed class Database : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public IEnumerable<string> Keys()
        {
            ObjectDisposedException.ThrowIf(IsDisposed, this);
            yield return "a";
        }

        public void Dispose() => IsDisposed = true;
    }
}
