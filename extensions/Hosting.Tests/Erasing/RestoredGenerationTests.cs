using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>The server is restored from a backup that lacks a deletion or a forgetting, and a device has the newer generation.</summary>
public sealed class RestoredGenerationTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("ann", true)]
    [InlineData("vic", false)]
    public async Task A_device_brings_a_forgotten_collection_back_with_its_files(string first, bool isChecked)
    {
        await using var server = await new RestorableServer(isChecked).StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var (ann, vic) = (await server.LogInAsync("ann"), await server.LogInAsync("vic"));
        var file = await ann.AttachAsync();
        await ann.SaveAsync("before", file);
        await server.Board().RemoveAsync("old");
        await server.ForgetAsync(ann);
        await ann.SaveAsync("after");
        await vic.SeesAsync("after");
        var id = ann.IdOf(Board);

        await server.RestoreDeclaredAsync(backup);
        await (first == "ann" ? ann : vic).ComeBackAsync(server.App);
        await server.HasAsync("after", "before");
        if (first != "ann") await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        await server.Storage.EndRecoveryAsync();
        await ann.SaveAsync("later");
        Assert.Equal(id, ann.IdOf(Board));
        Assert.Equal(["after", "before", "later"], await server.App.TitlesAsync());
        Assert.Equal(2, server.App.Node.Journal.ReadIndex(file.Id).Count());
        Assert.Contains((await server.Storage.RecoveryReportAsync()).Findings, finding => finding.Kind == RecoveryFindingKind.CollectionReturned);
        Assert.Empty(await server.ListedAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task Writes_in_the_old_generation_count_once_whether_their_device_returns_before_or_after_the_new_one(bool isEveFirst)
    {
        await using var server = await new RestorableServer
        {
            Collections = hhs => hhs.AddMaps<Card>("boards").AddLogs<string>("logs").AddMaps<Stock>("stocks"),
        }.StartAsync();
        await LogsOf(server.App)["a"].AppendAsync("old");
        await StocksOf(server.App)["a"].PutAsync("pens", new(0));
        var backup = await server.BackUpOldCardAsync();
        AllowAll(server.App);
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        var (log, stock) = (await eve.LogAsync<string>(Log), await eve.MapAsync<Stock>(Stocks));
        await WriteAsync("copied", 1);
        await Task.WhenAll(eve.SavedAsync(Log), eve.SavedAsync(Stocks));
        await eve.LeaveAsync();
        await WriteAsync("offline", 10);
        for (int night = 0; night < 2; night++)
            await Task.WhenAll(LogsOf(server.App).ForgetHistoryAsync("a"), StocksOf(server.App).ForgetHistoryAsync("a"));
        await Task.WhenAll(ann.LogAsync<string>(Log), ann.MapAsync<Stock>(Stocks));

        await server.RestoreDeclaredAsync(backup);
        AllowAll(server.App);
        await LogsOf(server.App)["a"].AppendAsync("server");
        await StocksOf(server.App)["a"].UpdateAsync("pens", item => new(item.Count + 100));
        foreach (var device in isEveFirst ? [eve, ann] : new[] { ann, eve })
        {
            await device.ComeBackAsync(server.App);
            await Task.WhenAll(device.SavedAsync(Log), device.SavedAsync(Stocks));
        }
        await Eventually.Holds(() => eve.IdOf(Log) == ann.IdOf(Log) && eve.IdOf(Stocks) == ann.IdOf(Stocks), "Eve's device has moved");
        await Task.WhenAll(eve.SavedAsync(Log), eve.SavedAsync(Stocks));

        Assert.Equal(["copied", "offline", "old", "server"], (await LogsOf(server.App)["a"].ReadAsync()).Select(line => line.Item).Order());
        Assert.Equal(new(111), await StocksOf(server.App)["a"].GetAsync("pens"));
        Assert.Empty(await server.ListedAsync());

        async Task WriteAsync(string line, int amount)
        {
            await log.AppendAsync(line);
            await stock.UpdateAsync("pens", item => new(item.Count + amount));
        }

        static void AllowAll(TeamServer server)
        {
            foreach (var right in new[] { ("ann", Log), ("eve", Log), ("ann", Stocks), ("eve", Stocks) }) server.Rights[right] = Access.Write;
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_restored_servers_edit_of_a_text_moves_to_the_returning_generation()
    {
        await using var server = await new RestorableServer { Collections = hhs => hhs.AddMaps<Card>("boards").AddTexts("notes") }.StartAsync();
        await (await TextOf(server.App)).InsertAsync(0, "one");
        var backup = await server.BackUpOldCardAsync();
        await (await TextOf(server.App)).InsertAsync(3, " two");
        await server.App.Services.GetRequiredService<IReplicatedTexts>().ForgetHistoryAsync("a");
        var ann = await server.LogInAsync("ann");
        server.App.Rights[("ann", Note)] = Access.Write;
        await ann.Peer.Login.OpenAsync(Note, default);

        await server.RestoreDeclaredAsync(backup);
        server.App.Rights[("ann", Note)] = Access.Write;
        await (await TextOf(server.App)).InsertAsync(0, "zero ");
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync(Note);
        Assert.Equal("zero one two", await (await TextOf(server.App)).TextAsync());

        static Task<TextHandle> TextOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedTexts>().OpenAsync("a");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_device_brings_a_name_back_that_was_deleted_and_used_again(bool isForgotten)
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        await server.App.Boards.DeleteAsync("a");
        await server.Board().PutAsync("new", new("new"));
        if (isForgotten) await server.App.Boards.ForgetHistoryAsync("a");
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("by ann");

        await server.RestoreDeclaredAsync(backup);
        await server.Board().PutAsync("late", new("late"));
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        Assert.Equal(["by ann", "new"], await server.App.TitlesAsync());
        Assert.StartsWith("late: ", Assert.Single(await server.ListedAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_late_edit_of_an_item_that_the_returning_generation_has_erased_is_listed()
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        await server.Board().RemoveAsync("old");
        await server.App.Boards.ForgetHistoryAsync("a");
        var ann = await server.LogInAsync("ann");

        await server.RestoreDeclaredAsync(backup);
        await server.Board().UpdateAsync("old", card => card with { Done = true });
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        Assert.Empty(await server.App.TitlesAsync());
        Assert.Equal(["""old: {"done":true}"""], await server.ListedAsync(), StringComparer.OrdinalIgnoreCase);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_newer_generation_with_the_record_of_another_name_changes_nothing()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].AddAsync(new("kept"));
        var state = new NameGeneration { Number = 5, Origin = 5 };
        string record = new TokenCipher(server.Node.Identity).Encrypt("boards/b", new(state, Time: 5, CompleteFrom: 0, []));
        await using var eve = await ScriptedDevice.ConnectAsync(server, "eve");
        await eve.OpenAsync<LoginMessage.ShowGeneration>(copy: 5);
        await eve.SendAsync(new LoginMessage.GenerationRecord(Board, record));

        Assert.Contains("restored", (await eve.NextAsync<LoginMessage.Trouble>()).Why);
        Assert.Contains("the user 'eve'", Assert.Single(server.Log.Lines, line => line.Text.Contains("has no proof")).Text);
        Assert.Equal(["kept"], await server.TitlesAsync());
        Assert.Equal(RecoveryStatus.None, (await server.Services.GetRequiredService<HhsStorage>().RecoveryReportAsync()).Status);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task If_the_record_is_too_short_for_a_devices_generation_its_unconfirmed_writes_are_listed_as_uncertain()
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        await eve.SaveAsync("saved");
        await eve.LeaveAsync();
        await (await eve.OpenAsync()).PutAsync("offline", new("offline"));
        await ann.LeaveAsync();
        for (int night = 0; night < 41; night++) await server.App.Boards.ForgetHistoryAsync("a");
        var old = ann.IdOf(Board);
        await ann.ComeBackAsync(server.App);
        await Eventually.Holds(() => ann.IdOf(Board) != old, "Ann's device has moved");

        await server.RestoreDeclaredAsync(backup);
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        await eve.ComeBackAsync(server.App);
        var state = await eve.WhenAsync(state => state.Refused.Count > 0);
        Assert.Equal("offline", Assert.Single(state.Refused).Key);
        Assert.Equal(["old", "saved"], await server.App.TitlesAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_write_that_was_replayed_after_one_restore_counts_once_if_a_second_restore_brings_it_back(bool isSavedAsReplay)
    {
        await using var server = await new RestorableServer { Collections = hhs => hhs.AddMaps<Card>("boards").AddLogs<string>("logs") }.StartAsync();
        await LogsOf(server.App)["a"].AppendAsync("old");
        var withoutWrite = await server.BackUpAsync();
        server.App.Rights[("eve", Board)] = server.App.Rights[("eve", Log)] = Access.Write;
        var eve = await server.LogInAsync("eve");
        var log = await eve.LogAsync<string>(Log);
        await eve.SavedAsync(Log);
        await eve.LeaveAsync();
        await log.AppendAsync("replayed");
        if (isSavedAsReplay) await ForgetAndReturnAsync();
        else await eve.ComeBackAsync(server.App);
        await eve.SavedAsync(Log);
        await eve.LeaveAsync();
        var withWrite = await server.BackUpAsync();

        await server.RestoreAsync(withoutWrite);
        await ForgetAndReturnAsync();
        await eve.LeaveAsync();
        await log.AppendAsync("new");
        await server.RestoreAsync(withWrite);
        await ForgetAndReturnAsync();

        Assert.Equal(["old", "replayed", "new"], (await LogsOf(server.App)["a"].ReadAsync()).Select(line => line.Item));
        Assert.Equal(isSavedAsReplay ? 1 : 0, (await eve.SavedAsync(Log)).Refused.Count);

        async Task ForgetAndReturnAsync()
        {
            var before = eve.IdOf(Log);
            server.App.Rights[("eve", Board)] = server.App.Rights[("eve", Log)] = Access.Write;
            await LogsOf(server.App).ForgetHistoryAsync("a");
            await eve.ComeBackAsync(server.App);
            await Eventually.Holds(() => eve.IdOf(Log) != before, "Eve's device has moved");
            await eve.SavedAsync(Log);
        }
    }

    private static IReplicatedLogs<string> LogsOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedLogs<string>>();

    private static IReplicatedMaps<Stock> StocksOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedMaps<Stock>>();

    internal sealed record Stock([Counter] int Count);

    private const string Board = "boards/a", Log = "logs/a", Note = "notes/a", Stocks = "stocks/a";
}
