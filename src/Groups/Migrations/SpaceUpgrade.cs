using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>An owner's upgrade of a space with rules to a group. Source: docs/protocol/groups.md#upgrading-a-space.</summary>
/// <remarks>
/// It stores the group's first entry as a <i>draft</i>, has the members admitted, writes the notice, and then follows it like every member.
/// The notice ends all writing in the space, so it comes only after the sealer has proved to work. From then on, a restart finishes the upgrade by itself.
/// </remarks>
/// <param name="device">The owner's device.</param>
/// <param name="space">The space.</param>
internal sealed class SpaceUpgrade(Device device, ObjectHandle space)
{
    private readonly SpaceFollower _follower = new(device, space);

    /// <summary>Syncs the space, and returns true if it has no notice yet.</summary>
    /// <exception cref="HhsException">This device may not write the notice.</exception>
    public async Task<bool> IsNewAsync(CancellationToken cancel)
    {
        await device.PrivateIndex.Home.Fetch.CatchUpAsync([space.Id]).WaitAsync(cancel).ConfigureAwait(false);
        if (await _follower.HasNoticeAsync(cancel).ConfigureAwait(false)) return false;

        var card = new DeviceUser(Journal, Host.Identity).Known?.Card;
        var members = await space.MembersAsync(cancel).ConfigureAwait(false);
        if (!members.Any(member => member.Right == MemberRight.Own && member.Person == card?.Person.KeyId && member.Devices.Contains(card.Device.KeyId)))
            throw HhsException.Invalid("only an owner may upgrade a space");
        if ((await space.StatusAsync(cancel).ConfigureAwait(false)).WaitingForKey > 0)
            throw HhsException.Invalid("this device cannot decrypt some of the space's changes yet. Try again when another member has been online");
        return true;
    }

    /// <summary>The sealer of an earlier attempt's draft, or null.</summary>
    public KeyId? DraftSealer => Draft is { } draft ? ((Request.Create)GroupCreate.TryRead(draft.Payload)!.Body).Sealer : null;

    /// <summary>Stores a draft, unless there is one with that sealer, and creates its group.</summary>
    public async Task<ObjectHandle> DraftAsync(KeyId sealer, Func<Literal.Map> create)
    {
        if (DraftSealer != sealer) await DeleteDraftAsync(kept: null).ConfigureAwait(false);
        await Host.WithStoreAsync(() =>
        {
            if (Draft is null) Journal.PutSetting(StoreKeys.UpgradeDraft + space.Id, JsonText.Write(create()));
        }).ConfigureAwait(false);
        var draft = Draft!;
        await _follower.FetchAsync(draft.Hash).ConfigureAwait(false);
        if (!Journal.Contains(draft.Hash, draft.Hash)) await Host.ImportAsync(draft.Hash, [draft]).ConfigureAwait(false);
        return await Host.FollowAsync(draft.Hash).ConfigureAwait(false);
    }

    /// <summary>Has the members admitted, and writes the notice, unless another owner was faster.</summary>
    public async Task AnnounceAsync(ObjectHandle group, CancellationToken cancel)
    {
        byte[] text = await space.AskAsync<byte[]>(new SpaceQueries.GetBase(group.Id), null, cancel).ConfigureAwait(false);
        if (text.Length >= GroupLimits.PiecesMax * (long)GroupLimits.PieceBytes || BaseCodec.TryRead(text) is null)
            throw HhsException.Invalid("the space's items do not fit into a group");
        await _follower.AdmitAllAsync(group, cancel).ConfigureAwait(false);
        if (!await _follower.HasNoticeAsync(cancel).ConfigureAwait(false))
            await space.ApplyAsync(new MoveMessages.Move(group.Id), cancel).ConfigureAwait(false);
    }

    /// <summary>Follows the notice, and waits until a connected peer has it.</summary>
    public async Task<ObjectHandle> FinishAsync(CancellationToken cancel)
    {
        var group = await _follower.FollowAsync(GroupWait.DefaultTimeout, cancel).ConfigureAwait(false);
        await DeleteDraftAsync(kept: group.Id).ConfigureAwait(false);
        var upload = new SyncWait(SyncGoal.PeerHasOurs) { Timeout = Host.PeerTimeout, TimeoutWithoutPeers = TimeSpan.Zero };
        await upload.WaitAsync(space, cancel).ConfigureAwait(false);
        await upload.WaitAsync(group, cancel).ConfigureAwait(false);
        return group;
    }

    /// <summary>Warns of each member of the space who has a lower right in the group.</summary>
    public async Task WarnOfLossesAsync(ObjectHandle group, CancellationToken cancel)
    {
        var admitted = await group.AllPeopleAsync(cancel).ConfigureAwait(false);
        foreach (var member in (await space.AllPeopleAsync(cancel).ConfigureAwait(false)).Persons)
        {
            var right = admitted.Member(member.Person)?.Right ?? Right.None;
            if (right >= member.Right) continue;
            group.Host.Runtime.Warn(right == Right.None
                ? $"{member.Person} is not in the group: a member who is shut out and an always-on sealer stay out. If that is wrong, invite the person"
                : $"{member.Person} is only a manager of the group: making a further owner needs your recovery phrase");
        }
    }

    private IDeviceHost Host => device.Host;

    private IJournal Journal => Host.Journal;

    private Entry? Draft => Journal.TryGetSetting(StoreKeys.UpgradeDraft + space.Id, out var text) && LiteralReader.TryRead(text.Span, out var payload, out _)
        ? Entry.Make(payload, Position.Empty)
        : null;

    private async Task DeleteDraftAsync(ContentHash? kept)
    {
        if (Draft is not { } draft) return;
        if (draft.Hash != kept) await device.DropAsync(draft.Hash).ConfigureAwait(false);
        await Host.WithStoreAsync(() => Journal.PutSetting(StoreKeys.UpgradeDraft + space.Id, null)).ConfigureAwait(false);
    }
}
