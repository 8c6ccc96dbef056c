using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Waits until a peer that a new invitation names has all that a guest needs: the object, its permissions and its attachments.</summary>
/// <remarks>The app may close as soon as it has the invitation, for example when the user switches to a messenger.</remarks>
/// <param name="host">The device.</param>
/// <param name="objects">The host that runs the objects.</param>
internal sealed class InvitationDelivery(IDeviceHost host, IObjectHost objects)
{
    /// <summary>The time that the peers get for each object.</summary>
    public TimeSpan Timeout { get; init; } = host.PeerTimeout > TimeoutMin ? host.PeerTimeout : TimeoutMin;

    /// <summary>The manager that uploads the attachments, or null to leave them to the background work.</summary>
    public AttachmentManager? Attachments { get; init; }

    /// <summary>
    /// Creates a test of whether peers have received an object as it is now. Without one, the wait needs a moment in which no entry is unconfirmed.
    /// </summary>
    public Func<ContentHash, Func<Task<bool>>>? CreateReceiptTest { get; init; }

    /// <summary>Waits. It returns at once if the invitation names only this device.</summary>
    /// <exception cref="HhsException">No peer has confirmed the data in time, and a guest could not get it from this device either.</exception>
    public async Task RunAsync(ObjectInvitation invitation, CancellationToken cancel)
    {
        ContentHash[] others = [.. invitation.Peers.Select(peer => peer.KeyId).Where(key => key != host.Identity.KeyId.Hash)];
        if (others.Length == 0) return;
        var status = await new ObjectHandle(objects, invitation.Object).StatusAsync(cancel).ConfigureAwait(false);
        if (status.Part is not null) return;
        bool isReachable = others.Length < invitation.Peers.Count || invitation.Trackers.Count > 0;
        IReadOnlyList<ContentHash> needed = [];
        await host.WithStoreAsync(() => needed = ObjectNeeds.WithDependencies([invitation.Object], host.Journal), cancel).ConfigureAwait(false);
        foreach (var id in needed)
        {
            var sending = SendAsync(new(objects, id), others, isReachable, cancel);
            await WaitNotice.AwaitAsync(sending, objects, () => $"a peer of the invitation, such as the relay, to confirm object {id}", cancel)
                .ConfigureAwait(false);
        }
        if (Attachments is null) return;
        var uploading = UploadAsync(Attachments, invitation.Object, cancel);
        await WaitNotice.AwaitAsync(uploading, objects, () => $"the upload of the attachments of object {invitation.Object}", cancel).ConfigureAwait(false);
    }

    private async Task SendAsync(ObjectHandle handle, ContentHash[] peers, bool isReachable, CancellationToken cancel)
    {
        int entries = (await handle.StatusAsync(cancel).ConfigureAwait(false)).Entries;
        var (test, isReceived) = (CreateReceiptTest?.Invoke(handle.Id), false);
        var wait = new SyncWait(SyncGoal.PeerHasOurs)
        {
            Keys = peers,
            Timeout = Timeout,
            ShouldStopAsync = async _ => isReceived = test is not null && await test().ConfigureAwait(false),
        };
        if (await wait.WaitAsync(handle, cancel).ConfigureAwait(false) || isReceived) return;
        // No peer ever catches up while an object is written continuously, so the timeout then proves nothing.
        bool isBusy = test is null && (await handle.StatusAsync(cancel).ConfigureAwait(false)).Entries > entries;
        string problem = $"no connected peer has confirmed all of object {handle.Id}";
        if (!isReachable && !isBusy)
            throw new HhsException(new(RejectCode.TimedOut, $"an invitation would not work yet: {problem}. Check the connection, and invite again"));
        objects.Warn($"{problem}, so the invitation works only while this device is online, or after it has synced");
    }

    private async Task UploadAsync(AttachmentManager attachments, ContentHash id, CancellationToken cancel)
    {
        int left = (await attachments.LocalOnlyAsync(id, cancel).WaitAsync(cancel).ConfigureAwait(false)).Count;
        if (left > 0) objects.Warn($"no peer has {left} of the attachments of object {id}, so guests get those only while this device is online");
    }

    private static readonly TimeSpan TimeoutMin = TimeSpan.FromSeconds(30);
}
