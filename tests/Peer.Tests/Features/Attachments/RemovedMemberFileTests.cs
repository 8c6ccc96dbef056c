using System.Text;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>Ann and Eve upload files to a relay that allows both keys. It has room for 160 pieces of attachments.</summary>
[Trait("Category", "Long")]
public sealed class RemovedMemberFileTests : IAsyncLifetime
{
    private static readonly RelayQuotaSettings Quotas = new() { BytesMax = 200 * PieceCodec.EncryptedBytes };

    private readonly MemoryJournal _store = new();
    private HhsNode _ann = null!, _eve = null!, _relay = null!;
    private ObjectHandle _group = null!;

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        _eve = await HhsNode.StartAsync(new() { Introduce = false });
        _group = (await _ann.Map<string>("forum", isPrivate: true).RecordAsync()).Object;
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        await _eve.DisposeAsync();
        await _relay.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_members_files_leave_room_for_the_others_also_after_a_restart()
    {
        await StartRelayAsync(Quotas);
        await JoinAsync();
        await RemoveEveAsync();
        await RelayKnowsAsync(removals: 1);

        Assert.Equal(TransferOutcome.Whole, await OfferAsync(_eve, pieces: 40));
        Assert.Equal(TransferOutcome.Declined, await OfferAsync(_eve, pieces: 100));
        await _relay.DisposeAsync();
        await StartRelayAsync(Quotas);
        Assert.Equal(TransferOutcome.Declined, await OfferAsync(_eve, pieces: 100));
        Assert.Equal(TransferOutcome.Whole, await OfferAsync(_ann, pieces: 100));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true, true, true), InlineData(false, false, true), InlineData(true, false, false)]
    public async Task A_removed_members_files_are_accepted_if_they_could_belong_to_another_object(bool isPrivate, bool isMember, bool isAccepted)
    {
        await StartRelayAsync(Quotas);
        var other = (await _ann.Map<string>("photos", isPrivate: isPrivate).RecordAsync()).Object;
        await _ann.Map<string>("photos", isPrivate: isPrivate).PutAsync("title", "Holidays");
        if (!isPrivate) await other.InviteAsync();
        if (isMember) await other.AddMemberAsync(await _eve.Devices.CardAsync(), MemberRight.Write);
        await new SyncWait(SyncGoal.PeerHasOurs) { Keys = [_relay.KeyId.Hash] }.WaitAsync(other);
        if (isPrivate) await Eventually.Holds(() => KnowsMembers(), "the relay has read the members");
        await JoinAsync();
        await RemoveEveAsync();
        await RelayKnowsAsync(removals: 1);
        await _relay.DisposeAsync();
        await StartRelayAsync(Quotas);

        Assert.Equal(isAccepted ? TransferOutcome.Whole : TransferOutcome.Declined, await OfferAsync(_eve, pieces: 120));

        bool KnowsMembers() => _store.TryGetSetting(StoreKeys.RelayRemoved + other.Id, out var text)
            && Encoding.UTF8.GetString(text.Span).Contains(_eve.KeyId.ToString(), StringComparison.Ordinal) == isMember;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_is_added_again_may_use_all_the_room()
    {
        await StartRelayAsync(Quotas);
        await JoinAsync();
        await RemoveEveAsync();
        await RelayKnowsAsync(removals: 1);
        await _group.AddMemberAsync(await _eve.Devices.CardAsync(), MemberRight.Write);
        await RelayKnowsAsync(removals: 0);

        Assert.Equal(TransferOutcome.Whole, await OfferAsync(_eve, pieces: 120));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Adding_and_removing_the_card_of_a_device_that_never_took_part_does_not_limit_it()
    {
        await StartRelayAsync(Quotas);
        await _group.AddMemberAsync(await _eve.Devices.CardAsync(), MemberRight.Write);
        await RemoveEveAsync();

        Assert.Equal(TransferOutcome.Whole, await OfferAsync(_eve, pieces: 120));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_quota_for_each_key_replaces_the_limit_for_removed_members()
    {
        await StartRelayAsync(Quotas with { BytesPerKeyMax = Quotas.BytesMax });
        await JoinAsync(tracksMembers: false);
        await RemoveEveAsync();

        Assert.Equal(TransferOutcome.Whole, await OfferAsync(_eve, pieces: 120));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private async Task StartRelayAsync(RelayQuotaSettings quotas)
    {
        _relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")],
            Introduce = false,
            Store = _store,
            Relay = new() { Enabled = true, Allow = [_ann.KeyId, _eve.KeyId], Quotas = quotas },
        });
        foreach (var device in (HhsNode[])[_ann, _eve])
        {
            device.Peers.Add(_relay.Address());
            await Eventually.Holds(async () => (await _relay.Peers.ListAsync()).Any(peer => peer.KeyId == device.KeyId), "the relay lists the device");
            await Eventually.Holds(async () => (await device.AttachmentPeers.PersistentPeersAsync(Cancel)).Contains(_relay.KeyId), "it is connected");
        }
    }

    private async Task JoinAsync(bool tracksMembers = true)
    {
        // Joining leaves an empty object behind. Until the relay has read it, Eve's files could belong to it.
        var own = (await _eve.Map<string>("forum", isPrivate: true).RecordAsync()).Object;
        if (tracksMembers) await Eventually.Holds(() => _store.TryGetSetting(StoreKeys.RelayRemoved + own.Id, out _), "the relay has read it");
        string invitation = await _ann.Map<string>("forum", isPrivate: true).InviteAsync(MemberRight.Write);
        await _eve.Map<string>("forum", isPrivate: true).JoinAsync(invitation);
        await Eventually.Holds(async () => (await _group.MembersAsync()).Count == 2, "Eve has joined");
    }

    private async Task RemoveEveAsync()
    {
        await _group.RemoveMemberAsync(await _eve.Devices.PersonIdAsync());
        await new SyncWait(SyncGoal.PeerHasOurs) { Keys = [_relay.KeyId.Hash] }.WaitAsync(_group);
    }

    private Task RelayKnowsAsync(int removals) =>
        Eventually.Holds(() => AccessLists().Count(text => !text.StartsWith('|')) == removals, "the relay has read the members");

    private IEnumerable<string> AccessLists() => _store.Settings(StoreKeys.RelayRemoved).Select(setting => Encoding.UTF8.GetString(setting.Value.Span));

    private async Task<TransferOutcome> OfferAsync(HhsNode device, int pieces)
    {
        var file = await Unkept.FilesOf(device.Runtime.Host).AddAsync(new MemoryStream(new byte[pieces * PieceCodec.Bytes]), "photo.jpg");
        var outcome = (await device.AttachmentPeers.OfferAsync(file.Id, _relay.KeyId, Cancel)).Outcome;
        // The pieces that arrived before the refusal take room until the relay drops them.
        if (outcome == TransferOutcome.Declined) await Eventually.Holds(() => _store.BytesOf(file.Id) == 0, "the relay has dropped the file");
        return outcome;
    }
}
