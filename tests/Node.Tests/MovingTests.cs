using System.Text.Json;

namespace Hhs.Node.Tests;

/// <summary>Whoever runs a node, a relay or a tracker can take it elsewhere, as the page says, also after a crash.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class MovingTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_tracker_a_relay_and_a_node_work_after_their_folders_are_moved_and_the_relay_loads_a_renewed_certificate()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using DataFolder work = new(), bob = new();
        var (certificate, key) = work.WriteCertificate();
        string[] tls = ["--tls-cert", certificate, "--tls-key", key];
        string id, trackedAt;
        await using (var tracker = Start("tracker", "tracker", "--listen", "ws://127.0.0.1:0"))
        {
            trackedAt = await AddressAsync(tracker);
            await using var relay = Start("relay", "relay", ["--listen", "wss://127.0.0.1:0", "--tracker", trackedAt, .. tls]);
            string relayedAt = await AddressAsync(relay);
            var created = await InProcess.RunAsync("create", "set", "s", "--element", "bread", "--seed", "s", "--data", At("node"), "--json");
            id = created.Json[0].GetProperty("id").GetString()!;
            await using var node = Start("serve", "node", "--peer", relayedAt, "--tls-ca", certificate);
            while ((await InProcess.RunAsync("log", id, "--data", At("relay"), "--json")).Code != 0) await Task.Delay(Often, TestContext.Current.CancellationToken);   // until the relay has it
            foreach (var running in new[] { node, relay, tracker })
            {
                running.Kill();
                await running.EndAsync();
            }
        }
        await Procedure.RunAsync(work, "mkdir elsewhere");
        foreach (string name in new[] { "node", "relay", "tracker" })
            await Procedure.RunAsync(work, Procedure.Of("data.md", "Another machine").Replace("node", name, StringComparison.Ordinal));

        await using var trackerThere = Start("tracker", "elsewhere/tracker", "--listen", "ws://127.0.0.1:0");
        string nowTrackedAt = await AddressAsync(trackerThere);
        Assert.Equal(trackedAt.Split('@')[0], nowTrackedAt.Split('@')[0]);
        await using var relayThere = Start("relay", "elsewhere/relay", ["--listen", "wss://127.0.0.1:0", "--tracker", nowTrackedAt, .. tls]);
        await AddressAsync(relayThere);
        work.WriteCertificate();   // over the old one, which nobody trusts any more
        var joined = await bob.HhsAsync("join", id, "--tracker", nowTrackedAt, "--tls-ca", certificate, "--name", "copy", "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("bread", (await bob.HhsAsync("show", "copy")).Output, StringComparison.Ordinal);
        Assert.Contains("bread", (await InProcess.RunAsync("show", "s", "--data", At("elsewhere/node"))).Output, StringComparison.Ordinal);

        string At(string folder) => Path.Combine(work.Path, folder);
        HhsProcess Start(string command, string folder, params string[] options) => HhsProcess.Start([command, "--data", At(folder), "--json", .. options]);
    }

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(50);

    private static async Task<string> AddressAsync(HhsProcess process) =>
        JsonDocument.Parse(await process.LineWithAsync("addresses")).RootElement.GetProperty("addresses")[0].GetString()!;
}
