using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Peer;

namespace Hhs.Peer.Tests.Objects;

/// <summary>What a tab does about peers that are not what they say, or say what is not so.</summary>
public sealed class HostileNodeTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("name")]
    [InlineData("payload hash")]
    public async Task Nothing_is_admitted_of_a_node_that_lies_and_who_forges_bytes_is_disconnected(string lie)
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
    public async Task What_nobody_has_signed_is_not_admitted_and_who_passes_it_on_is_still_heard()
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
    public async Task Whoever_has_another_key_than_the_address_says_is_refused_and_the_peer_says_why()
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
