using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>What a tab does about peers that are not what they say, or say what is not so.</summary>
public sealed class HostileNodeTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("name")]
    [InlineData("payload hash")]
    public async Task A_peer_that_sends_entries_with_forged_hashes_is_disconnected_and_none_of_them_is_admitted(string lie)
    {
        var log = await SignedLogAsync();
        var (prev, payload) = (log[1].Header.PrevEntryHashes, (Literal.Map)log[1].Payload);
        var liar = new LyingPeer(log[0], number =>
        {
            var (another, name) = (Entry.Make(Forged(payload, number), prev), ContentHash.Of(BitConverter.GetBytes(number)));
            return lie == "name" ? (name, another.Header, another.Payload) : (new Header(name, prev).Hash, new Header(name, prev), another.Payload);
        });
        await using var tab = new LoopPeer(new MemoryJournal(), liar.ConnectAsync);
        tab.AddPeer(liar.Address);
        var copy = await tab.FollowAsync(log[0].Hash);
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(() => tab.Peers is [{ IsConnected: false, Trouble: not null }], "the liar is disconnected");
        Assert.True(liar.Lies > 0);
        Assert.Equal(1, (await copy.StatusAsync()).Entries);
    }

    // A relay that does not know the type would pass it on as well.
    [Fact(Timeout = Hang.Test)]
    public async Task Entries_with_invalid_signatures_are_refused_but_a_later_valid_entry_from_the_same_peer_is_admitted()
    {
        var log = await SignedLogAsync();
        var (prev, payload) = (log[1].Header.PrevEntryHashes, (Literal.Map)log[1].Payload);
        var relay = new LyingPeer(log[0], number =>
        {
            var entry = number < 20 ? Entry.Make(Forged(payload, number), prev) : log[1];
            return (entry.Hash, entry.Header, entry.Payload);
        });
        await using var tab = new LoopPeer(new MemoryJournal(), relay.ConnectAsync);
        tab.AddPeer(relay.Address);
        var copy = await tab.FollowAsync(log[0].Hash);
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(async () => (await copy.StatusAsync()).Frontier.Contains(log[1].Hash), "the signed entry is here");
        Assert.Equal(2, (await copy.StatusAsync()).Entries);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_whose_key_differs_from_its_address_is_refused_with_the_reason()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var other = SecretKey.Generate(SystemRandom.Instance).KeyId;
        tab.AddPeer(new PeerAddress(other.Hash, node.Address().Endpoint));
        await Eventually.Holds(() => tab.Peers is [{ Trouble: not null }], "the tab says what is wrong");
        Assert.False(tab.Peers[0].IsConnected);
        Assert.Contains(node.KeyId.Short, tab.Peers[0].Trouble, StringComparison.Ordinal);
    }

    // Each another entry, with the signature of the first.
    private static Literal.Map Forged(Literal.Map signed, int number) => signed.With("signature", Convert.ToBase64String([.. BitConverter.GetBytes(number), .. new byte[60]]));

    // A capability object: each entry has to be signed.
    private static async Task<IReadOnlyList<Entry>> SignedLogAsync()
    {
        await using var honest = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var made = await honest.CreateAsync(CapabilityPayloads.Create(CapabilityType.Ours, "team", [honest.Identity.PublicKey], new Dictionary<string, string[]> { ["write"] = ["creator"] }));
        await new CapabilitiesHandle(made).AddIdentityAsync(SecretKey.Generate(SystemRandom.Instance).PublicKey);
        return (await honest.AskAsync<ObjectProtocol.Log>(made.Id, new ObjectProtocol.GetLog(0, 10))).Entries;
    }
}
