using System.Collections.Concurrent;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The arguments of the app's check, and the messages that a device gets about it.</summary>
public sealed class CheckTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_check_gets_the_user_the_change_and_scoped_services_and_is_not_called_for_the_servers_own_writes()
    {
        var calls = new ConcurrentQueue<(string? User, Change<Card> Change, Scoped Service)>();
        await using var server = await With((ClaimsPrincipal user, Change<Card> change, [FromKeyedServices("db")] Scoped service) =>
        {
            calls.Enqueue((user.Identity!.Name, change, service));
            return new ValueTask<string?>(result: null);
        }).StartAsync((builder, _) => builder.Services.AddKeyedScoped<Scoped>("db"));
        await server.Boards["a"].PutAsync("old", new("old"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await ann.SaveAsync("new");
        await (await eve.OpenAsync()).RemoveAsync("old");
        await eve.SavedAsync();

        (string?, string, Card?, Card?)[] expected = [("ann", "new", null, new("new")), ("eve", "old", new("old"), null)];
        Assert.Equal(expected, calls.Select(call => (call.User, call.Change.Key, call.Change.Before, call.Change.After)).Distinct());
        Assert.All(calls, call => Assert.Equal(("boards/a", call.User), (call.Change.Name, call.Change.UserId)));
        Assert.Distinct(calls.Select(call => call.Service));
        Assert.All(calls, call => Assert.True(call.Service.IsDisposed));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_check_gets_the_claims_of_the_latest_login()
    {
        await using var server = await With((ClaimsPrincipal user) => user.Identity!.Name == "ann/trainee" ? "Trainees only watch." : null)
            .StartAsync(options => options.UserId = _ => "ann");
        server.Rights[("ann/trainee", "boards/a")] = Access.Write;
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("first");
        await ann.LeaveAsync();
        ann.Token = TeamServer.TokenOf("ann/trainee");
        await ann.ComeBackAsync(server);
        await ann.SaveAsync("second");
        Assert.Equal(["first"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_check_works_on_a_standalone_map_and_its_long_refusal_reason_is_sent_only_to_the_writer()
    {
        string reason = new('\u0001', 10_000);
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMap<int>("stock").Check((Change<int> change) => change.IsRemoved ? reason : null),
            Callback = () => Access.Write,
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var (anns, eves) = (await ann.MapAsync<int>("stock"), await eve.MapAsync<int>("stock"));
        await anns.PutAsync("nails", 0);
        await anns.RemoveAsync("nails");
        await anns.PutAsync("screws", 1);

        Assert.StartsWith(reason[..300], Assert.Single((await ann.SavedAsync("stock")).Refused).Reason, StringComparison.Ordinal);
        await Eventually.Holds(async () => await eves.CountAsync() == 2, "Eve has both items");
        Assert.Empty(eve.Heard.OfType<LoginMessage.Refused>());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("throws", "has failed"), InlineData("hangs", "has not returned"), InlineData("blocks", "has not returned")]
    public async Task While_the_server_check_throws_or_hangs_the_write_stays_unsaved_with_a_reason_and_other_users_keep_syncing(string fault, string logged)
    {
        var repaired = new TaskCompletionSource();
        await using var server = await With(async Task<string?> (Change<Card> change) =>
        {
            if (change.UserId != "ann" || repaired.Task.IsCompleted) return null;
            if (fault == "throws") throw new InvalidOperationException("Password=secret");
            if (fault == "blocks") ((IAsyncResult)repaired.Task).AsyncWaitHandle.WaitOne(Hang.Wait);
            await repaired.Task;
            return null;
        }).StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var board = await ann.OpenAsync();
        await eve.OpenAsync();
        if (fault != "throws") server.Users.Options.CallbackTimeout = TimeSpan.FromMilliseconds(300);

        await board.AddAsync(new("by ann"));
        await ann.WhenAsync(state => state.Unsaved == 1 && state.Trouble?.Contains("cannot check your changes") == true);
        Assert.Contains(server.Log.Lines, line => line.Text.StartsWith($"The check of 'boards/a' {logged}", StringComparison.Ordinal));
        await eve.SaveAsync("by eve");
        await ann.SeesAsync("by eve");
        Assert.Equal(["by eve"], await server.TitlesAsync());

        server.Users.Options.CallbackTimeout = Hang.Wait;
        repaired.SetResult();
        await ann.WhenAsync(state => state is { Status: SyncStatus.Online, Trouble: null, Unsaved: 0, Refused: [] });
        Assert.Equal(["by ann", "by eve"], await server.TitlesAsync());
        Assert.DoesNotContain(ann.Heard, message => $"{message}".Contains("secret"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_check_that_is_added_later_keeps_saved_items_and_applies_to_unsaved_writes()
    {
        using var folder = new DataFolder();
        await using var ann = await WriteBeforeTheCheckAsync();
        await using var server = await With(RefuseBad).StartAsync(folder);
        await ann.ComeBackAsync(server);
        Assert.Equal("bad, unsaved", Assert.Single((await ann.SavedAsync()).Refused).Key);
        Assert.Equal(["bad, saved"], await server.TitlesAsync());

        async Task<UserDevice> WriteBeforeTheCheckAsync()
        {
            await using var first = await new TeamServer().StartAsync(folder);
            var device = await UserDevice.LogInAsync(first, "ann");
            await device.SaveAsync("bad, saved");
            await device.LeaveAsync();
            await (await device.OpenAsync()).PutAsync("bad, unsaved", new("bad"));
            // Earlier releases stored neither of these records.
            var journal = first.Node.Journal;
            foreach (var (key, _) in journal.Settings($"{StoreKeys.Login}collection/").Concat(journal.Settings($"{StoreKeys.Login}author/")).ToList())
                journal.PutSetting(key, null);
            return device;
        }
    }

    private static TeamServer With(Delegate check) => new() { Collections = hhs => hhs.AddMaps<Card>("boards").Check(check) };

    private static string? RefuseBad(Change<Card> change) => change.After?.Title.StartsWith("bad", StringComparison.Ordinal) == true ? "Bad." : null;

    private sealed class Scoped : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }
}
