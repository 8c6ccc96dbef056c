using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Checks on a real server, while other work happens in the same collection.</summary>
public sealed class CheckOrderTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_check_that_reads_and_writes_its_own_collection_sees_every_earlier_write_of_a_backlog()
    {
        var counts = new ConcurrentQueue<int>();
        await using var server = await StartAsync(async Task<string?> (Change<Card> change, IReplicatedMaps<Card> boards) =>
        {
            counts.Enqueue((await boards["a"].ToDictionaryAsync()).Count);
            await boards["a"].PutAsync($"audit of {change.Key}", new("audit"));
            return null;
        });
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await WriteOfflineAsync(ann, count: 30);
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();
        Assert.Equal(Enumerable.Range(0, 30).Select(earlier => 2 * earlier), counts);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_is_checked_again_if_the_server_changes_its_item_during_the_check()
    {
        await using var server = await StartAsync(async (Change<Card> change, IReplicatedMaps<Card> boards) =>
        {
            if (change.Before!.Done) return "The card is closed.";
            await boards["a"].PutAsync(change.Key, change.Before with { Done = true });
            return null;
        });
        await server.Boards["a"].PutAsync("job", new("old"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SeesAsync("old");
        await (await ann.OpenAsync()).PutAsync("job", new("new"));

        Assert.Equal("The card is closed.", (await ann.WhenAsync(state => state.Refused.Count > 0)).Refused[0].Reason);
        Assert.Equal(["old"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lost_refusal_is_repeated_by_a_restarted_server_whose_rules_have_changed()
    {
        var store = new MemoryJournal();
        await using (var strict = await StartAsync((Change<Card> change) => change.Key == "0" ? "Not this one." : null))
        {
            await using var before = await UserDevice.LogInAsync(strict, "ann", store);
            before.Incoming = message => message is LoginMessage.Refused ? null : message;
            await WriteOfflineAsync(before, count: 2);
            await before.ComeBackAsync(strict);
            await Eventually.Holds(() => before.Heard.OfType<LoginMessage.Refused>().Any(), "the refusal was sent");
        }
        await using var server = await StartAsync(string? (Change<Card> _) => null);
        await using var ann = await UserDevice.LogInAsync(server, "ann", store);
        var saved = await ann.WhenAsync(state => state is { Unsaved: 0, Refused.Count: > 0 });
        Assert.Equal("Not this one.", Assert.Single(saved.Refused).Reason);
        Assert.Equal(["card 1"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_server_takes_back_a_history_that_is_larger_than_its_buffer()
    {
        const int Count = 300;
        using var backup = new DataFolder();
        var store = new MemoryJournal();
        await using (var empty = await StartAsync(string? (Change<Card> _) => null)) Assert.Empty(await empty.TitlesAsync());
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(backup.Path, Path.GetFileName(file)));
        await using (var lost = await StartAsync(string? (Change<Card> _) => null))
        {
            await using var before = await UserDevice.LogInAsync(lost, "ann", store);
            await WriteOfflineAsync(before, Count);
            await before.ComeBackAsync(lost);
            await before.SavedAsync();
        }

        await using var server = await ServerWith((Change<Card> _) => "Nothing passes.").StartAsync((builder, _) =>
        {
            builder.Configuration["Hhs:data-directory"] = backup.Path;
            builder.Configuration["Hhs:sync:pending-payload-bytes-max"] = "32768";
        });
        await using var ann = await UserDevice.LogInAsync(server, "ann", store);
        await Eventually.Holds(async () => (await server.TitlesAsync()).Length == Count, "all cards are back");
        Assert.Empty(ann.Heard.OfType<LoginMessage.Refused>());
    }

    private static async Task WriteOfflineAsync(UserDevice device, int count)
    {
        var board = await device.OpenAsync();
        await device.LeaveAsync();
        for (int i = 0; i < count; i++) await board.PutAsync($"{i}", new($"card {i}"));
    }

    private Task<TeamServer> StartAsync(Delegate check) =>
        ServerWith(check).StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = _folder.Path);

    private static TeamServer ServerWith(Delegate check) => new() { Collections = hhs => hhs.AddMaps<Card>("boards").Check(check) };
}
