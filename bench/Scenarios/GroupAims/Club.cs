using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Groups.Tests;
using Hhs.Replicas;

namespace Hhs.Bench.GroupAims;

/// <summary>A copy of a <see cref="ClubHistory"/> on its founder's node, which seals. Each measured device gets a copy of its own.</summary>
internal sealed class Club(HhsNode node, GroupHandle group, int storedSeals) : IAsyncDisposable
{
    public string Address => $"{node.KeyId}@{node.Peers.Listening[0]}";

    public static async Task<Club> StartAsync(MemoryGroupStore logs, params string[] origins)
    {
        var journal = new MemoryJournal();
        new LogMirror(journal, ClubHistory.Create).Follow(logs);
        var node = await HhsNode.StartAsync(new()
        {
            Store = journal, Identity = ClubHistory.Founder.Signing, Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = origins },
        });
        return new(node, new(await node.FollowAsync(ClubHistory.Create.Hash)), logs.CountOf(RosterLog.Name));
    }

    /// <summary>Returns the first screen of a further guest, before her first write.</summary>
    public static GroupScreen ScreenOf(GroupShape shape)
    {
        string newest = string.Join('|', Enumerable.Range(1, GroupScreen.PageSize).Select(age => Town.TextOf(shape.Posts - age)));
        return new(newest, shape.Posts, Math.Max(shape.Guests, 1) + 1, People: shape.Guests, Final: GroupScreen.PageSize, Refused: GroupScreen.PageSize);
    }

    public Task<string> InviteAsync() => group.Object.InviteAsync(MemberRight.Write);

    /// <summary>Returns true if a base was sealed since the start.</summary>
    public async Task<bool> HasNewBaseAsync() => (await group.LogAsync()).Seals.Any(seal => seal.Number > storedSeals && seal.Action == "base");

    public Task RemoveAsync(int guest) => group.RemoveAsync(ClubHistory.PersonOf(guest));

    public ValueTask DisposeAsync() => node.DisposeAsync();
}
