using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>Eve has stolen Ann's tablet, and uses it in Ann's home object. Ann revokes it on her laptop.</summary>
public sealed class StolenDeviceTests : IAsyncLifetime
{
    private readonly Devices _devices = new();
    private HhsNode _laptop = null!, _tablet = null!;
    private ContentHash _notes, _home;
    private string _words = "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _laptop = await _devices.NewAsync();
        _notes = await TextAsync(_laptop, "notes", "zebras");
        _words = await WriteDownAsync(_laptop);
        _tablet = await _devices.NewAsync(_laptop, _words);
        _home = _laptop.PrivateIndex.Home.Id!.Value;
    }

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_member_whom_the_thief_added_to_home_neither_names_nor_sees_later_objects(bool isRevokedByEarlierRelease)
    {
        var eve = await _devices.MemberAsync(_tablet, _home, MemberRight.Manage);
        var terms = new AccessInvitationTerms(MemberRight.Write, Uses: 5, Expires: null, For: null);
        await (await eve.OpenAsync(_home, Cancel)).OpenInvitationAsync(SecretKey.Generate(SystemRandom.Instance), terms, Cancel);
        var trap = await TextAsync(eve, "trap", "write here");
        var evesHome = await eve.OpenAsync<RecordHandle>(_home, Cancel);
        await evesHome.SetAsync($"{trap} {eve.KeyId}", Literal.Map.Of(("name", "diary")), Cancel);
        await evesHome.SetAsync($"person {PersonOf(eve)}", HomeNames.ToValue("Bob"), Cancel);
        await CarryAsync(eve, _laptop, _home);
        var home = await _laptop.OpenAsync(_home, Cancel);

        if (isRevokedByEarlierRelease) await home.ApplyAsync(Revocation() with { By = Phrase }, Cancel);
        else await RevokeAsync();
        Assert.Null(await _laptop.PrivateIndex.Home.Fetch.FollowNamedAsync("diary"));
        Assert.Empty((await _laptop.PrivateIndex.Home.ReadAsync()).Names.People("Bob"));
        await TextAsync(_laptop, "diary", "a secret");
        await CarryAsync(_laptop, eve, _home);

        Assert.Single(await home.MembersAsync(Cancel));
        Assert.Empty(await home.LinksAsync(Cancel));
        var last = await home.LogAsync(Cancel).LastAsync(entry => ((Literal.Map)entry.Payload).Has("content"), Cancel);
        var read = await evesHome.Object.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations([last.Hash]), null, Cancel);
        Assert.Null(Assert.Single(read));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_that_only_the_thief_listed_gets_its_name_only_if_nobody_else_reads_it()
    {
        var (draft, trap) = (await TextAsync(_tablet, "draft", "lions"), await TextAsync(_tablet, "diary", "write here"));
        await _devices.MemberAsync(_tablet, trap);
        await CarryAsync(_tablet, _laptop);

        await RevokeAsync();

        Assert.Equal([("diary-unverified", trap), ("draft", draft), ("notes", _notes)], new LocalNames(_laptop.Journal).All);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_move_by_the_thief_takes_no_name_and_does_not_block_the_revocation()
    {
        var trap = await TextAsync(_tablet, "trap", "write here");
        await CarryAsync(_laptop, _tablet);
        await _tablet.PrivateIndex.UpdateAsync();
        await _tablet.PrivateIndex.Home.WriteAsync([new HomeMove(trap, Position.Of(_notes)).FieldFor(_notes), ($"{_notes} {_laptop.KeyId}", null)]);
        foreach (var id in (ContentHash[])[_notes, _home]) await (await _tablet.OpenAsync(id, Cancel)).ApplyAsync(new MoveMessages.Move(trap), Cancel);
        await CarryAsync(_tablet, _laptop);
        _laptop.PrivateIndex.FetchAll();

        await RevokeAsync();

        Assert.Equal(_notes, Named(_laptop, "notes"));
        Assert.Null((await _laptop.PrivateIndex.Home.ReadAsync()).MoveOf(_notes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_lists_its_objects_again_if_the_thief_has_rewritten_its_fields()
    {
        await _tablet.PrivateIndex.Home.WriteAsync([($"{_notes} {_laptop.KeyId}", Literal.Map.Of(("name", "notes")))]);
        await CarryAsync(_tablet, _laptop);

        await RevokeAsync();
        await _laptop.PrivateIndex.UpdateAsync();

        Assert.Single((await _laptop.PrivateIndex.Home.ReadAsync()).ObjectsNamed("notes"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_thief_cannot_hide_the_second_key_of_the_device()
    {
        await RevokeAsync();
        await CarryAsync(_laptop, _tablet);
        await _tablet.Devices.AddAsync(_words, Cancel);
        await CarryAsync(_tablet, _laptop);
        await _tablet.PrivateIndex.StopAsync();
        var proof = Assert.Single((await _tablet.PrivateIndex.Home.ReadAsync()).Of(SameDevice.Kind));
        await _tablet.PrivateIndex.Home.WriteAsync([(proof.Name, null)]);
        await _laptop.Runtime.Host.ImportAsync(_home, await (await _tablet.OpenAsync(_home, Cancel)).LogAsync(Cancel).ToListAsync(Cancel));

        await RevokeAsync();

        Assert.Equal([_laptop.KeyId], Assert.Single(await MembersAsync(_notes)).Devices);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_back_dated_member_is_ignored_even_if_a_copy_of_the_revocation_came_first()
    {
        await (await _laptop.OpenAsync(_notes, Cancel)).ApplyAsync(Revocation(), Cancel);
        await RevokeAsync();

        await _devices.MemberAsync(_tablet, _notes);
        await CarryAsync(_tablet, _laptop, _notes);

        Assert.Single(await MembersAsync(_notes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_revoked_device_stays_out_of_a_later_object_to_which_a_manager_brings_its_card()
    {
        await RevokeAsync();
        var club = await TextAsync(_laptop, "club", "rules");
        await _laptop.PrivateIndex.UpdateAsync();

        var card = new DeviceUser(_tablet.Journal, _tablet.Identity).GetOrCreate().Card;
        var add = new ObjectMessages.At(Position.Of(club), new MemberMessages.Decide(new AccessChange.AddDevice(card)));
        await (await _laptop.OpenAsync(club, Cancel)).ApplyAsync(add, Cancel);

        Assert.Equal([_laptop.KeyId], Assert.Single(await MembersAsync(club)).Devices);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_move_to_a_new_phrase_gives_no_name_to_anothers_object_that_the_thief_listed()
    {
        var eve = await _devices.NewAsync();
        var trap = await TextAsync(eve, "trap", "write here");
        await _tablet.PrivateIndex.Home.WriteAsync([($"{trap} {_tablet.KeyId}", Literal.Map.Of(("name", "diary")))]);
        await CarryAsync(_tablet, _laptop);
        await CarryAsync(eve, _laptop, trap);

        await _laptop.Devices.UseNewWordsAsync(RecoveryPhraseWords.New(), move: true, cancel: Cancel);

        Assert.Equal("diary-unverified", _laptop.PrivateIndex.Home.Fetch.WithLocalName(trap).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_thief_cannot_make_another_device_refuse_the_new_phrase_as_an_earlier_one()
    {
        var phone = await _devices.NewAsync(_laptop, _words);
        string next = RecoveryPhraseWords.New();
        await _laptop.Devices.UseNewWordsAsync(next, move: true, cancel: Cancel);
        await CarryAsync(_laptop, _tablet, _home);
        await _tablet.PrivateIndex.Home.WriteAsync([($"former {PersonOf(_laptop)}", Literal.Map.Empty), ($"phrase {_laptop.KeyId}", null)]);
        await CarryAsync(_tablet, phone, _home);
        await CarryAsync(_laptop, phone);

        Assert.False(Assert.Single(await phone.Devices.UseNewWordsAsync(next, move: true, cancel: Cancel)).OldWordsOpen);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_copy_of_a_moved_object_leaves_out_a_members_device_that_was_revoked_since()
    {
        var (bob, club) = await ClubAsync();
        string next = RecoveryPhraseWords.New();
        await bob.Devices.UseNewWordsAsync(next, move: true, cancel: Cancel);
        await CarryAsync(bob, _laptop, club.Id);
        await RevokeAsync();
        await CarryAsync(_laptop, bob, club.Id);

        var moved = Assert.Single(await bob.Devices.UseNewWordsAsync(next, move: true, [PersonOf(_laptop)], Cancel));

        var members = await (await bob.OpenAsync(moved.MovedTo!.Value, Cancel)).MembersAsync(Cancel);
        Assert.Equal([_laptop.KeyId], members.Single(one => one.Person == PersonOf(_laptop)).Devices);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_revocation_looks_for_an_object_that_the_thief_has_removed_from_the_list()
    {
        var diary = await TextAsync(_tablet, "diary", "zebras");
        await _tablet.PrivateIndex.UpdateAsync();
        await _tablet.PrivateIndex.StopAsync();
        await _tablet.PrivateIndex.Home.WriteAsync([($"{diary} {_tablet.KeyId}", null)]);
        await _laptop.Runtime.Host.ImportAsync(_home, await (await _tablet.OpenAsync(_home, Cancel)).LogAsync(Cancel).ToListAsync(Cancel));

        var removal = new DeviceRemoval(_laptop.Runtime.Host, _laptop.PrivateIndex.Home, OwnDevices.ParsePhrase(_words));

        Assert.Equal(diary, Assert.Single((await removal.RunAsync(_tablet.KeyId, Cancel)).Elsewhere).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_copy_of_a_moved_object_leaves_out_a_member_who_is_shut_out()
    {
        var eve = await _devices.MemberAsync(_tablet, _notes);
        await (await _laptop.OpenAsync(_notes, Cancel)).ApplyAsync(Revocation(), Cancel);
        await CarryAsync(_tablet, _laptop, _notes);

        var moved = Assert.Single(await _laptop.Devices.UseNewWordsAsync(RecoveryPhraseWords.New(), move: true, [PersonOf(eve)], Cancel));

        Assert.Equal([PersonOf(eve)], moved.LeftOut);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_was_revoked_while_its_user_was_no_member_is_revoked_when_she_is_added_again()
    {
        var (bob, club) = await ClubAsync();
        await club.RemoveMemberAsync(PersonOf(_laptop), Cancel);
        await CarryAsync(bob, _laptop, club.Id);
        await RevokeAsync();
        for (int pass = 0; pass < 2; pass++) await _laptop.PrivateIndex.UpdateAsync();

        await club.AddMemberAsync(await _laptop.Devices.CardAsync(Cancel), cancel: Cancel);
        await CarryAsync(bob, _laptop, club.Id);
        await _laptop.PrivateIndex.UpdateAsync();

        Assert.DoesNotContain(_tablet.KeyId, (await MembersAsync(club.Id)).SelectMany(one => one.Devices));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Repeating_a_copied_revocation_with_the_phrase_confirms_nobody_whom_the_thief_has_added()
    {
        var eve = await _devices.MemberAsync(_tablet, _notes);
        await (await _laptop.OpenAsync(_notes, Cancel)).ApplyAsync(Revocation(), Cancel);
        await CarryAsync(_tablet, _laptop, _notes);

        await RevokeAsync();

        Assert.DoesNotContain(await MembersAsync(_notes), one => one.Person == PersonOf(eve) && !one.IsShutOut);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_repeated_move_leaves_out_a_member_who_was_removed_from_the_old_object_since()
    {
        var eve = await _devices.MemberAsync(_laptop, _notes);
        string next = RecoveryPhraseWords.New();
        await _laptop.Devices.UseNewWordsAsync(next, move: true, cancel: Cancel);
        await (await _laptop.OpenAsync(_notes, Cancel)).RemoveMemberAsync(PersonOf(eve), Cancel);

        var moved = Assert.Single(await _laptop.Devices.UseNewWordsAsync(next, move: true, [PersonOf(eve)], Cancel));

        Assert.Equal([PersonOf(eve)], moved.LeftOut);
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_former_members_revocation_keeps_the_device_out_when_she_returns_and_keeps_its_texts(bool isCopiedFromHome)
    {
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _tablet, club.Id);
        await WriteAsync(_tablet, club.Id, "our ");
        await CarryAsync(_tablet, bob, club.Id);
        await club.RemoveMemberAsync(PersonOf(_laptop), Cancel);
        // The phone has never been in the club, so only the phrase can write there.
        var revoker = isCopiedFromHome ? _laptop : await _devices.NewAsync(_laptop, _words);
        await CarryAsync(bob, revoker, club.Id);
        if (isCopiedFromHome) await (await revoker.OpenAsync(_home, Cancel)).ApplyAsync(Revocation() with { By = Phrase }, Cancel);
        else await revoker.Devices.RemoveAsync(_words, _tablet.KeyId, Cancel);
        await CarryAsync(revoker, bob, club.Id);

        await club.AddMemberAsync(await _laptop.Devices.CardAsync(Cancel), cancel: Cancel);
        await WriteAsync(bob, club.Id, "secret ");
        await CarryAsync(bob, _tablet, club.Id);

        Assert.Equal("secret our rules", await ReadAsync(bob, club.Id));
        Assert.DoesNotContain("secret", await ReadAsync(_tablet, club.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_first_write_to_an_object_that_lacks_the_revocation_is_hidden_from_the_device()
    {
        await RevokeAsync();
        await _laptop.PrivateIndex.StopAsync();
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _laptop, club.Id);

        await WriteAsync(_laptop, club.Id, "secret ");
        await CarryAsync(_laptop, _tablet, club.Id);

        Assert.Equal("rules", await ReadAsync(_tablet, club.Id));
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_name_that_an_earlier_release_took_from_a_stranger_moves_to_a_private_copy(bool isOpenedFirst)
    {
        await _laptop.PrivateIndex.StopAsync();
        var eve = await _devices.MemberAsync(_tablet, _home);
        var trap = await TextAsync(eve, "trap", "monday");
        await (await eve.OpenAsync(trap, Cancel)).AddMemberAsync(await _laptop.Devices.CardAsync(Cancel), cancel: Cancel);
        var evesHome = await eve.OpenAsync<RecordHandle>(_home, Cancel);
        await evesHome.SetAsync($"{trap} {eve.KeyId}", Literal.Map.Of(("name", "diary")), Cancel);
        await evesHome.RemoveAsync([$"{trap} {eve.KeyId}"], Cancel);
        await CarryAsync(eve, _laptop, _home, trap);
        new LocalNames(_laptop.Journal).Assign("diary", trap);
        await _laptop.PrivateIndex.Home.WriteAsync([($"{trap} {_laptop.KeyId}", Literal.Map.Of(("name", "diary")))]);

        if (isOpenedFirst) Assert.NotEqual(trap, (await _laptop.Device.OpenAsync("diary", _ => Literal.Map.Empty, isPrivate: true, Cancel)).Current.Object.Id);
        else await RevokeAsync();
        await WriteAsync(_laptop, Named(_laptop, "diary"), "secret ");
        await CarryAsync(_laptop, eve, trap);

        Assert.Equal("monday", await ReadAsync(eve, trap));
        Assert.Equal("secret monday", await ReadAsync(_laptop, Named(_laptop, "diary")));
        Assert.Single(await MembersAsync(Named(_laptop, "diary")));
        Assert.Equal(trap, Named(_laptop, "diary-unverified"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stranger_cannot_take_the_name_of_a_shared_object_by_listing_it_on_an_old_version()
    {
        var eve = await _devices.MemberAsync(_tablet, _home);
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _laptop, club.Id);
        new LocalNames(_laptop.Journal).Assign("club", club.Id);
        await _laptop.PrivateIndex.UpdateAsync();
        await (await eve.OpenAsync<RecordHandle>(_home, Cancel)).SetAsync($"{club.Id} {eve.KeyId}", Literal.Map.Of(("name", "club")), Cancel);
        await CarryAsync(eve, _laptop, _home);

        await RevokeAsync();

        Assert.Equal(club.Id, Named(_laptop, "club"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_shared_object_that_came_from_the_lost_device_keeps_its_name_with_a_warning()
    {
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _tablet, club.Id);
        new LocalNames(_tablet.Journal).Assign("club", club.Id);
        await CarryAsync(_tablet, _laptop, _home, club.Id);
        new LocalNames(_laptop.Journal).Assign("club", club.Id);
        await _devices.MemberAsync(_laptop, _notes);

        Assert.Contains("'club'", Assert.Single(await WarningsOfRevocationAsync()));
        Assert.Equal(club.Id, Named(_laptop, "club"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revocation_that_must_wait_for_a_member_who_is_shut_out_says_so()
    {
        var eve = await _devices.MemberAsync(_tablet, _notes);
        var notes = await _laptop.OpenAsync(_notes, Cancel);
        await notes.ApplyAsync(Revocation(), Cancel);
        await CarryAsync(_tablet, _laptop, _notes);

        Assert.Contains("shut out", Assert.Single(await WarningsOfRevocationAsync()));
        await notes.RemoveMemberAsync(PersonOf(eve), Cancel);
        Assert.Empty(await WarningsOfRevocationAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_members_phrase_alone_opens_the_copy_of_a_moved_object()
    {
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _laptop, club.Id);
        await _laptop.Devices.AddAsync(_words, Cancel);
        await CarryAsync(_laptop, bob, club.Id);

        var moved = Assert.Single(await bob.Devices.UseNewWordsAsync(RecoveryPhraseWords.New(), move: true, [PersonOf(_laptop)], Cancel));

        var phone = await _devices.NewAsync();
        await CarryAsync(bob, phone, moved.MovedTo!.Value);
        await phone.Devices.AddAsync(_words, Cancel);
        Assert.Equal("rules", await ReadAsync(phone, moved.MovedTo.Value));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_moves_keep_a_members_phrase_without_listing_it_as_a_device()
    {
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _laptop, club.Id);
        await _laptop.Devices.AddAsync(_words, Cancel);
        await CarryAsync(_laptop, bob, club.Id);

        for (int move = 0; move < 2; move++)
        {
            var outcomes = await bob.Devices.UseNewWordsAsync(RecoveryPhraseWords.New(), move: true, [PersonOf(_laptop)], Cancel);
            club = await bob.OpenAsync(outcomes.Single(outcome => outcome.Id == club.Id).MovedTo!.Value, Cancel);
            var ann = (await club.MembersAsync(Cancel)).Single(member => member.Person == PersonOf(_laptop));
            Assert.Equal(new HashSet<KeyId> { _laptop.KeyId, _tablet.KeyId }, ann.Devices.ToHashSet());
        }

        var phone = await _devices.NewAsync();
        await CarryAsync(bob, phone, club.Id);
        await phone.Devices.AddAsync(_words, Cancel);
        Assert.Equal("rules", await ReadAsync(phone, club.Id));
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_stolen_device_cannot_hide_another_of_its_users_devices_as_a_paper_device(bool isOwner)
    {
        var (bob, club) = await ClubAsync();
        await CarryAsync(bob, _tablet, club.Id);
        var obj = await _tablet.OpenAsync(isOwner ? _notes : club.Id, Cancel);
        var card = Card.Create(Phrase, new MemberSecret(SecretKey.Generate(SystemRandom.Instance)));

        await obj.ApplyAsync(new MoveMessages.AddWithPaper(new(), card), Cancel);

        Assert.Contains(card.Device.KeyId, (await obj.MembersAsync(Cancel)).SelectMany(member => member.Devices));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_move_reports_a_member_whom_the_thief_has_listed_as_an_earlier_phrase()
    {
        var bob = await _devices.MemberAsync(_laptop, _notes);
        await _tablet.PrivateIndex.Home.WriteAsync([($"former {PersonOf(bob)}", Literal.Map.Empty)]);
        await CarryAsync(_tablet, _laptop, _home);

        var moved = Assert.Single(await _laptop.Devices.UseNewWordsAsync(RecoveryPhraseWords.New(), move: true, [PersonOf(bob)], Cancel));

        Assert.Contains(PersonOf(bob).ToString(), moved.Problem);
    }

    // Returns an object of Bob's, to which both of Ann's devices are added.
    private async Task<(HhsNode Bob, ObjectHandle Club)> ClubAsync()
    {
        var bob = await _devices.NewAsync();
        var club = await bob.OpenAsync(await TextAsync(bob, "club", "rules"), Cancel);
        foreach (var device in (HhsNode[])[_laptop, _tablet]) await club.AddMemberAsync(await device.Devices.CardAsync(Cancel), cancel: Cancel);
        return (bob, club);
    }

    private async Task<List<string>> WarningsOfRevocationAsync()
    {
        List<string> warnings = [];
        var removal = new DeviceRemoval(_laptop.Runtime.Host, _laptop.PrivateIndex.Home, OwnDevices.ParsePhrase(_words)) { Warn = warnings.Add };
        await removal.RunOrThrowAsync(_tablet.KeyId, Cancel);
        return warnings;
    }

    private MemberSecret Phrase => new(OwnDevices.ParsePhrase(_words));

    private MemberMessages.Decide Revocation() => new(new AccessChange.Strikes(DeviceRevocation.Create(Phrase, _tablet.KeyId.ToString())));

    private async Task RevokeAsync() => await _laptop.Devices.RemoveAsync(_words, _tablet.KeyId, Cancel);

    private async Task<IReadOnlyList<ObjectMember>> MembersAsync(ContentHash id) => await (await _laptop.OpenAsync(id, Cancel)).MembersAsync(Cancel);
}
