using System.Collections.Concurrent;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Redeemer of access invitations. It makes this device a member of a private object, and remembers the reason if that fails.</summary>
/// <remarks>An invitation's secret is stored until it is used, so joining continues after a restart.</remarks>
internal sealed class InvitationRedeemer(IDeviceHost host)
{
    // The latest attempt to join each object. The dictionary is its own lock.
    private readonly Dictionary<ContentHash, (Task Done, CancellationTokenSource End)> _attempts = [];
    private readonly ConcurrentDictionary<ContentHash, InvitationJoin> _running = [];

    /// <summary>The objects for which an unused invitation is stored.</summary>
    public IReadOnlyList<ContentHash> Pending =>
        [.. host.Journal.Settings(StoreKeys.Link).Select(stored => ContentHash.Parse(stored.Key.AsSpan(StoreKeys.Link.Length)))];

    /// <summary>Refuses an expired invitation before anything is downloaded. A device that has the object may be a member, and is checked later.</summary>
    public static void RequireUnexpired(ObjectInvitation invitation, IJournal journal, DateTimeOffset now)
    {
        if (invitation.Link is not { } link || InvitationSecret.WhyExpired(link, now) is not { } why) return;
        if (!journal.Contains(invitation.Object, invitation.Object)) throw new HhsException(why);
    }

    /// <summary>Waits until an object has arrived. With an invitation's secret, it also makes this device a member. The secret is not stored.</summary>
    /// <exception cref="HhsException">The invitation does not give this device access.</exception>
    public Task JoinAsync(ObjectHandle handle, SecretKey? link, CancellationToken cancel) => link is null
        ? WaitNotice.AwaitAsync(handle.WhenHereAsync(cancel), handle.Host, () => InvitationJoin.DescribeSource(handle.Root) + Trouble, cancel)
        : RunAsync(handle.Root, new(host, handle, link), cancel);

    /// <summary>Works like <see cref="JoinAsync"/>, but a member who opens an invitation again waits for no peer.</summary>
    public async Task JoinUnlessMemberAsync(ObjectHandle handle, SecretKey? link, CancellationToken cancel)
    {
        if (link is not null && await new InvitationJoin(host, handle, link).IsDoneAsync(cancel).ConfigureAwait(false)) return;
        await JoinAsync(handle, link, cancel).ConfigureAwait(false);
    }

    /// <summary>Stores an invitation's secret, replacing any earlier one, and joins in the background. The object's log may arrive much later.</summary>
    public void Begin(ObjectHandle handle, SecretKey link)
    {
        Cancel(handle.Root);
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        host.Journal.PutSetting(StoreKeys.Link + handle.Root, Mask(seed, handle.Root));
        if (ReportedRefusalFor(handle.Root) is not null) host.Journal.PutSetting(StoreKeys.LinkRefusalReported + handle.Root, null);
        if (RefusalFor(handle.Root) is not null) host.Journal.PutSetting(StoreKeys.LinkRefused + handle.Root, null);
        Resume(handle);
    }

    /// <summary>Joins an object in the background, if an invitation is stored for it and no attempt is running.</summary>
    public void Resume(ObjectHandle handle)
    {
        if (!Pending.Contains(handle.Root)) return;
        lock (_attempts)
        {
            if (AttemptFor(handle.Root) is { IsCompleted: false }) return;
            var end = new CancellationTokenSource();
            _attempts[handle.Root] = (Task.Run(() => AttemptAsync(handle, end.Token)), end);
        }
    }

    /// <summary>
    /// Cancels the background attempt to join an object. Call it when the object is deleted, because a waiting attempt would download the object again.
    /// </summary>
    public void Cancel(ContentHash id)
    {
        lock (_attempts) if (_attempts.Remove(id, out var attempt)) _ = attempt.End.CancelAsync();
    }

