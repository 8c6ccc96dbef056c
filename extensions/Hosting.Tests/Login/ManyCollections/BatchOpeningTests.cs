using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Login.LoginMessage;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A device opens many collections at once. Ann may read the boards 0 to 9, and write to the boards 10 to 19.</summary>
public sealed class BatchOpeningTests
{
    private const string Rights = "login/right/";
    private static readonly string[] Names = [.. Enumerable.Range(0, 20).Select(number => $"boards/{number}")];
    private readonly SettingsSpy _store = SettingsSpy.Create();
    private readonly StoppedClock _clock = new();

    [Fact(Timeout = Hang.Test)]
    public async Task A_first_sync_stores_all_answers_in_one_commit_on_each_side()
    {
        await using var server = await StartAsync(keeps: true);
        var device = SettingsSpy.Create();
        await using var ann = await UserDevice.LogInAsync(server, "ann", device.Journal);
        await AllLoadedAsync(ann);

        Assert.Equal(Names.Length, Assert.Single(ann.Batches, batch => batch.Messages[0] is Opened).Messages.Count);
        Assert.Equal((1, 1), (_store.CountCommits(Rights), _store.CountCommits("login/device/")));
        string[] commit = Assert.Single(device.Commits, names => names.Any(name => name.StartsWith(StoreKeys.Audience, StringComparison.Ordinal)));
        Assert.All(Names, name => Assert.Contains($"login/name/{name}", commit));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reconnect_with_nothing_new_writes_nothing_on_either_side()
    {
        await using var server = await StartAsync(keeps: true);
        var (device, token) = (SettingsSpy.Create(), TeamServer.TokenOf("ann"));
        await using (var first = await UserDevice.LogInAsync(server, "ann", device.Journal, token)) await AllLoadedAsync(first);
        await server.AllGoneAsync("ann");
        _store.Commits.Clear();
        device.Commits.Clear();

        await using var ann = await UserDevice.LogInAsync(server, "ann", device.Journal, token);
        await AllLoadedAsync(ann);
        Assert.Equal((0, 0), (_store.CountCommits(StoreKeys.Login), device.CountCommits(StoreKeys.Login)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_failing_callback_and_the_limit_of_names_refuse_only_their_own_requests()
    {
        await using var server = await StartAsync(namesMax: 2);
        server.BeforeAnswer = (_, name) => name == Names[1] ? throw new IOException("the database is down") : Task.CompletedTask;
        await using var ann = await OpenAsync(server, Names[..4]);

        Assert.Equal(Names[1], (await ann.NextAsync<Trouble>()).Name);
        Assert.Contains("limit of 2", (await ann.NextAsync<Trouble>()).Why);
        Assert.Equal(Names[0], (await ann.NextAsync<Opened>()).Name);
        Assert.Equal(Names[2], (await ann.NextAsync<Opened>()).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task If_the_commit_fails_no_request_of_the_batch_gets_access()
    {
        await using var server = await StartAsync();
        _store.BeforeCommit = names =>
        {
            if (names.Any(IsRight)) throw new JournalException(JournalFault.Full, "the disk is full");
        };
        await using var ann = await OpenAsync(server, Names[..2]);

        await ann.NextAsync<Trouble>();
        await ann.NextAsync<Trouble>();
        Assert.Empty(SocketOf(server).Collections.Topics);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_that_is_deleted_just_before_the_commit_leaves_no_record_and_the_others_open()
    {
        await using var server = await StartAsync();
        _store.BeforeCommit = names =>
        {
            if (!names.Any(IsRight)) return;
            _store.BeforeCommit = _ => { };
            server.Boards.DeleteAsync("0").GetAwaiter().GetResult();
        };
        await using var ann = await OpenAsync(server, Names[..2]);

        Assert.True(await ann.NextAsync<Opened>() is { Name: "boards/1", Access: Access.Read });
        Assert.True(await ann.NextAsync<Opened>() is { Name: "boards/0", Access: Access.None });
        Assert.DoesNotContain(_store.Journal.Settings(StoreKeys.Login), setting => setting.Key.Contains("boards/0", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_slow_callback_does_not_hold_back_the_first_answers_of_a_batch()
    {
        await using var server = await StartAsync();
        var hasFirstAnswer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server.BeforeAnswer = (_, name) =>
        {
            _clock.Advance(TimeSpan.FromSeconds(2));
            return name == Names[1] ? hasFirstAnswer.Task : Task.CompletedTask;
        };
        await using var ann = await OpenAsync(server, Names[..2]);

        Assert.Equal(Names[0], (await ann.NextAsync<Opened>()).Name);
        hasFirstAnswer.SetResult();
        Assert.Equal(Names[1], (await ann.NextAsync<Opened>()).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requests_to_open_and_close_in_one_batch_keep_their_order()
    {
        await using var server = await StartAsync();
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.SendAsync(new Batch([new Open(Names[0]), new Open(Names[0]), new Close(Names[0]), new Close(Names[1]), new Open(Names[1])]));

        foreach (string name in (string[])[Names[0], Names[0], Names[1]]) Assert.Equal(name, (await ann.NextAsync<Opened>()).Name);
        Assert.Equal([Names[1]], SocketOf(server).Collections.ByName.Keys);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task Deleting_a_collection_reads_only_its_own_rights_even_if_an_earlier_release_has_stored_them(bool isIndexed)
    {
        await using var server = await StartAsync();
        await using (var ann = await OpenAsync(server, Names)) await ann.NextAsync<Opened>();
        await server.AllGoneAsync("ann");
        foreach (var (key, _) in isIndexed ? [] : _store.Journal.Settings("login/by-name/")) _store.Journal.PutSetting(key, null);
        await server.Boards.DeleteAsync("0");
        _store.Found.Clear();

        await server.Boards.DeleteAsync("1");
        Assert.DoesNotContain(_store.Found, IsRight);
        Assert.Equal(Names[2..].Order(), new LoginRecords(_store.Journal).RightsOf(HhsUsers.HashOf("ann")).Select(right => right.Name).Order());
        Assert.Equal(Names.Length - 2, _store.Journal.Settings("login/by-name/").Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_connected_device_whose_copy_has_signed_out_cannot_exceed_the_limit_of_devices()
    {
        await using var server = await new TeamServer().StartAsync(options => options.DevicesMax = 1);
        await using var laptop = await UserDevice.LogInAsync(server, "vic");
        await laptop.OpenAsync();
        var (records, user) = (new LoginRecords(server.Node.Journal), HhsUsers.HashOf("vic"));
        var own = Assert.Single(records.DevicesOf(user));
        // The copy's sign-out has removed the record, and a phone has taken the free place.
        records.Delete(own);
        records.Put(own with { Key = new(HhsUsers.HashOf("phone")) });

        await laptop.AskAsync(new Open("boards/a"));
        await Eventually.Holds(() => records.HasDevice(user, own.Key), "the laptop is registered again");
        Assert.Single(records.DevicesOf(user));
    }

    private static bool IsRight(string setting) => setting.StartsWith(Rights, StringComparison.Ordinal);

    private static LoginSocket SocketOf(TeamServer server) => Assert.Single(server.Users.SocketsOf(HhsUsers.HashOf("ann")));

    private static async Task<ScriptedDevice> OpenAsync(TeamServer server, string[] names)
    {
        var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.SendAsync(new Batch([.. names.Select(LoginMessage (name) => new Open(name))]));
        return ann;
    }

    private static async Task AllLoadedAsync(UserDevice device) => await device.Peer.Login.StoreStates
        .StatesAsync(TestContext.Current.CancellationToken).FirstAsync(state => state is { Status: SyncStatus.Online, Loading: 0 });

    private async Task<TeamServer> StartAsync(bool keeps = false, int namesMax = 100)
    {
        var server = new TeamServer
        {
            Collections = hhs =>
            {
                var boards = hhs.AddMaps<Card>("boards");
                if (keeps) boards.Keep((ClaimsPrincipal _) => Names);
            },
        };
        await server.StartAsync((builder, _) => builder.Services
            .AddSingleton<TimeProvider>(_clock)
            .Configure<HhsOptions>(options => options.Settings = new() { Store = _store.Journal })
            .Configure<HhsLoginOptions>(options => (options.NamesMax, options.CheckEvery) = (namesMax, TimeSpan.FromDays(1))));
        foreach (string name in Names)
        {
            server.Rights[("ann", name)] = Names[..10].Contains(name) ? Access.Read : Access.Write;
            await server.Boards[name["boards/".Length..]].AddAsync(new(name));
        }
        return server;
    }

    // Measures no time unless the test advances it, so that a busy machine cannot split a batch.
    private sealed class StoppedClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
    }
}
