using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>A device dials a relay whose release has another version of the protocol.</summary>
public sealed class OtherVersionTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(0, "runs an older release of Hhs.Actors: update that peer")]
    [InlineData(MuxFrame.Hello.CurrentVersion + 1, "runs a newer release of Hhs.Actors: update this program")]
    public async Task A_refused_device_says_which_side_must_update_and_delivers_its_unsent_write_afterwards(byte version, string advice)
    {
        await using var updated = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var relaysCopy = await updated.Objects.CreateAsync<CounterHandle>();
        LyingPeer? other = null;
        await using var device = new LoopPeer(new MemoryJournal(), address => other?.ConnectAsync(address) ?? WebSocketFrames.ConnectAsync(address));
        device.AddPeer(updated.Address());
        var copy = await device.FollowAsync(relaysCopy.Id);
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        device.SetOnline(false);
        await Eventually.Holds(() => device.Peers is [{ IsConnected: false }], "the device is offline");
        await new CounterHandle(copy).IncrementAsync(3);

        var unused = Entry.Make(Literal.Map.Empty, Position.Empty);
        other = new(unused, _ => (unused.Hash, unused.Header, unused.Payload)) { Identity = updated.Identity, Version = version };
        device.SetOnline(true);
        string trouble = $"{updated.KeyId.Short} {advice}";
        await Eventually.Holds(() => device.Peers is [{ IsConnected: false } state] && state.Trouble == trouble, "the device names the older side");

        other = null;
        device.DialNow();
        await Eventually.Holds(async () => await relaysCopy.ValueAsync() == 3, "the write has arrived");
    }
}
