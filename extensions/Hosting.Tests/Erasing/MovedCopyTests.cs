using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A device keeps its unsaved writes and its handles when the server forgets a collection's history.</summary>
public sealed class MovedCopyTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false), InlineData(true, false), InlineData(true, true)]
    public async Task A_device_that_was_offline_while_history_was_forgotten_twice_saves_each_write_once_and_uploads_its_file(bool isChecked, bool isEvicted)
    {
        await using var server = await StartAsync(isChecked, devicesMax: 1);
        await server.Parts().PutAsync("pen", new("pen"));
        var file = new MemoryFile();
        byte[] unconfirmed;
        await using (var first = await UserDevice.LogInAsync(server, "ann", new FileJournal(file)))
        {
            await first.MapAsync<Part>(Map);
            await first.LeaveAsync();
            await (await first.MapAsync<Part>(Map)).AddStockAsync("pen", 1);
            unconfirmed = await first.Peer.Loop.GetAsync(() => file.Bytes);
            await first.ReturnAsync(server);
        }
        file = new() { Bytes = unconfirmed };
        Actors.Attachments.Attachment photo;
        await using (var offline = new LoopPeer(new FileJournal(file), _ => throw new IOException("no network"), createLogin: PeerLogin.Create))
        {
            var parts = new ReplicatedMap<Part>(Map, offline.Device, new(ItemOptions.ForWeb<Part>(null)));
            photo = await offline.AttachmentWriter.AddAsync(
                new MemoryStream(new byte[100]), "pen.jpg", type: null, preview: null, progress: null, cancel: default);
            await parts.UpdateAsync("pen", part => part with { Stock = part.Stock + 10, Photo = photo });
        }
        await server.PartMaps().ForgetHistoryAsync("a");
        await server.Parts().UpdateAsync("pen", part => part with { Stock = part.Stock + 100, Note = "by the server" });
        if (isEvicted) await NewKeyReplayTests.EvictAsync(server);
        await server.PartMaps().ForgetHistoryAsync("a");

        await using var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(file));
        Assert.True(await ann.SavedAsync(Map) is { Rejected: [], Refused: [] });
        Assert.Equal(new("pen", "by the server", 111, photo), await server.Parts().GetAsync("pen"));
        Assert.True(server.Node.Journal.Contains(photo.Id, photo.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_list_log_and_text_writes_survive_forgotten_history_except_for_edits_of_erased_data()
    {
        await using var server = await StartAsync();
        var keys = await server.Steps().AddRangeAsync([new("a"), new("secret"), new("c")]);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var (steps, events) = (await ann.ListAsync<Part>(List), await ann.LogAsync<Part>(Log));
        var text = new TextHandle(await ann.Peer.FollowAsync((await ann.Peer.Login.OpenAsync(Text, default)).Id));
        await text.InsertAsync(0, "call Smith at noon");
        await events.AppendAsync(new("saved"));
        await Task.WhenAll(ann.SavedAsync(Text), ann.SavedAsync(Log));
        await ann.LeaveAsync();
        await steps.InsertAsync(2, new("b"));
        await steps.MoveAsync(keys[1], 0);
        await events.AppendAsync(new("unsaved"));
        await text.DeleteAsync(14, 4);
        await text.InsertAsync(14, "six");
        await text.InsertAsync(7, "y");
        await text.InsertAsync(0, "please ");
        await server.Steps().RemoveAsync(keys[1]);
        await new TextHandle(await server.Node.OpenAsync(text.Object.Id)).DeleteAsync(5, 6);
        await server.Services.GetRequiredService<IReplicatedLists<Part>>().ForgetHistoryAsync("a");
        await server.Services.GetRequiredService<IReplicatedLogs<Part>>().ForgetHistoryAsync("a");
        await server.Services.GetRequiredService<IReplicatedTexts>().ForgetHistoryAsync("a");

        Assert.Equal("{}", $"{Assert.Single((await ann.ReturnAsync(server, List)).Refused).Item}");
        Assert.Equal(["a", "b", "c"], await server.Steps().NamesAsync());
        await ann.SavedAsync(Log);
        Assert.Equal(["saved", "unsaved"], (await server.Events().ReadAsync()).Select(each => each.Item!.Name));
        Assert.Equal("\"y\"", $"{Assert.Single((await ann.SavedAsync(Text)).Refused).Item}");
        Assert.Equal("please call at six", await text.TextAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Increments_from_a_device_count_once_while_the_server_repeatedly_forgets_history(bool isChecked)
    {
        await using var server = await StartAsync(isChecked);
        await server.Parts().PutAsync("pen", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        int added = 0;
        for (int round = 0; round < 5; round++)
        {
            var forgetting = server.PartMaps().ForgetHistoryAsync("a");
            for (int i = 0; i < 20; i++, added++) await parts.AddStockAsync("pen", 1);
            await forgetting;
        }
        await parts.AddStockAsync("pen", 1);

        Assert.True(await ann.SavedAsync(Map) is { Rejected: [], Refused: [] });
        Assert.Equal(added + 1, (await server.Parts().GetAsync("pen"))!.Stock);
        Assert.Equal(added + 1, (await parts.GetAsync("pen"))!.Stock);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_device_that_crashes_while_applying_forgotten_history_still_erases_the_old_data_and_saves_its_write_once()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("pen", new("pen", "secret"));
        var (file, crashes) = (new MemoryFile(), new ConcurrentQueue<byte[]>());
        await using (var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(file)))
        {
            var parts = await ann.MapAsync<Part>(Map);
            await ann.LeaveAsync();
            await parts.AddStockAsync("pen", 2);
            await server.Parts().UpdateAsync("pen", part => part with { Note = "" });
            await server.PartMaps().ForgetHistoryAsync("a");
            file.Crashes = () =>
            {
                crashes.Enqueue([.. file.Bytes]);
                return false;
            };
            await ann.ReturnAsync(server);
        }

        Assert.True(HasSecret(crashes.First()));
        foreach (byte[] bytes in crashes.DistinctBy(bytes => bytes.Length))
        {
            await server.AllGoneAsync("ann");
            var copy = new MemoryFile { Bytes = bytes };
            await using var restarted = await UserDevice.LogInAsync(server, "ann", new FileJournal(copy));
            Assert.Empty((await restarted.SavedAsync(Map)).Refused);
            Assert.Equal(new("pen", Stock: 2), await server.Parts().GetAsync("pen"));
            Assert.False(HasSecret(copy.Bytes));
        }
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task An_edit_that_a_replay_has_turned_into_an_addition_brings_no_erased_value_back(bool isRefused)
    {
        var (isChecked, isForgotten) = (new TaskCompletionSource(), new TaskCompletionSource());
        var app = new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts").Check(Check), Callback = () => Access.Write };
        await using var server = await app.StartAsync(options => options.DevicesMax = 1);
        await server.Parts().PutAsync("pen", new("secret"));
        var file = new MemoryFile();
        await using var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(file));
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.UpdateAsync("pen", part => part with { Note = "mine" });
        await server.Parts().RemoveAsync("pen");
        await NewKeyReplayTests.EvictAsync(server);
        await ann.ComeBackAsync(server);
        await (isRefused ? ann.WhenAsync(state => state.Refused.Count == 1, Map) : isChecked.Task);

        var old = ann.IdOf(Map);
        await server.PartMaps().ForgetHistoryAsync("a");
        isForgotten.SetResult();

        await Eventually.Holds(() => ann.IdOf(Map) != old, "the device has moved");
        Assert.Equal("""{"note":"mine"}""", $"{Assert.Single((await ann.SavedAsync(Map)).Refused).Item}");
        Assert.Empty(await server.Parts().ToDictionaryAsync());
        Assert.False(HasSecret(await ann.Peer.Loop.GetAsync(() => file.Bytes)));

        // A check that throws leaves the write unsaved.
        string? Check(Change<Part> change)
        {
            if (isForgotten.Task.IsCompleted) return null;
            isChecked.TrySetResult();
            return isRefused ? "No." : throw new IOException("no database");
        }
    }

    private static bool HasSecret(byte[] bytes) => PageStoreFile.Unpack(bytes).AsSpan().IndexOf("secret"u8) >= 0;
}
