using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Somebody who managed a private object has sent away the right ones, and let in the wrong ones.</summary>
public sealed class UndoTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_owner_of_an_encrypted_object_can_preview_and_undo_the_membership_changes_made_by_a_manager()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var (carol, eve) = (Person(), Person());
        var guests = await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel);
        await guests.Object.AddMemberAsync(CardText.Write(carol), cancel: Cancel);
        await guests.Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Manage, Cancel);
        var manager = (await guests.Object.MembersAsync(Cancel)).Single(one => one.Right == MemberRight.Manage).Person;

        var his = await bob.FollowAsync<SetHandle>(guests.Id, Cancel);
        await his.Object.WhenSyncedAsync(Cancel);
        await his.Object.RemoveMemberAsync(carol.Person.KeyId, Cancel);
        await his.Object.AddMemberAsync(CardText.Write(eve), cancel: Cancel);
        await Eventually.Holds(async () => (await PersonsAsync()).Contains(eve.Person.KeyId), "ann has heard of eve");
        Assert.DoesNotContain(carol.Person.KeyId, await PersonsAsync());

        var comes = await ann.Members.PreviewUndoAsync(guests.Id, manager, Cancel);
        Assert.Equal(2, comes.Undone.Count);
        Assert.Contains(carol.Person.KeyId, comes.After.Select(one => one.Person));
        Assert.DoesNotContain(eve.Person.KeyId, comes.After.Select(one => one.Person));
        Assert.Contains(eve.Person.KeyId, await PersonsAsync());   // nothing has changed yet
        await Assert.ThrowsAsync<HhsException>(() => bob.Members.UndoAsync(guests.Id, ann.KeyId, Cancel));
        await ann.Members.UndoAsync(guests.Id, manager, Cancel);
        Assert.Equal(comes.After.Select(one => one.Person), await PersonsAsync());

        async Task<IReadOnlyList<KeyId>> PersonsAsync() => [.. (await guests.Object.MembersAsync(Cancel)).Select(one => one.Person)];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_locked_out_by_a_concurrently_removed_manager_is_listed_and_restored_by_an_undo()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()], Mesh = new() { RedialMin = TimeSpan.FromMilliseconds(20), RedialMax = TimeSpan.FromMilliseconds(200) } });
        var carol = Person();
        var guests = await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel);
        await guests.Object.AddMemberAsync(CardText.Write(carol), cancel: Cancel);
        await guests.Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Manage, Cancel);
        var his = await bob.FollowAsync<SetHandle>(guests.Id, Cancel);
        await his.Object.WhenSyncedAsync(Cancel);
        var manager = (await guests.Object.MembersAsync(Cancel)).Single(one => one.Right == MemberRight.Manage).Person;

        ann.Peers.Block(bob.KeyId);
        await Eventually.Holds(async () => (await bob.Peers.ListAsync()).Count == 0, "they are apart");
        await guests.Object.RemoveMemberAsync(manager, Cancel);
        await his.Object.RemoveMemberAsync(carol.Person.KeyId, Cancel);   // he has not heard of it, or says so
        ann.Peers.Unblock(bob.KeyId);
        await Eventually.Holds(async () => (await guests.Object.MembersAsync(Cancel)).Any(one => one.IsShutOut), "ann sees who was shut out");
        Assert.Equal(carol.Person.KeyId, (await guests.Object.MembersAsync(Cancel)).Single(one => one.IsShutOut).Person);
        await ann.Members.UndoAsync(guests.Id, manager, Cancel);
        Assert.DoesNotContain(await guests.Object.MembersAsync(Cancel), one => one.IsShutOut);
        Assert.Contains(carol.Person.KeyId, (await guests.Object.MembersAsync(Cancel)).Select(one => one.Person));
    }

    private static Hhs.Model.Card Person() => new DeviceUser(new MemoryJournal(), SecretKey.Generate(SystemRandom.Instance)).GetOrCreate().Card;
}
