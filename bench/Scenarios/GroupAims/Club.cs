using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Bench.RuledSpaces;
using Hhs.Groups;
using Hhs.Groups.Tests;

namespace Hhs.Bench.GroupAims;

/// <summary>A copy of a <see cref="ClubHistory"/> on its founder's node, which seals. Each measured device gets a copy of its own.</summary>
internal sealed class Club(HhsNode node, GroupHandle group) : IAsyncDisposable
{
    public static async Task<Club> StartAsync(MemoryGroupStore logs, params string[] origins)
    {
        var journal = new MemoryJournal();
        Histories.Store([ClubHistory.Create], journal);
        var store = new GroupStore(journal, ClubHistory.Create.Hash);
        foreach (string log in logs.Logs)
        {
            for (int position = 0; position < logs.CountOf(log); position++) store.Append(log, logs.Read(log, position));
        }
        journal.Append(store.Prepare(store.Take()));

        var node = await HhsNode.StartAsync(new()
        {
            Store = journal, Identity = ClubHistory.Founder.Signing, Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = origins },
        });
        return new(node, new(await node.FollowAsync(ClubHistory.Create.Hash)));
    }

    /// <summary>Returns the first screen of a further guest, before her first write.</summary>
    public static GroupScreen ScreenOf(GroupShape shape)
    {
        string newest = string.Join('|', Enumerable.Range(1, GroupScreen.PageSize).Select(age => Town.TextOf(shape.Posts - age)));
        return new(newest, shape.Posts, Math.Max(shape.Guests, 1) + 1, People: shape.Guests, Final: GroupScreen.PageSize, Refused: GroupScreen.PageSize);
    }

    public Task<string> InviteAsync() => group.Object.InviteAsync(MemberRight.Write);

    public Task RemoveAsync(int guest) => group.RemoveAsync(ClubHistory.PersonOf(guest));

    public ValueTask DisposeAsync() => node.DisposeAsync();
}
