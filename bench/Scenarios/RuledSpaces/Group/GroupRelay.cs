using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Bench.RuledSpaces;

/// <summary>Serves a copy of a group's log to one device, so that no device meets the joins and writes of another.</summary>
internal sealed class GroupRelay(HhsNode node, GroupLog group) : IAsyncDisposable
{
    private ContentHash Id => group.Log.Entries[0].Hash;

    // The node knows no types, which saves judging the log again for each copy.
    public static async Task<GroupRelay> StartAsync(GroupLog group, params string[] origins) => new(
        await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = origins }, Types = new TypeRegistry() }), group);

    /// <summary>Stores the log, and returns an invitation to it.</summary>
    public async Task<string> FillAsync()
    {
        foreach (var entries in group.Log.Entries.Chunk(500)) await node.Objects.TakeAsync(Id, entries, rules: null, default);
        return await (await node.FollowAsync(Id)).Host.InviteAsync(Id, group.Link.Signing, default);
    }

    /// <summary>Makes a person a manager, and returns the recovery phrase that can appoint a sealer.</summary>
    public async Task<string> PromoteAsync(string person)
    {
        var status = await (await node.FollowAsync(Id)).StatusAsync();
        await node.Objects.TakeAsync(Id, [group.Log.PromotionOf(person, status.Frontier)], rules: null, default);
        return group.Log.OwnersPhrase;
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();
}
