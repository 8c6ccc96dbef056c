using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Adding, removing, closing, undoing and naming: what a call answers is what the object shows.</summary>
public sealed class MemberChangeTests : IAsyncLifetime
{
    private static readonly AccessInvitationTerms ForOne = new(MemberRight.Read, Uses: 1, Expires: null, For: null);
    private readonly List<OfflineDevice> _devices = [];
    private OfflineDevice _ann = null!, _bob = null!;
    private ObjectHandle _diary = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ContentHash Id => _diary.Id;

    public async ValueTask InitializeAsync()
    {
        (_ann, _bob) = (await StartAsync(), await StartAsync());
        _diary = (await _ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _devices) await device.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task RemoveMember_accepts_a_device_key_and_keys_of_the_wrong_kind_are_refused_with_the_reason()
    {
        await _diary.AddMemberAsync(_bob.CardText, cancel: Cancel);
        var link = (await _ann.OpenLinkAsync(Id, ForOne)).KeyId;
        var nobody = SecretKey.Generate(SystemRandom.Instance).KeyId;
        long entries = _ann.Entries(Id);
        await RefusedAsync("is no person, device or invitation", _diary.RemoveMemberAsync(nobody, Cancel));
        await RefusedAsync("is an invitation", _diary.RemoveMemberAsync(link, Cancel));
        await RefusedAsync($"is a device of the owner {_ann.Person}", _diary.RemoveMemberAsync(_ann.KeyId, Cancel));
        await RefusedAsync($"is a device of {_bob.Person}", _diary.CloseLinkAsync(_bob.KeyId, Cancel));
        await RefusedAsync("is an invitation", _diary.AddKnownMemberAsync(link, cancel: Cancel));
        await RefusedAsync("is no person, device or invitation", _ann.Node.Members.UndoAsync(Id, nobody, Cancel));
        Assert.Equal(entries, _ann.Entries(Id));

        await _diary.RemoveMemberAsync(_bob.KeyId, Cancel);
        await _ann.WriteAsync(Id, "secret");
        await _bob.HearAsync(Id, _ann);
        Assert.Equal("", await _bob.ReadAsync(Id));
        Assert.Equal([_ann.Person], (await _diary.MembersAsync(Cancel)).Select(one => one.Person));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("card")]
    [InlineData("key")]
    [InlineData("undo")]
    public async Task A_device_revoked_in_another_object_stays_locked_out_when_its_user_is_added_again(string by)
    {
        var phone = await StartAsync(_bob);
        var other = (await _ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        foreach (var device in (OfflineDevice[])[_bob, phone])
            foreach (var obj in (ObjectHandle[])[_diary, other]) await obj.AddMemberAsync(device.CardText, cancel: Cancel);
        var removal = await _diary.RemoveMemberAsync(_bob.Person, Cancel);
        var words = new MemberSecret(OwnDevices.ParsePhrase((await _bob.Node.Devices.WordsAsync(Cancel))!));
        await other.ApplyAsync(new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(words, phone.KeyId.ToString()))), Cancel);

        var third = (await _ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        await RefusedAsync("has removed. Ask for a new card", third.AddMemberAsync(phone.CardText, cancel: Cancel));
        Assert.Single(await third.MembersAsync(Cancel));

        var undoing = new MemberChangeUndo(_ann.Store, _ann.Identity, _diary);
        await (by switch
        {
            "card" => _diary.AddMemberAsync(_bob.CardText, cancel: Cancel),
            "key" => _diary.AddKnownMemberAsync(_bob.Person, cancel: Cancel),
            _ => (Task)undoing.UndoAsync(undoing.DecisionsOf([removal]), commit: true, cancel: Cancel),
        });
        await _ann.WriteAsync(Id, "secret");
        foreach (var device in (OfflineDevice[])[_bob, phone]) await device.HearAsync(Id, _ann);
        Assert.Equal(("secret", ""), (await _bob.ReadAsync(Id), await phone.ReadAsync(Id)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Restoring_the_late_writes_of_a_removed_member_shows_them_without_giving_access_to_new_writes()
    {
        await _diary.AddMemberAsync(_bob.CardText, cancel: Cancel);
        await _bob.HearAsync(Id, _ann);
        await _bob.WriteAsync(Id, "late");
        var removal = await _diary.RemoveMemberAsync(_bob.Person, Cancel);
        await _ann.WriteAsync(Id, "secret");
        Assert.Null((await _ann.Node.Members.RestoreTextsAsync(Id, removal, Cancel)).Entry);   // none is here yet

        await _ann.HearAsync(Id, _bob);
        var preview = await _ann.Node.Members.PreviewRestoreTextsAsync(Id, removal, Cancel);
        Assert.Equal((_bob.Person, null, "secret"), (Assert.Single(preview.Writers), preview.Entry, await _ann.ReadAsync(Id)));
        var done = await _ann.Node.Members.RestoreTextsAsync(Id, removal, Cancel);
        Assert.Equal((1, 0, 1), (done.Back.Count, done.Gone.Count, done.After.Count));
        Assert.Contains("late", await _ann.ReadAsync(Id), StringComparison.Ordinal);

        await _bob.WriteAsync(Id, "much ");
        await _ann.HearAsync(Id, _bob);
        await RefusedAsync("undone already", _ann.Node.Members.RestoreTextsAsync(Id, removal, Cancel));
        await _ann.Node.Members.RestoreTextsAsync(Id, done.Entry!.Value, Cancel);
        Assert.Contains("much late", await _ann.ReadAsync(Id), StringComparison.Ordinal);
        await _bob.HearAsync(Id, _ann);
        Assert.DoesNotContain("secret", await _bob.ReadAsync(Id), StringComparison.Ordinal);
        await RefusedAsync("only an owner", _bob.Node.Members.RestoreTextsAsync(Id, removal, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_of_a_revoked_invitation_is_listed_and_can_be_added_with_the_right_of_that_invitation()
    {
        var eve = await StartAsync();
        var link = await _ann.OpenLinkAsync(Id, ForOne);
        foreach (var guest in (OfflineDevice[])[_bob, eve]) await guest.ComeInAsync(Id, link, _ann);
        await _diary.CloseLinkAsync(link.KeyId, Cancel);
        await _ann.WriteAsync(Id, "news");
        await _ann.HearAsync(Id, _bob, eve);
        Assert.Equal(2, (await _diary.LateGuestsAsync(Cancel)).Count);

        await _diary.AddKnownMemberAsync(_bob.KeyId, cancel: Cancel);
        await _diary.RemoveMemberAsync(eve.KeyId, Cancel);
        Assert.Empty(await _diary.LateGuestsAsync(Cancel));
        Assert.Equal(MemberRight.Read, (await _diary.MembersAsync(Cancel)).Single(one => one.Person == _bob.Person).Right);
        foreach (var guest in (OfflineDevice[])[_bob, eve]) await guest.HearAsync(Id, _ann);
        Assert.Equal(("news", ""), (await _bob.ReadAsync(Id), await eve.ReadAsync(Id)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_guests_who_use_the_same_single_use_invitation_are_both_marked_as_extra_and_neither_gets_the_invited_name()
    {
        var eve = await StartAsync();
        var link = await _ann.OpenLinkAsync(Id, ForOne with { For = "Bob" });
        foreach (var guest in (OfflineDevice[])[_bob, eve]) await guest.ComeInAsync(Id, link, _ann);
        await _ann.HearAsync(Id, _bob, eve);
        await _diary.ApplyAsync(new LinkMessages.Tend(), Cancel);
        await _ann.Node.KeyUpkeep.CloseLinksAsync(TimeSpan.Zero, Cancel);
        Assert.Equal([(true, null), (true, null)], (await GuestsAsync()).Select(one => (one.IsExtra, one.Name)));
        await _diary.AddKnownMemberAsync(_bob.Person, cancel: Cancel);
        Assert.Equal([eve.Person], (await GuestsAsync()).Where(one => one.IsExtra).Select(one => one.Person));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_guest_of_a_named_invitation_gets_that_name_at_once_and_in_all_objects_after_the_invitation_closes()
    {
        await _bob.ComeInAsync(Id, await _ann.OpenLinkAsync(Id, ForOne with { For = "Bob" }), _ann);
        await _ann.HearAsync(Id, _bob);
        Assert.Equal(("Bob", null), (await GuestsAsync()).Select(one => (one.Name, one.ClaimedName)).Single());
        await _diary.ApplyAsync(new LinkMessages.Tend(), Cancel);
        await _ann.Node.KeyUpkeep.CloseLinksAsync(TimeSpan.Zero, Cancel);
        Assert.Empty(await _ann.Node.KeyUpkeep.Notes.LinksAsync());

        var other = (await _ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        await other.AddMemberAsync(_bob.CardText, cancel: Cancel);
        Assert.Contains(await other.MembersAsync(Cancel), one => one.Name == "Bob");
        await RefusedAsync("already", _ann.Node.Members.NameAsync(_ann.Person, "bob", Cancel));
        await RefusedAsync("control characters", _ann.Node.Members.NameAsync(_bob.Person, "B\aob", Cancel));
        await _ann.Node.Members.NameAsync(_bob.Person, "Robert", Cancel);
        Assert.Equal("Robert", (await GuestsAsync()).Single().Name);
        Assert.All(await (await _bob.HearAsync(Id, _ann)).MembersAsync(Cancel), one => Assert.Null(one.Name));
    }

    private async Task<IEnumerable<ObjectMember>> GuestsAsync() => (await _diary.MembersAsync(Cancel)).Where(one => one.Right != MemberRight.Own);

    private async Task<OfflineDevice> StartAsync(OfflineDevice? of = null)
    {
        _devices.Add(await OfflineDevice.StartAsync(of));
        return _devices[^1];
    }

    private static async Task RefusedAsync(string why, Task call) =>
        Assert.Contains(why, (await Assert.ThrowsAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);
}
