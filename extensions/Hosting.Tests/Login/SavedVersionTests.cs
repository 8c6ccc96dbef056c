using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

public sealed class SavedVersionTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Heads_that_the_server_announces_in_several_parts_are_all_saved()
    {
        await using var peer = new LoopPeer(new MemoryJournal(), _ => throw new IOException("no network"));
        var (collection, log) = (new ServerCollection("boards/a", peer.Replicas), new DagLog());
        var create = new Header(ContentHash.Of("create"u8), Position.Empty);
        log.Append(create, []);
        for (int i = 0; i < WireLimits.HashesMax + 100; i++) log.Append(new(ContentHash.Of(BitConverter.GetBytes(i)), [create.Hash]), []);

        collection.UpdateSaved(Position.Of(log.Frontier.Hashes[..WireLimits.HashesMax]), log);
        collection.UpdateSaved(Position.Of(log.Frontier.Hashes[^WireLimits.HashesMax..]), log);

        Assert.Equal(log.Frontier.Count, collection.Saved.Count);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task After_a_key_was_retired_a_write_is_unsaved_until_the_other_heads_of_the_server_have_arrived(bool mayReplay)
    {
        await using var peer = new LoopPeer(new MemoryJournal(), _ => throw new IOException("no network"));
        var (collection, log) = (new ServerCollection("boards/a", peer.Replicas), new DagLog());
        var create = new Header(ContentHash.Of("create"u8), Position.Empty);
        var write = new Header(ContentHash.Of("write"u8), [create.Hash]);
        var revocation = new Header(ContentHash.Of("revocation"u8), [create.Hash]);
        log.Append(create, []);
        log.Append(write, []);
        collection.Keys.Retire(mayReplay);
        var announced = Position.Of([write.Hash, revocation.Hash]);

        collection.UpdateSaved(announced, log);
        Assert.DoesNotContain(write.Hash, collection.Saved);

        log.Append(revocation, []);
        collection.UpdateSaved(announced, log);
        Assert.Contains(write.Hash, collection.Saved);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_revoked_keys_write_is_settled_only_at_the_end_of_a_history_that_arrives_in_stages(bool isBeforeRevocation)
    {
        const int Stage = 32;
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:sync:native-stage-entries"] = $"{Stage}");
        await using var eve = await UserDevice.LogInAsync(server, "eve", sync: SyncSettings.Default with { NativeStageEntries = Stage });
        await eve.SaveAsync("first");
        var board = await eve.OpenAsync();
        await (isBeforeRevocation ? WriteWithoutConfirmationAsync() : WriteOfflineAsync());
        for (int card = 0; card < 30 * Stage; card++) await server.Boards["a"].AddAsync(new($"card {card}"));
        await server.GiveAsync("eve", Access.Read);

        await eve.ComeBackAsync(server);

        var state = await eve.WhenAsync(state => state is { Access: Access.Read, Unsaved: 0 });
        Assert.Equal(isBeforeRevocation ? 0 : 1, state.RejectedWrites.Count);

        async Task WriteOfflineAsync()
        {
            await eve.LeaveAsync();
            await board.AddAsync(new("last"));
        }

        async Task WriteWithoutConfirmationAsync()
        {
            var reading = new TaskCompletionSource();
            eve.MayRead = reading.Task;
            await board.AddAsync(new("last"));
            await Eventually.Holds(async () => (await server.TitlesAsync()).Contains("last"), "the server has the write");
            eve.Server = null;
            reading.SetResult();
            await eve.LeaveAsync();
        }
    }
}
