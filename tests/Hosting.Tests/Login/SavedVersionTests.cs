using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Peer;
using Hhs.Peer.Login;
using Hhs.Protocols.Wire;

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
}
