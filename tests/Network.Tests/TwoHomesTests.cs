using System.Text;
using Hhs.Model.Hashing;

namespace Hhs.Network.Tests;

/// <summary>Two homes that have no way to each other, and a relay that both can dial.</summary>
[Trait("Category", "Long")]
public sealed class TwoHomesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Devices_on_two_separate_networks_sync_through_a_relay_that_sees_no_plaintext()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        string folder = Directory.CreateTempSubdirectory("hhs-homes-").FullName;
        string At(string name) => Path.Combine(folder, name);
        using NetworkHost street = new(), ann = new(), bob = new();
        using PacketLink toAnn = new(street, ann, seed: 1) { Record = new() }, toBob = new(street, bob, seed: 2) { Record = new() };
        // The relay has one address for all. It passes on no packets, so this leads Bob to the relay, and no further.
        bob.Inside("route", "add", $"{toAnn.LeftAddress}/32", "dev", toBob.RightInterface);

        await using var relay = NetworkCommand.Start(street, At("relay"), "relay", "--blind", "--listen", "ws://0.0.0.0:4000");
        string key = (await relay.AfterAsync("listening")).Split('@')[0];
        string id = (await NetworkCommand.RunAsync(ann, At("ann"), "create", "set", "shopping")).Split(' ')[0];
        await NetworkCommand.RunAsync(ann, At("ann"), "add", "shopping", "breadcrumbs");
        await using var home = NetworkCommand.Start(ann, At("ann"), "serve", "--via", $"{key}@ws://{toAnn.LeftAddress}:4000");
        string door = await home.AfterAsync("listening");
        string invitation = (await NetworkCommand.RunAsync(ann, At("ann"), "share", "shopping", "--no-qr")).Split('\n')[0];
        await NetworkCommand.RunAsync(bob, At("bob"), "join", invitation, "--name", "shopping", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
        Assert.Contains("breadcrumbs", await NetworkCommand.RunAsync(bob, At("bob"), "show", "shopping"), StringComparison.Ordinal);

        string seen = Encoding.Latin1.GetString([.. toAnn.Record!.ToArray(), .. toBob.Record!.ToArray()]);
        Assert.Contains(door.Split('/')[^1], seen, StringComparison.Ordinal);   // so all has been recorded
        foreach (string secret in (string[])["breadcrumbs", id, Encoding.Latin1.GetString(ContentHash.Parse(id).ToBytes())])
            Assert.DoesNotContain(secret, seen, StringComparison.Ordinal);
        Directory.Delete(folder, recursive: true);
    }
}
