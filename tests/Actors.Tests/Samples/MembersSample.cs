using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/peer-to-peer/sharing.md.</summary>
public sealed class MembersSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task Bob_is_invited_by_name_and_removed()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bobs = await HhsNode.StartAsync(new HhsSettings());
        var diary = (await ann.TextAsync("diary", isPrivate: true)).Object;
        string invitation = await diary.InviteForAsync("Bob", MemberRight.Write, expires: TimeSpan.FromDays(7));
        await bobs.JoinAsync(invitation);                            // on Bob's device
        await Eventually.Holds(async () => (await diary.MembersAsync()).Any(member => member.Name == "Bob"), "Ann has heard of Bob");

        var bob = (await diary.MembersAsync()).Single(member => member.Name == "Bob");
        await ann.Members.NameAsync(bob.Person, "Robert");           // on all of Ann's devices
        var removal = await diary.RemoveMemberAsync(bob.Person);     // or by the key of one of Bob's devices
        var back = await ann.Members.RestoreTextsAsync(diary.Id, removal);   // later: what Bob wrote before hearing of it
        Assert.Equal((0, 1), (back.Back.Count, back.After.Count));
    }
}
