using System.Text;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Feed;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>Deleting and forgetting, as the server's own code and its feed see them.</summary>
public sealed class ServerErasureTests
{
    private static readonly Card Last = new("last");
    private readonly FeedCopy<Card> _copy = new();

    /// <summary>Asserts that the store has no object, and that no setting contains the name of board A.</summary>
    internal static void AssertNothingLeft(TeamServer server)
    {
        Assert.DoesNotContain(server.Node.Journal.Objects, stored => stored.EntryCount > 0);
        var settings = server.Node.Journal.Settings("").Select(setting => $"{setting.Key} {Encoding.UTF8.GetString(setting.Value.Span)}");
        Assert.All(settings, setting => Assert.DoesNotMatch("boards/a|login/(author|check|last-entries|last-times)/", setting));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_collection_leaves_nothing_in_the_store_and_is_empty_at_its_next_use()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check(string? (Change<Card> _) => null) }.StartAsync();
        var boards = server.Boards;
        await boards["a"].AddAsync(new("by the server"));
        await using (var ann = await UserDevice.LogInAsync(server, "ann")) await ann.SaveAsync("by ann");
        await server.AllGoneAsync("ann");
        await boards.ForgetHistoryAsync("a");   // only the present items stay
        await boards.DeleteAsync("a");          // nothing stays

