using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary>From one machine to another by what a person can hand over.</summary>
public sealed class ShareTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_to_a_running_node_can_be_joined_as_a_link_and_as_words()
    {
        using DataFolder alice = new(), bob = new(), carol = new();
        string id = await alice.CreateSetAsync("s", "--element", "bread");
        await using var serving = alice.StartHere("serve", "--listen", "tcp://127.0.0.1:0", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");

        var shared = await alice.HhsAsync("share", "s", "--words", "--json");
        Assert.True(shared.Code == 0, shared.Errors);
        string link = shared.Json[0].GetProperty("invitation").GetString()!, words = shared.Json[0].GetProperty("words").GetString()!, begins = shared.Json[0].GetProperty("begins").GetString()!;
        Assert.StartsWith(begins, words, StringComparison.Ordinal);

        var byLink = await bob.HhsAsync("join", link, "--until-synced", "--json");
        Assert.True(byLink.Code == 0, byLink.Errors);
        Assert.Equal((id, begins), (byLink.Json[0].GetProperty("id").GetString(), byLink.Json[0].GetProperty("begins").GetString()));
        Assert.Equal(2, byLink.Json[0].GetProperty("peers").GetArrayLength());
        var byWords = await carol.HhsAsync(["join", .. words.Split(' '), "--until-synced"]);
        Assert.True(byWords.Code == 0, byWords.Errors);
        Assert.Contains($"invited to {id}", byWords.Output);
        Assert.Contains("bread", (await carol.HhsAsync("show", id)).Output);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_share_command_prints_only_the_link_to_standard_output_and_the_QR_code_and_a_warning_to_standard_error()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("s");
        string peer = $"{id}@wss://node.example";   // any hash will do as a key id
        var shared = await data.HhsAsync("share", "s", "--peer", peer);
        Assert.True(shared.Code == 0, shared.Errors);
        Assert.Matches(@"^hhs:[\w-]+\r?\n\z", shared.Output);
        Assert.Contains("▄▄▄▄▄", shared.Errors);
        Assert.Contains("can download the object", shared.Errors);
        var plain = await data.HhsAsync("share", "s", "--peer", peer, "--no-qr");
        Assert.DoesNotContain("▄", plain.Output + plain.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_whole_output_of_create_and_of_share_can_be_the_argument_of_the_next_command()
    {
        using DataFolder alice = new(), bob = new();
        string made = (await alice.HhsAsync("create", "set", "s", "--element", "bread")).Output.TrimEnd();
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        await TypeCommandsTests.Do(bob, "join", (await alice.HhsAsync("share", made, "--words")).Output, "--until-synced");
        Assert.Contains("bread", (await bob.HhsAsync("show", made)).Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_invitation_that_names_only_a_tracker_leads_to_the_object()
    {
        using DataFolder alice = new(), bob = new(), tracking = new();
        await alice.CreateSetAsync("s", "--element", "bread");
        await using var tracker = tracking.StartHere("tracker", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await tracker.LineWithAsync("tracking")).RootElement.GetProperty("addresses")[0].GetString()!;
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--tracker", address, "--json");
        await serving.LineWithAsync("listening");
        await TypeCommandsTests.Do(alice, "share", "s");
        string id = (await alice.HhsAsync("list", "--json")).Json[0].GetProperty("id").GetString()!;
        var joined = await bob.HhsAsync("join", id, "--tracker", address, "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("bread", (await bob.HhsAsync("show", id)).Output);

        using var carol = new DataFolder();
        var onlyTracker = await bob.HhsAsync("share", id, "--tracker", address, "--json");
        Assert.True(onlyTracker.Code == 0, onlyTracker.Errors);
        var invited = await carol.HhsAsync("join", onlyTracker.Json[0].GetProperty("invitation").GetString()!, "--until-synced");
        Assert.True(invited.Code == 0, invited.Errors);

        using var dave = new DataFolder();
        var unreachable = await dave.HhsAsync("join", id, "--tracker", "ws://127.0.0.1:1", "--timeout", "1");
        Assert.Equal(5, unreachable.Code);
        Assert.Contains("tracker ws://127.0.0.1:1", unreachable.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_share_command_refuses_unusable_addresses_and_join_refuses_damaged_invitations_without_creating_a_store()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s");
        var nobody = await alice.HhsAsync("share", "s");
        Assert.Equal(2, nobody.Code);
        Assert.Contains("--tracker", nobody.Errors);

        foreach (string address in (string[])["ws://[fe80::1%25eth0]:4000", "ws://[fe80::1]:4000"])
        {
            var local = await alice.HhsAsync("share", "s", "--peer", $"{id}@{address}");
            Assert.Equal(2, local.Code);
            Assert.Contains("link-local", local.Errors);
        }

        var shared = (await alice.HhsAsync("share", "s", "--words", "--json", "--peer", $"{id}@ws://127.0.0.1:1")).Json[0];
        string link = shared.GetProperty("invitation").GetString()!;
        await Refused("only the beginning", shared.GetProperty("begins").GetString()!.Split(' '));
        await Refused("checksum", link[..20] + (link[20] == 'A' ? 'B' : 'A') + link[21..]);
        await Refused("incomplete", link[..^4]);
        await Refused("mistyped", [.. shared.GetProperty("words").GetString()!.Split(' ')[..^1], "nope"]);
        await Refused("object id", "nonsense");

        async Task Refused(string because, params string[] invitation)
        {
            var outcome = await bob.HhsAsync(["join", .. invitation]);
            Assert.True(outcome.Code == 2, outcome.Errors);
            Assert.Contains(because, outcome.Errors);
            Assert.False(File.Exists(bob.Store));
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_node_with_a_TLS_certificate_can_be_joined_only_by_peers_that_trust_the_certificate()
    {
        using DataFolder alice = new(), bob = new();
        var (pem, keyPem) = alice.WriteCertificate();
        string id = await alice.CreateSetAsync("s");
        await using var serving = alice.StartHere("serve", "--listen", "wss://127.0.0.1:0", "--tls-cert", pem, "--tls-key", keyPem, "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        var distrusted = await bob.HhsAsync("join", id, "--peer", address, "--timeout", "2");
        Assert.Equal(5, distrusted.Code);
        Assert.Contains("--tls-ca", distrusted.Errors);
        var joined = await bob.HhsAsync("join", id, "--peer", address, "--until-synced", "--tls-ca", pem);
        Assert.True(joined.Code == 0, joined.Errors);
    }
}
