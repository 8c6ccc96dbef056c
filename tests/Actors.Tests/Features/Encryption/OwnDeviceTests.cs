using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>Your devices: their names, their removal, one that is found again, and objects that come to all of them.</summary>
public sealed class OwnDeviceTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task RemoveDevice_refuses_a_key_that_is_not_a_device_of_the_user_and_says_whose_key_it_is()
    {
        var laptop = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        var bob = await _devices.MemberAsync(laptop, diary);
        string words = await WriteDownAsync(laptop);
        int entries = (await (await laptop.OpenAsync(diary, Cancel)).StatusAsync(Cancel)).Entries;

        await RefusedAsync(words, PersonOf(laptop), "is your recovery phrase");
        await RefusedAsync(words, PersonOf(bob), "is a person in diary");
        await RefusedAsync(words, bob.KeyId, $"Remove this user there instead: {PersonOf(bob)}");
        await RefusedAsync(words, SecretKey.Generate(SystemRandom.Instance).KeyId, "none of your devices");
        await RefusedAsync(RecoveryPhraseWords.New(), laptop.KeyId, "nothing on this device belongs to this recovery phrase");
        Assert.Equal(entries, (await (await laptop.OpenAsync(diary, Cancel)).StatusAsync(Cancel)).Entries);

        async Task RefusedAsync(string phrase, KeyId key, string why)
        {
            var refused = await Assert.ThrowsAsync<HhsException>(() => laptop.Devices.RemoveAsync(phrase, key, Cancel));
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_joined_as_a_guest_before_it_got_the_recovery_phrase_can_be_revoked_by_its_node_key()
    {
        HhsNode laptop = await _devices.NewAsync(), phone = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        string words = await WriteDownAsync(laptop);
        var link = SecretKey.Generate(SystemRandom.Instance);
        await (await laptop.OpenAsync(diary, Cancel)).OpenInvitationAsync(link, new(MemberRight.Write, Uses: 1, Expires: null, For: null), Cancel);
        await CarryAsync(laptop, phone);
        var seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        var card = new DeviceUser(phone.Journal, phone.Identity).GetOrCreate().Card;
        await (await phone.OpenAsync(diary, Cancel)).ApplyAsync(new Hhs.Replicas.LinkMessages.ComeIn(seed, card), Cancel);
        await phone.PrivateIndex.UpdateAsync();   // makes the guest's own home, which the laptop gets, too
        await WriteDownAsync(phone);
        await phone.Devices.AddAsync(words, Cancel);
        Assert.Equal(MemberAccess.Own, await AccessAsync(phone, diary));
        await CarryAsync(phone, laptop);

        Assert.Equal([diary], await laptop.Devices.RemoveAsync(words, phone.KeyId, Cancel));
        Assert.Equal([laptop.KeyId], Assert.Single(await (await laptop.OpenAsync(diary, Cancel)).MembersAsync(Cancel)).Devices);
        await WriteAsync(laptop, diary, "no ");
        await CarryAsync(laptop, phone);
        Assert.Equal(MemberAccess.Ended, await AccessAsync(phone, diary));
        Assert.Equal("zebras", await ReadAsync(phone, diary));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unreadable_late_writes_of_a_lost_device_are_counted_and_become_readable_with_the_recovery_phrase()
    {
        HhsNode lost = await _devices.NewAsync(), phone = await _devices.NewAsync();
        var diary = await TextAsync(lost, "diary", "zebras");
        var bob = await _devices.MemberAsync(lost, diary);
        string words = await WriteDownAsync(lost);
        await CarryAsync(lost, phone);
        await phone.Devices.AddAsync(words, Cancel);

        // The lost device never hears of the phone, so the key that it makes now is for itself and the phrase.
        await (await lost.OpenAsync(diary, Cancel)).RemoveMemberAsync(PersonOf(bob), Cancel);
        await WriteAsync(lost, diary, "no ");
        await CarryAsync(lost, phone, diary);
        Assert.Equal(("zebras", 1), (await ReadAsync(phone, diary), await WaitingAsync()));

        await phone.Devices.AddAsync(words, Cancel);
        Assert.Equal(("no zebras", 0), (await ReadAsync(phone, diary), await WaitingAsync()));

        async Task<int> WaitingAsync() => (await (await phone.OpenAsync(diary, Cancel)).StatusAsync(Cancel)).WaitingForKey;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task RemoveDevice_reports_an_error_if_the_device_can_still_read_an_object_as_another_member()
    {
        HhsNode laptop = await _devices.NewAsync(), bob = await _devices.NewAsync();
        await TextAsync(laptop, "diary", "zebras");
        string words = await WriteDownAsync(laptop);
        var chat = await TextAsync(bob, "chat", "hello");
        var phone = await _devices.MemberAsync(bob, chat);   // as a person of its own
        await WriteDownAsync(phone);
        await CarryAsync(laptop, phone);
        await phone.Devices.AddAsync(words, Cancel);
        await CarryAsync(phone, laptop);

        var refused = await Assert.ThrowsAsync<HhsException>(() => laptop.Devices.RemoveAsync(words, phone.KeyId, Cancel));
        Assert.Contains("A manager has to remove that member", refused.Message, StringComparison.Ordinal);
        Assert.Single((await laptop.Devices.ListAsync(Cancel)), device => device.IsRemoved);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stolen_device_cannot_cause_another_device_to_be_revoked_along_with_it()
    {
        var laptop = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        string words = await WriteDownAsync(laptop);
        var stolen = await _devices.NewAsync(laptop, words);
        var (_, said) = SameDevice.CreateField(stolen.Identity, SecretKey.Generate(SystemRandom.Instance));
        await stolen.PrivateIndex.Home.WriteAsync([($"{SameDevice.Kind} {laptop.KeyId}", said.With("member", laptop.PublicKey.ToBase64()))]);
        await CarryAsync(stolen, laptop);

        await laptop.Devices.RemoveAsync(words, stolen.KeyId, Cancel);
        Assert.Equal(MemberAccess.Own, await AccessAsync(laptop, diary));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revoked_device_is_added_again_with_a_new_key_and_a_copy_of_its_old_key_stays_locked_out()
    {
        var laptop = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        string words = await WriteDownAsync(laptop);
        var phone = await _devices.NewAsync(laptop, words);
        await laptop.Devices.NameAsync(phone.KeyId, "phone", Cancel);
        await using var copy = await HhsNode.StartAsync(new() { IsOffline = true, Identity = phone.Identity });
        await laptop.Devices.RemoveAsync(words, phone.KeyId, Cancel);
        await WriteAsync(laptop, diary, "two ");
        await CarryAsync(laptop, phone);
        Assert.Equal(MemberAccess.Ended, await AccessAsync(phone, diary));

        Assert.Equal([diary], await phone.Devices.AddAsync(words, Cancel));
        await WriteAsync(phone, diary, "found: ");
        await CarryAsync(phone, laptop);
        await CarryAsync(phone, copy);
        Assert.Equal("found: two zebras", await ReadAsync(laptop, diary));
        Assert.Equal("zebras", await ReadAsync(copy, diary));
        var back = Assert.Single(await laptop.Devices.ListAsync(Cancel), device => device is { IsThis: false, IsRemoved: false });
        Assert.Equal("phone", back.Name);
        Assert.NotEqual(phone.KeyId, back.Key);

        // It is lost again, and its owner has the key of the first time at hand.
        await laptop.Devices.RemoveAsync(words, phone.KeyId, Cancel);
        await CarryAsync(laptop, phone);
        Assert.Equal(MemberAccess.Ended, await AccessAsync(phone, diary));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Devices_get_distinct_default_names_and_duplicate_or_invalid_names_are_refused()
    {
        var laptop = await _devices.NewAsync();
        await TextAsync(laptop, "diary", "zebras");
        var phone = await _devices.NewAsync(laptop, await WriteDownAsync(laptop));
        Assert.Equal(2, (await laptop.Devices.ListAsync(Cancel)).Select(device => device.Name).OfType<string>().Distinct().Count());

        await laptop.Devices.NameAsync(phone.KeyId, " Ann's\u00a0phone ", Cancel);
        await CarryAsync(laptop, phone);
        Assert.Equal(new(phone.KeyId, "Ann's phone", IsThis: true, IsRemoved: false), (await phone.Devices.ListAsync(Cancel))[0]);
        foreach (string name in (string[])["ANN'S PHONE", "", new('x', HomeNames.LengthMax + 1), "a\u0007b", "a\u061cb", phone.KeyId.ToString()])
            await Assert.ThrowsAsync<HhsException>(() => laptop.Devices.NameAsync(laptop.KeyId, name, Cancel));
        await Assert.ThrowsAsync<HhsException>(() => laptop.Devices.NameAsync(PersonOf(laptop), "me", Cancel));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_node_fetches_new_encrypted_objects_of_its_user_but_not_dropped_ones_or_those_added_by_a_revoked_device()
    {
        await using var phone = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var laptop = await HhsNode.StartAsync(new());
        var diary = await TextAsync(phone, "diary", "zebras");
        string words = await WriteDownAsync(phone);
        var stolen = await _devices.NewAsync(phone, words);
        await CarryAsync(phone, laptop);
        await laptop.Devices.AddAsync(words, Cancel);
        await CarryAsync(laptop, phone);
        await laptop.Objects.DropAsync(diary, Cancel);
        // The thief writes the field in the phone's name.
        var bait = await TextAsync(stolen, "bait", "write here");
        await stolen.PrivateIndex.Home.WriteAsync([($"{bait} {phone.KeyId}", Literal.Map.Of(("name", "bait")))]);
        await CarryAsync(stolen, phone, stolen.PrivateIndex.Home.Id!.Value);
        await new DeviceRemoval(laptop.Runtime.Host, laptop.PrivateIndex.Home, OwnDevices.ParsePhrase(words)).RunAsync(await HeardOfAsync(), Cancel);
        await CarryAsync(laptop, phone);
        await using var holder = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await CarryAsync(stolen, holder, bait);

        var presents = await TextAsync(phone, "presents", "scarf");
        laptop.PrivateIndex.Home.FetchesAll = true;
        laptop.Peers.Add(holder.Address());
        laptop.Peers.Add(phone.Address());
        await Eventually.Holds(async () =>
        {
            await phone.PrivateIndex.UpdateAsync();
            await laptop.PrivateIndex.UpdateAsync();
            return new LocalNames(laptop.Journal).TryFind("presents", out _) && await AccessAsync(laptop, presents) == MemberAccess.Own;
        }, "the laptop has the new object, under its name");
        var home = await laptop.PrivateIndex.Home.ReadAsync();
        Assert.Equal([presents], home.Objects.Where(laptop.PrivateIndex.Home.Fetch.ShouldFetch).Select(one => one.Id));
        Assert.Equal([presents], laptop.PrivateIndex.Home.Objects);

        async Task<KeyId> HeardOfAsync()
        {
            await CarryAsync(phone, laptop, phone.PrivateIndex.Home.Id!.Value);
            return stolen.KeyId;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_an_encrypted_map_by_name_finds_the_map_that_another_device_of_the_user_created()
    {
        var phone = await _devices.NewAsync();
        await TextAsync(phone, "diary", "zebras");
        var laptop = await _devices.NewAsync(phone, await WriteDownAsync(phone));
        await (await phone.MapAsync<Note>("notes", isPrivate: true, cancel: Cancel)).PutAsync("a", new("milk"), Cancel);
        await CarryAsync(phone, laptop, phone.PrivateIndex.Home.Id!.Value);

        var notes = await laptop.MapAsync<Note>("notes", isPrivate: true, cancel: Cancel);
        Assert.Equal(Named(phone, "notes"), Named(laptop, "notes"));
        await CarryAsync(phone, laptop);
        Assert.Equal(new("milk"), await notes.GetAsync("a", Cancel));
    }

    public sealed record Note(string Text);
}
