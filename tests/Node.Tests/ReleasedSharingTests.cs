using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;

namespace Hhs.Node.Tests;

/// <summary>A private object whose relay, and one of whose members, run a released version.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedSharingTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_guest_joins_by_an_expiring_invitation_and_follows_new_owners_roles_and_a_departure()
    {
        string released = ReleasedProgram.Any();
        var cancel = TestContext.Current.CancellationToken;
        using DataFolder relayData = new(), guestData = new();
        await using var relay = HhsProcess.StartOther(released, ["relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", relayData.Path]);
        string address = JsonDocument.Parse(await relay.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.True(PeerAddress.TryParse(address, out var between, out string why), why);
        var settings = new HhsSettings { Introduce = false, Peers = [between], Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(settings);
        await using var bob = await HhsNode.StartAsync(settings);
        await using var owner = await HhsNode.StartAsync(new());
        var notes = await ann.Members.CreateAsync<TextHandle>("notes", [await owner.Devices.OwnerCardAsync(cancel)], cancel);
        var group = notes.Object;
        await notes.InsertAsync(0, "milk", cancel);

        await JoinAsync(await group.InviteAsync(MemberRight.Write, expires: TimeSpan.FromDays(7), cancel: cancel), "--name", "notes");
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 3, "Ann has heard of the released guest");
        KeyId guest = (await group.MembersAsync(cancel)).Single(member => member.Right == MemberRight.Write).Person;
        await group.SetMemberRightAsync(guest, MemberRight.Manage, cancel);
        await group.SetMemberRightAsync(guest, MemberRight.Write, cancel);
        var bobs = await bob.JoinAsync(await group.InviteAsync(MemberRight.Read, cancel: cancel), cancel);
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 4, "Ann has heard of Bob");
        string toWrite = await group.InviteAsync(MemberRight.Write, cancel: cancel);
        await Eventually.Holds(async () => (await bobs.LinksAsync(cancel)).Count == 1, "the second invitation has reached Bob");
        await bob.JoinAsync(toWrite, cancel);
        await Eventually.Holds(async () => (await bobs.StatusAsync(cancel)).Access == MemberAccess.Write, "Bob may write");
        await bobs.RemoveMemberAsync(await bob.Devices.PersonIdAsync(cancel), cancel);
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 3, "Bob has left");
        await notes.InsertAsync(4, " and bread", cancel);
        await new SyncWait(SyncGoal.Both).WaitAsync(group, cancel);

        await JoinAsync("notes");
        Assert.Equal("milk and bread", (await OldAsync("show", "notes")).GetProperty("text").GetString());
        await OldAsync("insert", "notes", "0", "oat ");
        await JoinAsync("notes");
        await Eventually.Holds(async () => await notes.TextAsync() == "oat milk and bread", "Ann reads the released guest's edit");

        Task JoinAsync(params string[] what) => OldAsync(["join", .. what, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}"]);

        async Task<JsonElement> OldAsync(params string[] arguments)
        {
            await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--json", "--data", guestData.Path]);
            string output = await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
            return JsonDocument.Parse(output.TrimEnd().Split('\n')[^1]).RootElement;
        }
    }
}
