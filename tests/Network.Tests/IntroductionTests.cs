namespace Hhs.Network.Tests;

/// <summary>Two who share an object with a third, and never heard of each other, are introduced by her.</summary>
[Trait("Category", "Long")]
public sealed class IntroductionTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Peers_introduced_by_a_third_peer_keep_syncing_after_it_leaves_and_reconnect_after_a_restart()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        string folder = Directory.CreateTempSubdirectory("hhs-friends-").FullName;
        string At(string name) => Path.Combine(folder, name);
        using var network = new HostsOnOneNetwork();
        NetworkHost ann = network.Plug("10.79.0.1"), bob = network.Plug("10.79.0.2"), cid = network.Plug("10.79.0.3");

        await NetworkCommand.RunAsync(ann, At("ann"), "create", "set", "shopping", "--element", "bread");
        string friend;
        await using (var serving = NetworkCommand.Start(ann, At("ann"), Serve))
        {
            friend = (await serving.AfterAsync("listening")).Split('@')[0] + "@ws://10.79.0.1:4000";
            string invitation = (await NetworkCommand.RunAsync(ann, At("ann"), "share", "shopping", "--no-qr", "--peer", friend)).Split('\n')[0];
            foreach (var (host, name) in ((NetworkHost, string)[])[(bob, "bob"), (cid, "cid")])
                await NetworkCommand.RunAsync(host, At(name), "join", invitation, "--name", "shopping", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
            await using NetworkCommand his = NetworkCommand.Start(bob, At("bob"), [.. Serve, "--peer", friend]), others = NetworkCommand.Start(cid, At("cid"), [.. Serve, "--peer", friend]);
            await Task.WhenAll(his.AfterAsync("1 objects, 1 entries, 2 peers"), others.AfterAsync("1 objects, 1 entries, 2 peers"));
            await serving.StopAsync();
            await NetworkCommand.RunAsync(bob, At("bob"), "add", "shopping", "milk");
            await others.AfterAsync("1 objects, 2 entries, 1 peers");
        }

        // The next day nobody names anybody.
        await using NetworkCommand again = NetworkCommand.Start(bob, At("bob"), Serve), other = NetworkCommand.Start(cid, At("cid"), Serve);
        await Task.WhenAll(again.AfterAsync("1 objects, 2 entries, 1 peers"), other.AfterAsync("1 objects, 2 entries, 1 peers"));
        await NetworkCommand.RunAsync(cid, At("cid"), "add", "shopping", "honey");
        await again.AfterAsync("1 objects, 3 entries, 1 peers");
        Directory.Delete(folder, recursive: true);
    }

    private static readonly string[] Serve = ["serve", "--listen", "ws://0.0.0.0:4000"];
}
