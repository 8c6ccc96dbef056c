using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Released;

internal sealed record ReleasedJob(string Title, decimal Price, DateTimeOffset? Due = null);

internal sealed record ReleasedShop(CountersMember Stock);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ReleasedJob))]
internal sealed partial class ReleasedJobJson : JsonSerializerContext;

/// <summary>The folders of a server with a check and of its device, as a release wrote them, show what they showed then.</summary>
/// <remarks>They hold unsaved and refused writes, a space, a forgotten history, a deleted collection and a feed's cursors.</remarks>
public sealed class ReleasedCheckedAppTests : IDisposable
{
    private readonly ReleasedFolders _folders = new();
    private readonly List<string> _shown = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folders.Dispose();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("c818b2a0"), InlineData("07391fb28"), InlineData("3fb3bdd93")]
    public async Task Server_and_device_stores_of_a_release_open_with_all_data_and_sync(string release)
    {
        await _folders.ExtractAsync(release);
        await using var app = await _folders.StartServerAsync(AddCollections, (_, _) => Access.Write);
        var sync = new Uri($"{app.Urls.Single()}/sync");
        var jobs = app.Services.GetRequiredService<IReplicatedMaps<ReleasedJob>>();

        _shown.Add($"names: {string.Join(' ', (await jobs.NamesAsync()).Order(StringComparer.Ordinal))}");
        await ShowAsync("server", jobs["a"]);
        await using (var offline = _folders.Device("ann", "ann", new(sync, "/nowhere")))
        {
            await ShowAsync("ann, offline", Jobs(offline, "a"));
            await ShowRejectedAsync("ann, offline", offline);
        }
        await using (var ann = _folders.Device("ann", "ann", sync)) await ShowSyncedAsync("ann", ann);
        await using (var added = _folders.Device("ann", "new", sync))
        {
            var space = await ShowSyncedAsync("new", added);
            var sale = await space.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen"));
            _shown.Add($"the second pen is sold: {await sale.WhenFinalAsync()}");
        }
        await ShowFeedAsync(jobs);
        await app.StopAsync(Cancel);

        Assert.Equal(await _folders.ExpectedAsync(), _shown);
    }

    private static void AddCollections(HhsBuilder hhs)
    {
        string[] kept = ["a", "old"];
        hhs.AddMaps<ReleasedJob>("jobs")
            .Check((Change<ReleasedJob> change) => change.After is { Price: < 0 } ? "A price cannot be negative." : null)
            .Keep(() => kept);
        hhs.AddSpaces<ReleasedShop>("shops");
    }

    private async Task<IReplicatedSpace<ReleasedShop>> ShowSyncedAsync(string label, HhsPeer peer)
    {
        await Jobs(peer, "a").CountAsync();
        await Jobs(peer, "old").CountAsync();
        Assert.True(await peer.SyncAsync(Hang.Wait, Cancel));
        await ShowAsync(label, Jobs(peer, "a"));
        await ShowAsync(label, Jobs(peer, "old"));
        await ShowRejectedAsync(label, peer);
        var space = await peer.ServerSpaceAsync<ReleasedShop>("shops/a");
        Assert.True(await peer.SyncAsync(Hang.Wait, Cancel));
        return space;
    }

    private async Task ShowRejectedAsync(string label, HhsPeer peer) =>
        _shown.Add($"{label}: {(await peer.RejectedAsync("jobs/a", ReleasedJobJson.Default.ReleasedJob, Cancel)).Count} rejected");

    private async Task ShowFeedAsync(IReplicatedMaps<ReleasedJob> jobs)
    {
        var cursors = JsonSerializer.Deserialize<Dictionary<string, string>>(await File.ReadAllTextAsync(_folders.At("cursors.json"), Cancel))!;
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        await foreach (var batch in jobs.FeedAsync(cursors, Cancel))
        {
            foreach (var change in batch.Changes) seen.Add($"{change.Name} {change.Key} by {change.UserId}{(batch.IsReset ? ", reset" : "")}");
            if (seen.Count >= 2) break;
        }
        _shown.Add($"feed: {string.Join("; ", seen)}");
    }

    private async Task ShowAsync(string label, IReplicatedMap<ReleasedJob> map)
    {
        var items = (await map.ToDictionaryAsync()).OrderBy(item => item.Key, StringComparer.Ordinal);
        var texts = items.Select(item => FormattableString.Invariant($"{item.Key} = {item.Value.Title}, {item.Value.Price}, {item.Value.Due:O}"));
        _shown.Add($"{label}: {string.Join("; ", texts)}");
    }

    private static IReplicatedMap<ReleasedJob> Jobs(HhsPeer peer, string key) => peer.Map($"jobs/{key}", ReleasedJobJson.Default.ReleasedJob);
}
