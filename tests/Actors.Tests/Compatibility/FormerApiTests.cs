using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Mesh;
using Hhs.Actors.Tests.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Compatibility;

/// <summary>The members of earlier releases, which editors hide. All other tests use today's API.</summary>
public sealed class FormerApiTests : IAsyncLifetime
{
    private static readonly Dictionary<string, string[]> Permissions = new() { ["write"] = ["creator"] };
    private static readonly HhsSettings Patient = new() { Mesh = MeshNet.Quick, Objects = new() { FetchTimeout = Hang.Wait } };

    private HhsNode _ann = null!, _bob = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(Patient with { Listen = [new("ws://127.0.0.1:0")] });
        _bob = await HhsNode.StartAsync(Patient);
    }

    public async ValueTask DisposeAsync()
    {
        await _bob.DisposeAsync();
        await _ann.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_older_per_type_create_methods_give_the_same_object_ids_as_Objects_CreateAsync()
    {
        var (setOptions, spaceOptions) = (new SetOptions { Seed = "seed" }, new SpaceOptions { Seed = "seed", Creators = [_ann.PublicKey] });
        Assert.Equal((await _ann.Objects.CreateAsync<CounterHandle>("seed")).Id, (await _ann.CreateCounterAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<GrowSetHandle>("seed")).Id, (await _ann.CreateGrowSetAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<LogHandle>("seed")).Id, (await _ann.CreateLogAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<RecordHandle>("seed")).Id, (await _ann.CreateRecordAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<RegisterHandle>("seed")).Id, (await _ann.CreateRegisterAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<SequenceHandle>("seed")).Id, (await _ann.CreateSequenceAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<SetHandle>("seed")).Id, (await _ann.CreateSetAsync(setOptions, forOriginals: false)).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<SpaceHandle>("seed")).Id, (await _ann.CreateSpaceAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<SpaceHandle>("seed")).Id, (await _ann.CreateSpaceAsync(spaceOptions)).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<TextHandle>("seed")).Id, (await _ann.CreateTextAsync("seed")).Id);
        Assert.Equal((await _ann.Objects.CreateAsync<CounterHandle>("seed")).Id, (await _ann.CreateAsync(CounterPayloads.Create("seed"))).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task CreateSetAsync_with_options_makes_a_set_of_the_chosen_TypeScript_version()
    {
        var options = new SetOptions { Seed = "a line\n" };
        var set = await _ann.CreateSetAsync(options, OriginalVersion.D3c0937);
        Assert.Equal(SetType.Id, set.Object.TypeId);
        Assert.Equal(set.Id, (await _ann.CreateSetAsync(options)).Id);
        Assert.NotEqual(set.Id, (await _ann.CreateSetAsync(options, OriginalVersion.Newest)).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Former_create_methods_apply_initial_contents_and_permissions()
    {
        Assert.Equal(5, await (await _ann.CreateCounterAsync(initial: 5)).ValueAsync());
        Assert.Equal("draft", await (await _ann.CreateRegisterAsync("title", "draft")).ValueAsync());
        Assert.Equal("Home", await (await _ann.CreateRecordAsync(Literal.Map.Of(("title", "Home")))).ValueAsync("title"));
        Assert.True(await (await _ann.CreateGrowSetAsync(["a"])).ContainsAsync("a"));

        var team = await _ann.CreateCapabilitiesAsync("seed", Permissions);
        await team.AddIdentityAsync(_bob.PublicKey);
        var text = await _ann.CreateTextAsync(team.RequireAll("write"));
        await text.Object.AdvanceReferenceAsync();
        await text.InsertAsync(0, "by Ann");
        _bob.AddPeer(_ann.Address());
        var copy = await _bob.OpenTextAsync(text.Id);
        await Eventually.Holds(async () => await copy.TextAsync() == "by Ann", "Bob has Ann's text");
        Assert.Contains("'write'", (await Assert.ThrowsAsync<HhsException>(() => copy.InsertAsync(0, "by Bob"))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Former_open_and_follow_methods_return_the_object_for_each_type()
    {
        await AssertOpensAsync(await _ann.CreateCapabilitiesAsync(Permissions), _ann.OpenCapabilitiesAsync, _ann.FollowCapabilitiesAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateCounterAsync(), _ann.OpenCounterAsync, _ann.FollowCounterAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateGrowSetAsync(), _ann.OpenGrowSetAsync, _ann.FollowGrowSetAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateLogAsync(), _ann.OpenLogAsync, _ann.FollowLogAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateRecordAsync(), _ann.OpenRecordAsync, _ann.FollowRecordAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateRegisterAsync(), _ann.OpenRegisterAsync, _ann.FollowRegisterAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateSequenceAsync(), _ann.OpenSequenceAsync, _ann.FollowSequenceAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateSetAsync(), _ann.OpenSetAsync, _ann.FollowSetAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateSpaceAsync(), _ann.OpenSpaceAsync, _ann.FollowSpaceAsync, handle => handle.Id);
        await AssertOpensAsync(await _ann.CreateTextAsync(), _ann.OpenTextAsync, _ann.FollowTextAsync, handle => handle.Id);

        static async Task AssertOpensAsync<THandle>(
            THandle made, Func<ContentHash, Task<THandle>> open, Func<ContentHash, CancellationToken, Task<THandle>> follow, Func<THandle, ContentHash> idOf)
        {
            var id = idOf(made);
            Assert.Equal(id, idOf(await open(id)));
            Assert.Equal(id, idOf(await follow(id, Cancel)));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_older_CreatePrivate_and_PrivateMapAsync_style_methods_still_create_encrypted_objects()
    {
        ObjectHandle[] made =
        [
            await _ann.CreatePrivateAsync(CounterPayloads.Create("seed")),
            (await _ann.CreatePrivateCounterAsync()).Object,
            (await _ann.CreatePrivateGrowSetAsync()).Object,
            (await _ann.CreatePrivateLogAsync()).Object,
            (await _ann.CreatePrivateRecordAsync()).Object,
            (await _ann.CreatePrivateRegisterAsync()).Object,
            (await _ann.CreatePrivateSequenceAsync()).Object,
            (await _ann.CreatePrivateSetAsync()).Object,
            (await _ann.CreatePrivateTextAsync()).Object,
            (await (await _ann.PrivateMapAsync<string>("map")).RecordAsync()).Object,
            (await (await _ann.PrivateListAsync<string>("list")).Items.RecordAsync()).Object,
            (await (await _ann.PrivateLogAsync<string>("log")).LogAsync()).Object,
        ];
        foreach (var handle in made) Assert.True((await handle.StatusAsync()).IsPrivate, handle.TypeId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_older_NameAsync_ObjectsAsync_and_DropAsync_methods_still_name_list_and_delete_an_object()
    {
        var set = await _ann.CreateSetAsync();
        await _ann.NameAsync(set.Id, "tags");
        Assert.Equal(set.Id, await _ann.IdOfAsync("tags"));
        Assert.Equal([(set.Id, 1L)], await _ann.ObjectsAsync());

        await _ann.DropAsync(set.Id);
        Assert.Empty(await _ann.ObjectsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Former_peer_methods_connect_block_and_set_an_allow_list()
    {
        var set = await _ann.CreateSetAsync();
        await _ann.OfferToAsync(set.Id, new Audience.Keys([_bob.KeyId]));
        Assert.Equal([_bob.KeyId], Assert.IsType<Audience.Keys>(await _ann.AudienceAsync(set.Id)).KeyIds);
        Assert.Empty(_ann.Doors);
        Assert.Empty(await _ann.HostedAsync());

        _bob.AddPeer(new(_ann.KeyId.Hash, Assert.Single(_ann.Listening)));
        await _bob.OpenSetAsync(set.Id);
        Assert.Equal(_ann.KeyId, Assert.Single(await _bob.PeersAsync()).KeyId);

        _ann.Block(_bob.KeyId);
        Assert.Equal([_bob.KeyId], await _ann.BlockedAsync());
        _ann.Unblock(_bob.KeyId);
        Assert.Empty(await _ann.BlockedAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_older_TakePartAsync_PartsAsync_and_DropPartAsync_methods_still_fetch_list_and_delete_a_partial_copy()
    {
        var log = await _ann.CreateLogAsync();
        await log.AppendAsync("record");
        _bob.AddPeer(_ann.Address());

        Assert.Equal(1, await new LogHandle(await _bob.TakePartAsync(log.Id, "last 1", [_ann.KeyId])).CountAsync());
        Assert.Equal([new(log.Id, "last 1")], await _bob.PartsAsync());
        Assert.Empty(_bob.ChangesSetAside(log.Id));
        await _bob.DropPartAsync(log.Id);
        Assert.Empty(await _bob.PartsAsync());
        Assert.Equal(1, await new LogHandle(await _bob.OpenByStateAsync(log.Id, [_ann.KeyId])).CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Former_device_methods_add_name_and_revoke_a_device_and_replace_the_recovery_phrase()
    {
        await using var devices = new Devices();
        var (laptop, phone) = (await devices.NewAsync(), await devices.NewAsync());
        var diary = await Devices.TextAsync(laptop, "diary", "zebras");
        string words = (await laptop.WordsAsync())!;
        await laptop.ForgetWordsAsync();
        Assert.Null(await laptop.WordsAsync());

        await Devices.CarryAsync(laptop, phone);
        Assert.Equal([diary], await phone.AddDeviceAsync(words));
        await Devices.CarryAsync(phone, laptop);
        await laptop.NameDeviceAsync(phone.KeyId, "phone");
        Assert.Contains(await laptop.DevicesAsync(), device => device.Key == phone.KeyId && device.Name == "phone");
        Assert.Equal([diary], await laptop.RemoveDeviceAsync(words, phone.KeyId));
        Assert.NotNull(Assert.Single(await laptop.UseNewWordsAsync(await laptop.NewWordsAsync(), move: true)).MovedTo);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_older_member_methods_still_name_a_user_of_an_encrypted_text_and_find_nothing_to_restore_after_the_removal()
    {
        var diary = (await _ann.CreatePrivateTextAsync()).Object;
        await diary.AddMemberAsync(await _bob.CardAsync());
        var bob = (await diary.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person;
        await _ann.NamePersonAsync(bob, "Bob");
        Assert.Contains(await diary.MembersAsync(), member => member.Name == "Bob");

        var removal = await diary.RemoveMemberAsync(bob);
        Assert.Empty((await _ann.PreviewRestoreTextsAsync(diary.Id, removal)).Back);
        Assert.Empty((await _ann.RestoreTextsAsync(diary.Id, removal)).Back);
    }
}