        await boards.DeleteAsync("a");
        await boards.ForgetHistoryAsync("a");
        Assert.Equal("", await boards.CursorAsync("a"));
        AssertNothingLeft(server);
        await boards["a"].AddAsync(Last);
        Assert.Equal(["last"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_that_is_dropped_from_the_node_works_again_without_a_restart()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].AddAsync(new("old"));
        await server.Node.Objects.DropAsync((await server.Boards["a"].RecordAsync()).Object.Id);
        await server.Boards["a"].AddAsync(Last);
        Assert.Equal(["last"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Forgetting_the_history_of_a_damaged_collection_fails_until_a_device_has_repaired_the_damage()
    {
        using var folder = new DataFolder();
        using var ofAnn = new MemoryJournal();
        await using (var first = await StartAsync())
        {
            await using var writer = await UserDevice.LogInAsync(first, "ann", ofAnn);
            await (await writer.OpenAsync()).AddAsync(new("fragile"));
            await writer.SavedAsync();
        }
        string file = Path.Combine(folder.Path, NodeActor.StoreName), stored = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(file));
        Assert.Contains("fragile", stored, StringComparison.Ordinal);
        await File.WriteAllBytesAsync(file, Encoding.Latin1.GetBytes(stored.Replace("fragile", "damaged", StringComparison.Ordinal)));

        await using (var damaged = await StartAsync())
            Assert.Contains("damaged entries", (await Assert.ThrowsAsync<HhsException>(() => damaged.Boards.ForgetHistoryAsync("a"))).Message);

        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann", ofAnn);
        await ann.SaveAsync("later");
        await server.Boards.ForgetHistoryAsync("a");
        Assert.Equal(["fragile", "later"], await server.TitlesAsync());

        Task<TeamServer> StartAsync() => new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_writes_keep_their_order_and_count_once_while_history_is_forgotten()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLogs<int>("boards") }.StartAsync();
        var logs = server.Services.GetRequiredService<IReplicatedLogs<int>>();
        List<Task> writes = [logs["a"].AppendAsync(0)];
        for (int round = 0; round < 5; round++)
        {
            await writes[^1];
            var forgetting = Task.WhenAll(logs.ForgetHistoryAsync("a"), logs.ForgetHistoryAsync("a"));
            for (int i = 0; i < 40; i++)
            {
                writes.Add(logs["a"].AppendAsync(writes.Count));
                if (i >= 8) await writes[^8];
            }
            await forgetting;
        }
        await Task.WhenAll(writes);
        Assert.Equal(Enumerable.Range(0, writes.Count), (await logs["a"].ReadAsync()).Select(item => item.Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_list_and_a_text_stay_usable_after_their_history_is_forgotten_and_after_they_are_deleted()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLists<string>("lists").AddTexts("texts") }.StartAsync();
        var (lists, texts) = (server.Services.GetRequiredService<IReplicatedLists<string>>(), server.Services.GetRequiredService<IReplicatedTexts>());
        var text = await texts.OpenAsync("a");
        await PrependAsync("3");
        await PrependAsync("2");
        await Task.WhenAll(lists.ForgetHistoryAsync("a"), texts.ForgetHistoryAsync("a"));
        Assert.Equal(("123", "123"), await PrependAsync("1"));
        await Task.WhenAll(lists.DeleteAsync("a"), texts.DeleteAsync("a"));
        Assert.Equal(("0", "0"), await PrependAsync("0"));

        async Task<(string, string)> PrependAsync(string value)
        {
            await Task.WhenAll(lists["a"].InsertAsync(0, value), text.InsertAsync(0, value));
            return (string.Concat((await lists["a"].ToListAsync()).Select(each => each.Item)), await text.TextAsync());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_space_refuses_ForgetHistoryAsync_and_is_empty_after_a_deletion()
    {
        await using var server = await Shops.StartAsync();
        var shops = server.Services.GetRequiredService<IReplicatedSpaces<Shop>>();
        await shops["a"].TransactAsync((shop, transaction) => transaction.Put(shop.Orders, "old", new Order("ann")));
        Assert.Contains("is a space", (await Assert.ThrowsAsync<HhsException>(() => shops.ForgetHistoryAsync("a"))).Message);

        await shops.DeleteAsync("a");
        AssertNothingLeft(server);
        await shops["a"].TransactAsync((shop, transaction) => transaction.Put(shop.Orders, "new", new Order("ann")));
        Assert.Equal(["new"], (await shops["a"].ReadAsync(shop => shop.Orders)).Keys);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task An_erasure_fails_open_change_streams_and_old_versions_but_a_new_stream_works(bool deletes)
    {
        await using var server = await new TeamServer().StartAsync();
        var board = server.Boards["a"];
        await board.AddAsync(new("x"));
        await using var batches = board.ChangesSinceAsync(null).GetAsyncEnumerator();
        Assert.True(await batches.MoveNextAsync());
        string version = batches.Current.Version;
        await (deletes ? server.Boards.DeleteAsync("a") : server.Boards.ForgetHistoryAsync("a"));

        await Assert.ThrowsAsync<HhsException>(async () => await batches.MoveNextAsync());
        Assert.Equal(deletes ? [] : ["a"], await server.Boards.NamesAsync());
        await Assert.ThrowsAsync<HhsException>(async () => await board.ChangesSinceAsync(version).FirstAsync());
        var next = board.ChangesAsync().FirstAsync();
        await board.AddAsync(Last);
        Assert.Equal(Last, (await next).Item);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_up_to_date_change_feed_continues_after_ForgetHistoryAsync_and_gets_a_reset_when_the_collection_is_deleted()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].PutAsync("x", new("first"));
        await _copy.ReadAsync(server.Boards.FeedAsync, new Card("first"));
        Assert.Equal(_copy.Cursors["boards/a"], await server.Boards.CursorAsync("a"));
        await server.Boards.ForgetHistoryAsync("a");
        await server.Boards["a"].PutAsync("x", Last);
        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.DoesNotContain(_copy.Batches, batch => batch.IsReset);

        await Task.WhenAll(_copy.ReadAsync(server.Boards.FeedAsync, () => _copy.Items.Count == 0), server.Boards.DeleteAsync("a"));
        Assert.True(_copy.Batches[^1] is { IsReset: true, To: "", MayHaveMissedChanges: false });
        Assert.Equal(2, _copy.Changes.Count);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false), InlineData(false, true), InlineData(true, true)]
    public async Task A_change_feed_that_was_behind_when_data_was_erased_gets_a_reset_that_reports_missed_changes(bool deletes, bool hasCursor)
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].PutAsync("x", new("first"));
        if (hasCursor) await _copy.ReadAsync(server.Boards.FeedAsync, new Card("first"));
        await server.Boards["a"].RemoveAsync("x");
        await (deletes ? server.Boards.DeleteAsync("a") : server.Boards.ForgetHistoryAsync("a"));

        await _copy.ReadAsync(server.Boards.FeedAsync, () => true);
        Assert.True(_copy.Batches[^1] is { IsReset: true, MayHaveMissedChanges: true });
        Assert.Empty(_copy.Items);
    }
}
