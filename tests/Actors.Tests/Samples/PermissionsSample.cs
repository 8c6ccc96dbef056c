using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The examples of docs/peer-to-peer/permissions.md.</summary>
public sealed class PermissionsSample
{
    record Todo(string Text);

    record Library(MapMember<Todo> Loans);

    [Fact(Timeout = Hang.Test)]
    public async Task A_manager_joins_a_protected_map_and_grants_and_revokes_its_permission()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        await using var eve = await HhsNode.StartAsync(new());
        var team = await ann.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["admin"] = [], ["write"] = ["admin"] });
        var todos = ann.Map<Todo>("todos", authority: team.RequireAll("write"));

        await team.GrantNowAsync(bob.PublicKey, "write");
        await team.GrantNowAsync(bob.PublicKey, "admin");
        string invitation = await todos.InviteAsync();

        var bobsTodos = bob.Map<Todo>("todos");
        await bobsTodos.JoinAsync(invitation);
        await bobsTodos.WhenSyncedAsync();

        var bobsTeam = await bobsTodos.CapabilitiesAsync();
        await bobsTeam.GrantNowAsync(eve.PublicKey, "write");
        await bobsTeam.RevokeNowAsync(eve.KeyId, "write");

        await bobsTodos.PutAsync("first", new("milk"));
        await Eventually.Holds(async () => await todos.GetAsync("first") is not null, "Ann has Bob's item");
        Assert.Contains($"{eve.KeyId}", (await team.ContentsAsync()).Identities);
        Assert.False(await team.HasAsync(eve.KeyId, "write"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_typed_space_has_its_own_permissions()
    {
        await using var ann = await HhsNode.StartAsync(new());
        await using var bob = await HhsNode.StartAsync(new());
        var library = await ann.SpaceAsync<Library>("library", space => space with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["admin"] = [], ["write"] = ["admin"] },
            Requires = new Dictionary<string, string> { ["all"] = "write" },
        });
        await (await library.CapabilitiesAsync()).GrantNowAsync(bob.PublicKey, "write");
        Assert.True(await (await library.SpaceAsync()).Capabilities.HasAsync(bob.KeyId, "write"));
    }
}
