using Hhs.Actors.Node;
using Hhs.Model.Identity;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A manager changes her mind while her first request waits for the sealer.</summary>
public sealed class GroupQueuedRequestTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_call_is_refused_if_a_queued_request_would_undo_it()
    {
        var relay = await StoringRelayAsync();
        var (ann, max) = (Start("ann", relay), Start("max"));
        var club = await OpenAsync(ann.Groups);
        var handle = await ann.FollowAsync(club.Id, Cancel);
        string bob = (await AdmitAsync(club, Start("bob").Groups)).Me, eve = (await AdmitAsync(club, Start("eve").Groups)).Me;
        string leaving = (await AdmitAsync(club, max.Groups)).Me;
        await club.RemoveAsync(eve, cancel: Cancel);
        await relay.DisposeAsync();

        await CancelledAsync("the sealer", cancel => handle.AddKnownMemberAsync(KeyId.Parse(eve), cancel: cancel));
        await RefusedAsync(Queued, () => club.RemoveAsync(eve, cancel: Cancel));
        await RefusedAsync(Queued, () => handle.RemoveMemberAsync(KeyId.Parse(eve), Cancel));

        await CancelledAsync("the sealer", cancel => club.SetRightAsync(bob, MemberRight.Manage, cancel: cancel));
        await RefusedAsync(Queued, () => club.SetRightAsync(bob, MemberRight.Write, cancel: Cancel));
        await CancelledAsync("the sealer", cancel => club.RemoveAsync(bob, cancel: cancel));

        var card = await max.Devices.CardAsync(Cancel);
        await CancelledAsync("the sealer", cancel => club.RemoveAsync(leaving, cancel: cancel));
        await RefusedAsync(Queued, () => club.SetRightAsync(leaving, MemberRight.Write, cancel: Cancel));
        await RefusedAsync(Queued, () => handle.AddKnownMemberAsync(KeyId.Parse(leaving), cancel: Cancel));
        await RefusedAsync(Queued, () => handle.AddMemberAsync(card, MemberRight.Write, Cancel));
    }

    private const string Queued = "an earlier change";
}
