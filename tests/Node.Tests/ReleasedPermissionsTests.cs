using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;

namespace Hhs.Node.Tests;

/// <summary>Eve runs a released version. The creator Ann and the manager Bob reach each other only through Eve's node.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedPermissionsTests
{
    public sealed record Post(string Text);

    [Fact(Timeout = Hang.Test)]
    public async Task An_earlier_release_syncs_a_protected_map_list_and_log_and_obeys_a_manager_who_grants_and_revokes()
    {
        string released = ReleasedProgram.Any();
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        Assert.True(PublicKey.TryDecodeBase64(FieldOf(await OldAsync(0, "id"), "publicKey").GetString()!, out var eve, out _));
        var settings = new HhsSettings { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(settings with { Listen = [new("ws://127.0.0.1:0")] });
        await using var old = HhsProcess.StartOther(released, ["serve", "--listen", "ws://127.0.0.1:0", "--json", "--data", data.Path]);
        Assert.True(PeerAddress.TryParse(FieldOf(await old.LineWithAsync("listening"), "addresses")[0].GetString()!, out var between, out string why), why);
        await using var bob = await HhsNode.StartAsync(settings with { Peers = [between] });

        var team = await ann.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["admin"] = [], ["write"] = ["admin"] });
        var rules = team.RequireAll("write");
        var (map, list, log) = (ann.Map<Post>("map", rules), ann.List<Post>("list", rules), ann.Log<Post>("log", rules));
        await Task.WhenAll(map.PutAsync("ann", new("hello")), list.AddAsync(new("hello")), log.AppendAsync(new("hello")));
        await team.GrantNowAsync(bob.PublicKey, "admin");
        Collection[] all =
        [
            new("map", await map.InviteAsync(), (await map.RecordAsync()).Object, ["set", "map", "eve", "Text", "hi"]),
            new("list", await list.InviteAsync(), (await list.Items.RecordAsync()).Object, ["set", "list", "note", "hi"]),
            new("events", await log.InviteAsync(), (await log.LogAsync()).Object, ["add", "events", "hi"]),
        ];
        var bobs = new List<ObjectHandle>();
        foreach (var one in all)
        {
            await OldAsync(0, "join", one.Invitation, "--name", one.Name, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
            Assert.Contains("is not an identity", await OldAsync(1, one.Write), StringComparison.Ordinal);
            bobs.Add(await bob.OpenAsync(one.Anns.Id, cancel));
            await HasAsync(bobs[^1], (await one.Anns.StatusAsync()).Entries);
        }
        await ann.DisposeAsync();

        var bobsTeam = await bobs[0].CapabilitiesAsync();
        await bobsTeam.GrantNowAsync(eve, "write");
        foreach (var (one, copy) in all.Zip(bobs))
        {
            int entries = await WhenOldHasAllAsync(one.Name, copy);
            await OldAsync(0, one.Write);
            await HasAsync(copy, entries + 1);
        }
        await bob.Objects.NameAsync(bobs[0].Id, "map");
        Assert.Equal(new Post("hi"), await bob.Map<Post>("map").GetAsync("eve"));

        await bobsTeam.RevokeNowAsync(eve.KeyId, "write");
        foreach (var (one, copy) in all.Zip(bobs))
        {
            await WhenOldHasAllAsync(one.Name, copy);
            Assert.Contains("does not have capability 'write'", await OldAsync(1, [.. one.Write[..^1], "spam"]), StringComparison.Ordinal);
        }

        async Task<string> OldAsync(int code, params string[] arguments)
        {
            await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--json", "--data", data.Path]);
            string output = await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == code, $"{arguments[0]}: {output}{hhs.Errors}");
            return code == 0 ? output : hhs.Errors;
        }

        async Task<int> WhenOldHasAllAsync(string name, ObjectHandle copy)
        {
            var status = await copy.StatusAsync();
            string latest = $"{status.Frontier.Single()}";
            await Eventually.Holds(async () => (await OldAsync(0, "log", name)).Contains(latest, StringComparison.Ordinal), "Eve has all");
            return status.Entries;
        }
    }

    private static Task HasAsync(ObjectHandle copy, int entries) =>
        Eventually.Holds(async () => (await copy.StatusAsync()).Entries >= entries, $"Bob has {entries} entries");

    private static JsonElement FieldOf(string output, string name) => JsonDocument.Parse(output.TrimEnd().Split('\n')[^1]).RootElement.GetProperty(name);

    private sealed record Collection(string Name, string Invitation, ObjectHandle Anns, string[] Write);
}
