using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>How a feed starts, resumes and ends.</summary>
public sealed class FeedCursorTests : IDisposable
{
    private static readonly Card Last = new("last");
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly FeedCopy<Card> _copy = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(1_200, 1), InlineData(60, 40_000)]
    public async Task The_change_feed_delivers_many_or_large_items_once_each_in_batches_of_bounded_size(int count, int length)
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].PutAsync(Enumerable.Range(0, count).ToDictionary(i => $"{i}", _ => new Card(new('x', length))));

        await _copy.ReadWithRestartsAsync(server.Boards.FeedAsync, () => _copy.Items.Count == count);
        Assert.Equal(count, _copy.Changes.Count);
        Assert.All(_copy.Batches, batch => Assert.InRange(batch.Changes.Count * length, 0, (1 << 20) + length));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_long_history_of_one_collection_does_not_delay_the_change_feed_of_another()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].PutAsync(Enumerable.Range(0, 600).ToDictionary(i => $"{i}", _ => new Card("x")));
        await server.Boards["b"].AddAsync(Last);

        await _copy.ReadAsync(server.Boards.FeedAsync, () => _copy.Items.Count == 601);
        Assert.Equal(["boards/a", "boards/b", "boards/a"], _copy.Batches.Take(3).Select(batch => batch.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public Task A_restarted_change_feed_reads_only_the_collections_that_have_changed() => RestartAsync(collections: 10);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public Task A_change_feed_covers_thousands_of_new_collections() => RestartAsync(collections: 3_000);

    [Theory(Timeout = Hang.Test)]
    [InlineData(0), InlineData(1), InlineData(2)]
    public async Task The_change_feed_resets_a_collection_whose_lost_writes_do_not_come_back_however_many_new_writes_it_has(int writesAfterRestore)
    {
        await using (var first = await StartAsync(_folder)) await first.Boards["a"].PutAsync("kept", new("kept"));
        BackUp();
        await using (var second = await StartAsync(_folder))
        {
            await second.Boards["a"].AddAsync(new("lost"));
            await second.Boards["b"].AddAsync(new("lost with its board"));
            await _copy.ReadAsync(second.Boards.FeedAsync, () => _copy.Items.Count == 3);
        }

        await using var restored = await StartAsync(_backup);
        for (int i = 0; i < writesAfterRestore; i++) await restored.Boards["a"].AddAsync(new("new"));
        var reading = _copy.ReadAsync(restored.Boards.FeedAsync, () =>
            _copy.Batches.Count(batch => batch.IsReset) == 2 && _copy.Items.Count > writesAfterRestore);
        await Eventually.Holds(() => restored.Users.IsRecovering, "the cursors have started a recovery");
        await restored.EndRecoveryAsync();
        await reading;
        Assert.Equal(await restored.TitlesAsync(), _copy.Items.Values.Select(card => card.Title).Order());
        Assert.Equal("", _copy.Cursors["boards/b"]);
        Assert.Equal(["a"], await restored.Boards.NamesAsync());
    }

    // The restored server has forgotten that Eve was removed, and stores her write. Then Ann brings the revocation back.
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task The_change_feed_reports_a_reverting_change_when_a_revocation_cancels_a_write_that_it_has_reported(bool isLog)
    {
        using MemoryJournal ofAnn = new(), ofEve = new();
        await using (var first = await StartAsync(_folder, isLog)) await WriteAsync(first, "eve", ofEve, "early");
        BackUp();
        await using (var second = await StartAsync(_folder, isLog))
        {
            await second.GiveAsync("eve", Access.None);
            await WriteAsync(second, "ann", ofAnn, "by ann");
        }

        await using var restored = await StartAsync(_backup, isLog);
        await WriteAsync(restored, "eve", ofEve, "late");
        await WriteAsync(restored, "ann", ofAnn, "last");
        await restored.EndRecoveryAsync();
        if (isLog) await _copy.ReadAsync(restored.Services.GetRequiredService<IReplicatedLogs<Card>>().FeedAsync, Last);
        else await _copy.ReadAsync(restored.Boards.FeedAsync, Last);
        Assert.Equal(["eve:  > early", "eve:  > late", ": late > ", "ann:  > by ann", "ann:  > last"],
            _copy.Changes.Select(change => $"{change.UserId}: {change.Before?.Title} > {change.After?.Title}"));

        async Task WriteAsync(TeamServer server, string user, MemoryJournal journal, string title)
        {
            await using var device = await UserDevice.LogInAsync(server, user, journal);
            if (isLog) await (await device.LogAsync<Card>("boards/a")).AppendAsync(new(title));
            else await (await device.OpenAsync()).AddAsync(new(title));
            await device.SavedAsync();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_refuses_a_damaged_cursor_and_resets_a_collection_given_the_cursor_of_another()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].AddAsync(new("x"));
        _copy.Cursors["boardsOfOthers/a"] = "not for this family";
        await _copy.ReadAsync(server.Boards.FeedAsync, new Card("x"));
        string good = _copy.Cursors["boards/a"];
        foreach (string bad in (string[])[null!, "0", good[..^2], $"{good}.1", $"2{good[1..]}", good.Replace(".0.", ".-1.", StringComparison.Ordinal)])
        {
            _copy.Cursors["boards/b"] = bad;
            Assert.Contains("'boards/b'", (await Assert.ThrowsAsync<ArgumentException>(() => _copy.ReadAsync(server.Boards.FeedAsync, Last))).Message);
        }

        _copy.Cursors["boards/b"] = good;
        await server.Boards["b"].AddAsync(Last);
        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.Equal("boards/b", Assert.Single(_copy.Batches, batch => batch.IsReset).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unreadable_collection_is_logged_and_the_change_feed_continues_with_the_others()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Node.TextAsync("boards/a");
        await server.Boards["b"].AddAsync(Last);

        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        await Eventually.Holds(() => server.Log.Lines.Any(line => line.Text.Contains("cannot read 'boards/a'", StringComparison.Ordinal)), "the warning");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_waiting_change_feed_throws_when_it_is_cancelled_and_ends_when_the_host_stops()
    {
        using var cancel = new CancellationTokenSource();
        var server = await new TeamServer().StartAsync();
        await using var cancelled = server.Boards.FeedAsync(_copy.Cursors, cancel.Token).SelectMany(batch => batch.Changes).GetAsyncEnumerator();
        await using var stopped = server.Boards.FeedAsync(_copy.Cursors).SelectMany(batch => batch.Changes).GetAsyncEnumerator();
        Task<bool> untilStop;
        await using (server)
        {
            await server.Boards["a"].AddAsync(Last);
            Assert.True(await cancelled.MoveNextAsync() && await stopped.MoveNextAsync());
            untilStop = stopped.MoveNextAsync().AsTask();
            var untilCancel = cancelled.MoveNextAsync().AsTask();
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => untilCancel);
            Assert.False(untilStop.IsCompleted);
        }
        Assert.False(await untilStop);
    }

    [Fact]
    public async Task A_new_collection_is_queued_for_the_feed_without_a_scan()
    {
        await using var server = await StartAsync(_folder);
        var queue = new FeedQueue("boards", _copy.Cursors);
        queue.Scan(server.Node.Journal);
        await server.Boards["new"].AddAsync(Last);

        queue.Add([.. server.Node.Journal.Objects.Select(stored => stored.ObjectId)], mayHaveMissed: false);
        queue.FindNewCollections(server.Node.Journal);
        Assert.Equal("boards/new", queue.Dequeue());
        Assert.True(queue.IsEmpty);
    }

    private async Task RestartAsync(int collections)
    {
        await using (var first = await StartAsync(_folder))
        {
            var reading = _copy.ReadAsync(first.Boards.FeedAsync, () => _copy.Items.Count == collections);
            await Parallel.ForAsync(0, collections, async (i, cancel) => await first.Boards[$"{i}"].AddAsync(new("x"), cancel));
            await reading;
        }

        await using var server = await StartAsync(_folder);
        await server.Boards["7"].AddAsync(Last);
        var queue = new FeedQueue("boards", _copy.Cursors);
        queue.Scan(server.Node.Journal);
        Assert.Equal("boards/7", queue.Dequeue());
        Assert.True(queue.IsEmpty);
        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.Equal(collections + 1, _copy.Changes.Count);
    }

    private void BackUp()
    {
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));
    }

    private static Task<TeamServer> StartAsync(DataFolder folder, bool isLog = false) =>
        new TeamServer { Collections = hhs => _ = isLog ? hhs.AddLogs<Card>("boards") : hhs.AddMaps<Card>("boards") }
            .StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
}
