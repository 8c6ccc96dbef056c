using System.Text.Json;
using Hhs.Actors.Tests;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs share</c> and <c>hhs join</c> say truly where the link of an invitation is.</summary>
public sealed class LinkDeliveryTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_share_command_reports_an_invitation_as_sent_only_if_one_of_its_peers_has_received_it()
    {
        using DataFolder ann = new(), relay = new(), stranger = new();
        await Do(ann, "create", "set", "chat", "--private");
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        await using var hostingNothing = stranger.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string hosts = await AddressAsync(relaying), hostsNothing = await AddressAsync(hostingNothing);
        string config = ann.Write("short.conf", "hhs.objects.fetch-timeout = 1s");
        await using var serving = ann.StartHere("serve", "--peer", hosts, "--peer", hostsNothing, "--config", config, "--json");
        await serving.LineWithAsync("\"peers\":2");

        // On a slow machine the relay takes longer than that second.
        await Eventually.Holds(() => IsSentAsync(hosts), "the relay has the link");
        Assert.False(await IsSentAsync(hostsNothing));

        async Task<bool> IsSentAsync(string peer) =>
            (await ann.HhsAsync("share", "chat", "--read", "--peer", peer, "--json")).Json[0].GetProperty("sent").GetBoolean();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Joining_again_while_offline_reports_that_no_peer_could_be_reached()
    {
        using DataFolder ann = new(), bob = new();
        await Do(ann, "create", "set", "chat", "--private");
        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        // The node's own port can be another test's once it has stopped.
        string address = await AddressAsync(serving), nowhere = $"{address.Split('@')[0]}@ws://127.0.0.1:1";
        string reads = (await ann.HhsAsync("share", "chat", "--read", "--peer", nowhere)).Output;
        string writes = (await ann.HhsAsync("share", "chat", "--write", "--peer", nowhere)).Output;
        await Do(bob, "join", reads, "--peer", address, "--until-synced");
        await serving.StopAsync();

        foreach (var (invitation, isIn) in new[] { (reads, true), (writes, false) })
        {
            var again = await bob.HhsAsync("join", invitation, "--until-synced", "--timeout", "1");
            Assert.Contains("no peer could be reached", again.Errors, StringComparison.Ordinal);
            Assert.Equal((ExitCode.Network, isIn), (again.Code, again.Output.Contains("you have access", StringComparison.Ordinal)));
        }
    }

    private static async Task<string> AddressAsync(InProcess.Ongoing node) =>
        JsonDocument.Parse(await node.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
}