    /// <summary>
    /// Waits until an object has arrived. For a private object, it then waits until this device can read it, or until joining and syncing
    /// have finished without giving it access.
    /// </summary>
    /// <exception cref="HhsException">The invitation does not give this device access.</exception>
    public async Task WaitForAccessAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        bool mayBeWaiting = handle.TypeId == GroupType.Id || AttemptFor(handle.Root) is not null;
        if (mayBeWaiting && await TryWaitForGroupAsync(handle, cancel).ConfigureAwait(false)) return;
        if (handle.TypeId is not ("" or PrivateType.Id)) return;
        // A running attempt reports its own wait.
        var arrival = AttemptFor(handle.Root) is { IsCompleted: false } ? handle.WhenHereAsync(cancel) : JoinAsync(handle, null, cancel);
        await arrival.ConfigureAwait(false);
        if (await TryWaitForGroupAsync(handle, cancel).ConfigureAwait(false)) return;
        if (handle.TypeId == PrivateType.Id) Resume(handle);
        // Poll while the object is still unreadable. Give up only after two polls in a row find no sync or join in progress, because a peer
        // may be just about to announce the entry that makes this device a member.
        for (int idle = 0; handle.TypeId == PrivateType.Id && idle < 2;)
        {
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
            idle = await IsInProgressAsync(handle, cancel).ConfigureAwait(false) ? 0 : idle + 1;
            handle.TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        }
        if (handle.TypeId != PrivateType.Id) await FinishAsync(handle, cancel).ConfigureAwait(false);
        else if (RefusalFor(handle.Root) is { } refusal) throw refusal;
    }

    /// <summary>Waits until the background attempt to join an object has ended. If that needs a peer that stays away, it warns and returns.</summary>
    /// <exception cref="HhsException">The invitation does not give this device access.</exception>
    public async Task WaitForJoinAsync(ObjectHandle handle, SecretKey link, CancellationToken cancel)
    {
        var time = handle.Host.Time;
        long lastProgress = time.GetTimestamp();
        while (AttemptFor(handle.Root) is { IsCompleted: false } attempt)
        {
            await Task.WhenAny(attempt, Task.Delay(PollInterval, time, cancel)).ConfigureAwait(false);
            if (cancel.IsCancellationRequested) throw WaitNotice.Cancelled($"the membership in object {handle.Root}", null, cancel);
            if (await CanProceedAsync(handle, link.KeyId, CancellationToken.None).ConfigureAwait(false)) lastProgress = time.GetTimestamp();
            bool isConnected = await host.IsConnectedAsync().ConfigureAwait(false);
            if (time.GetElapsedTime(lastProgress) < (isConnected ? ConnectedTimeout : OfflineTimeout)) continue;
            bool isReadable = handle.TypeId is not ("" or PrivateType.Id);
            string state = isReadable ? "has not used the new invitation to" : "is no member of";
            handle.Host.Runtime.Warn($"this device {state} object {handle.Root} yet. It joins as soon as a peer that has the invitation is connected{Trouble}");
            return;
        }
        await WhenJoinedAsync(handle.Root, cancel).ConfigureAwait(false);
    }

    /// <summary>Waits without a timeout until the background attempt to join an object has ended.</summary>
    /// <exception cref="HhsException">The invitation does not give this device access.</exception>
    public async Task WhenJoinedAsync(ContentHash id, CancellationToken cancel)
    {
        await WhenEndedAsync(id, cancel).ConfigureAwait(false);
        if (RefusalFor(id) is not { } refusal) return;
        await host.WithStoreAsync(() => host.Journal.PutSetting(StoreKeys.LinkRefusalReported + id, ReadOnlyMemory<byte>.Empty), cancel).ConfigureAwait(false);
        throw refusal;
    }

    /// <summary>Waits for the background attempt to join an object that is in sync, unless its invitation has not arrived.</summary>
    public async Task FinishAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (AttemptFor(handle.Root) is not { IsCompleted: false } attempt || StoredLink(handle.Root) is not { } link) return;
        if (await CanProceedAsync(handle, link.KeyId, cancel).ConfigureAwait(false)) await Task.WhenAny(attempt).WaitAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the reason why an invitation has not made this device a member of an object, or null if it has used none.</summary>
    public HhsException? Explain(ContentHash id) => RefusalFor(id) ?? (StoredLink(id) is null ? null : new(AccessErrors.NotAMember, StillJoining + Trouble));

    /// <summary>Returns the refusal of the last invitation to an object, if the joining call has thrown it. Otherwise it returns null.</summary>
    public HhsException? ReportedRefusalFor(ContentHash id) => host.Journal.TryGetSetting(StoreKeys.LinkRefusalReported + id, out _) ? RefusalFor(id) : null;

    /// <inheritdoc cref="InvitationJoin.DescribeTrouble"/>
    public string Trouble => InvitationJoin.DescribeTrouble(host);

    private async Task RunAsync(ContentHash id, InvitationJoin join, CancellationToken cancel)
    {
        _running[id] = join;
        try
        {
            await join.RunAsync(cancel).ConfigureAwait(false);
        }
        finally
        {
            _running.TryRemove(new(id, join));
        }
    }

    private async Task WhenEndedAsync(ContentHash id, CancellationToken cancel)
    {
        while (AttemptFor(id) is { IsCompleted: false } attempt)
        {
            await ((Task)Task.WhenAny(attempt)).WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancel.IsCancellationRequested)
                throw WaitNotice.Cancelled(_running.GetValueOrDefault(id)?.Awaited ?? InvitationJoin.DescribeSource(id), null, cancel);
        }
        if (AttemptFor(id) is { IsFaulted: true } failed) await failed.ConfigureAwait(false);
    }

    // Returns false for another object.
    private async Task<bool> TryWaitForGroupAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (!await GroupWait.IsKnownGroupAsync(handle, cancel).ConfigureAwait(false)) return false;
        if (await GroupWait.HasItemsAsync(handle, cancel).ConfigureAwait(false)) return true;
        Resume(handle);
        await WhenEndedAsync(handle.Root, cancel).ConfigureAwait(false);
        if (RefusalFor(handle.Root) is { } refusal) throw refusal;
        await new SyncWait(SyncGoal.WeHaveTheirs) { TimeoutWithoutPeers = TimeSpan.Zero }.WaitAsync(handle, cancel).ConfigureAwait(false);
        handle.TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        return true;
    }

    // Completes when this device is a member, or the stored invitation has been refused.
    private async Task AttemptAsync(ObjectHandle handle, CancellationToken replaced)
    {
        var id = handle.Root;
        if (!host.Journal.TryGetSetting(StoreKeys.Link + id, out var stored)) return;
        string? reason = null;
        try
        {
            await JoinUnlessMemberAsync(handle, SecretKey.FromSeed(Mask(stored.Span, id)), replaced).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            reason = refused.Why.Detail;
        }
        await host.WithStoreAsync(() =>
        {
            // A newer invitation may have been stored in the meantime, possibly by another cluster node.
            // In that case record nothing, because the newer invitation gets its own attempt to join.
            if (!host.Journal.TryGetSetting(StoreKeys.Link + id, out var now) || !now.Span.SequenceEqual(stored.Span)) return;
            if (reason is not null) host.Journal.PutSetting(StoreKeys.LinkRefused + id, Encoding.UTF8.GetBytes(reason));
            host.Journal.PutSetting(StoreKeys.Link + id, null);
        }, replaced).ConfigureAwait(false);
    }

    private SecretKey? StoredLink(ContentHash id) =>
        host.Journal.TryGetSetting(StoreKeys.Link + id, out var stored) ? SecretKey.FromSeed(Mask(stored.Span, id)) : null;

    // Returns true if a peer is sending the object, or has sent the entry that opens the invitation.
    private static async Task<bool> CanProceedAsync(ObjectHandle handle, KeyId link, CancellationToken cancel)
    {
        try
        {
            var progress = await handle.ProgressAsync(cancel).ConfigureAwait(false);
            if (!progress.IsSynced) return progress.Peers > 0;
            return (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link) is not null;
        }
        catch (HhsException)   // The object has not arrived. The attempt itself reports any other error.
        {
            return false;
        }
    }

    private HhsException? RefusalFor(ContentHash id) =>
        host.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out var reason)
            ? new(AccessErrors.NotAMember, DescribeRefusal(Encoding.UTF8.GetString(reason.Span)))
            : null;

    private static string DescribeRefusal(string refusal) => refusal.Contains("is not open any more", StringComparison.Ordinal)
        ? "the invitation is used up or revoked, so this device is no member: ask for a new one"
        : $"the invitation does not give this device access: {refusal}";

    // Encrypts or decrypts an invitation's secret with the device's key.
    // The store itself has no passphrase, but the device's key can have one, which then protects the stored secret too.
    private byte[] Mask(ReadOnlySpan<byte> seed, ContentHash id) => KeyDerivation.Xor(seed, new MemberSecret(host.Identity).Derive("link", id.ToBytes()));

    private async Task<bool> IsInProgressAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (AttemptFor(handle.Root) is { } attempt)
        {
            if (!attempt.IsCompleted) return true;
            // The attempt has ended but its invitation is still stored, so it failed, for example on a full disk. Awaiting it rethrows the error.
            if (Pending.Contains(handle.Root)) await attempt.ConfigureAwait(false);
        }
        var progress = await handle.ProgressAsync(cancel).ConfigureAwait(false);
        return progress.Peers + progress.Unheard > 0 && !progress.IsSynced;
    }

    private Task? AttemptFor(ContentHash id)
    {
        lock (_attempts) return _attempts.TryGetValue(id, out var attempt) ? attempt.Done : null;
    }

    private const string StillJoining = "the object is private, and this device is no member of it yet: it waits for a peer that has the invitation";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    // A collection can be joined offline, so its call must not wait without end.
    private static readonly TimeSpan OfflineTimeout = TimeSpan.FromSeconds(15), ConnectedTimeout = TimeSpan.FromMinutes(1);
}
