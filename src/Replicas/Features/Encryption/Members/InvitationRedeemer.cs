using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.LocalDevice;

/// <summary>Redeemer of access invitations. It makes this device a member of a private object, and remembers the reason if that fails.</summary>
/// <remarks>An invitation's secret is stored until it is used, so joining continues after a restart.</remarks>
internal sealed class InvitationRedeemer(IDeviceHost host)
{
    // The latest attempt to join each object. The dictionary is its own lock.
    private readonly Dictionary<ContentHash, (Task Done, CancellationTokenSource End)> _attempts = [];

    /// <summary>The objects for which an unused invitation is stored.</summary>
    public IReadOnlyList<ContentHash> Pending =>
        [.. host.Journal.Settings(StoreKeys.Link).Select(stored => ContentHash.Parse(stored.Key.AsSpan(StoreKeys.Link.Length)))];

    /// <summary>Joins an object with an invitation's secret, without storing the secret. The task completes when this device is a member.</summary>
    /// <exception cref="HhsException">The invitation does not give this device access.</exception>
    public Task JoinAsync(ObjectHandle handle, SecretKey link, CancellationToken cancel) =>
        handle.JoinByInvitationAsync(link, new DeviceUser(host.Journal, host.Identity).GetOrCreate().Card, cancel);

    /// <summary>Stores an invitation's secret, replacing any earlier one, and joins in the background. The object's log may arrive much later.</summary>
    public void Begin(ObjectHandle handle, SecretKey link)
    {
        Cancel(handle.Root);
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        host.Journal.PutSetting(StoreKeys.Link + handle.Root, Mask(seed, handle.Root));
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
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        if (handle.TypeId == SealedType.Id) Resume(handle);
        // Poll while the object is still unreadable. Give up only after two polls in a row find no sync or join in progress, because a peer
        // may be just about to announce the entry that makes this device a member.
        for (int idle = 0; handle.TypeId == SealedType.Id && idle < 2;)
        {
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
            idle = await IsInProgressAsync(handle, cancel).ConfigureAwait(false) ? 0 : idle + 1;
            handle.TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        }
        if (handle.TypeId == SealedType.Id && RefusalFor(handle.Root) is { } refusal) throw refusal;
    }

    /// <summary>
    /// Returns a more specific exception if access was refused because this device's invitation failed. Returns null for any other refusal.
    /// </summary>
    public HhsException? Explain(HhsException refused, ContentHash id) => refused.Why == LocalObject.NoReadAccess ? RefusalFor(id) : null;

    // Completes when this device is a member, or the stored invitation has been refused.
    private async Task AttemptAsync(ObjectHandle handle, CancellationToken replaced)
    {
        var id = handle.Root;
        if (!host.Journal.TryGetSetting(StoreKeys.Link + id, out var stored)) return;
        string? reason = null;
        try
        {
            await JoinAsync(handle, SecretKey.FromSeed(Mask(stored.Span, id)), replaced).ConfigureAwait(false);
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

    private HhsException? RefusalFor(ContentHash id) =>
        host.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out var reason)
            ? new(LocalObject.NoReadAccess, DescribeRefusal(Encoding.UTF8.GetString(reason.Span)))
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

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}
