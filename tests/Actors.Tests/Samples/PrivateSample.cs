using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/peer-to-peer/sharing.md.</summary>
public sealed class PrivateSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_text_is_read_by_members_added_by_card_or_by_invitation()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [ann.Address()] });
        await using var eve = await HhsNode.StartAsync(new HhsSettings());
        string card = await bob.Devices.CardAsync();                 // what 'hhs id --card' shows there

        var diary = await ann.TextAsync("diary", isPrivate: true);
        await diary.InsertAsync(0, "zebras in the garden");
        await diary.Object.AddMemberAsync(card, MemberRight.Read);
        var people = await diary.Object.MembersAsync();              // key ids, rights, devices
        string? words = await ann.Devices.WordsAsync();              // to be shown once, and written down

        var copy = await bob.FollowAsync<TextHandle>(diary.Id);
        await foreach (var change in copy.ChangesAsync())            // begins once Bob has access
        {
            Console.WriteLine($"bob reads {change.Splices[0].Inserted}");
            break;
        }

        string invitation = await diary.Object.InviteAsync(MemberRight.Write, expires: TimeSpan.FromDays(7));
        await eve.JoinAsync(invitation);                             // reads and writes from now on
        Assert.Equal("zebras in the garden", await copy.TextAsync());
        Assert.Equal("zebras in the garden", await (await eve.FollowAsync<TextHandle>(diary.Id)).TextAsync());
        Assert.Equal((2, 24), (people.Count, words!.Split(' ').Length));

        var notes = ann.Map<Note>("notes", isPrivate: true);
        await notes.AddAsync(new Note("feed the zebras"));
        Assert.True((await (await notes.RecordAsync()).Object.StatusAsync()).IsPrivate);
    }

    private sealed record Note(string Text);
}
