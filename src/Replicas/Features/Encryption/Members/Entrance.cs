using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.LocalDevice;

/// <summary>The way of a device into private objects by the links of access invitations, and the reason where it has failed.</summary>
/// <remarks>A link is kept, also over restarts, until it is used.</remarks>
internal sealed class Entrance(IDeviceHost host)
{
    private readonly Dictionary<ContentHash, (Task Done, CancellationTokenSource End)> _attempts = [];   // the latest for each object; its own lock

    /// <summary>The objects that this device has yet to enter.</summary>
    public IReadOnlyList<ContentHash> Pending =>
        [.. host.Journal.Settings(StoreKeys.Link).Select(kept => ContentHash.Parse(kept.Key.AsSpan(StoreKeys.Link.Length)))];

    /// <summary>Enters by a link that is not kept. Done when this device is a member.</summary>
    /// <exception cref="HhsException">The link does not let this device in.</exception>
    public Task EnterAsync(ObjectHandle handle, SecretKey link, CancellationToken cancel) =>
        handle.ComeInAsync(link, new OwnPerson(host.Journal, host.Identity).Ensure().Card, cancel);

    /// <summary>Keeps a link, in the place of an earlier one, and enters in the background. The log may come much later.</summary>
    public void Begin(ObjectHandle handle, SecretKey link)
    {
        End(handle.Root);
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        host.Journal.PutSetting(StoreKeys.Link + handle.Root, Hidden(seed, handle.Root));
        if (RefusalFor(handle.Root) is not null) host.Journal.PutSetting(StoreKeys.LinkRefused + handle.Root, null);
        Resume(handle);
    }

    /// <summary>Enters in the background, if a link is kept and no attempt is under way.</summary>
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

    /// <summary>Ends an attempt. One that went on waiting would fetch a deleted object again.</summary>
    public void End(ContentHash id)
    {
        lock (_attempts) if (_attempts.Remove(id, out var attempt)) _ = attempt.End.CancelAsync();
    }

    /// <summary>Waits until something of an object is here. Of a private one also until it can be read, or nothing lets this device in.</summary>
    /// <exception cref="HhsException">The link of its invitation does not let this device in.</exception>
    public async Task WhenHereAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        if (handle.TypeId == SealedType.Id) Resume(handle);
        // The entry that lets this device in may be among those that a peer has yet to announce, so it takes two looks.
        for (int idle = 0; handle.TypeId == SealedType.Id && idle < 2;)
        {
            await Task.Delay(BetweenLooks, cancel).ConfigureAwait(false);
            idle = await IsUnderWayAsync(handle, cancel).ConfigureAwait(false) ? 0 : idle + 1;
            handle.TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        }
        if (handle.TypeId == SealedType.Id && RefusalFor(handle.Root) is { } refusal) throw refusal;
    }

    /// <summary>The refusal of a device that is no member, with the reason why its link has failed; null for all other refusals.</summary>
    public HhsException? Explain(HhsException refused, ContentHash id) => refused.Why == LocalObject.NotForUs ? RefusalFor(id) : null;

    // Done when the device is in, or cannot come that way any more.
    private async Task AttemptAsync(ObjectHandle handle, CancellationToken replaced)
    {
        var id = handle.Root;
        if (!host.Journal.TryGetSetting(StoreKeys.Link + id, out var kept)) return;
        string? why = null;
        try
        {
            await EnterAsync(handle, SecretKey.FromSeed(Hidden(kept.Span, id)), replaced).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            why = refused.Why.Detail;
        }
        await host.WithStoreAsync(() =>
        {
            // Another invitation may have come meanwhile, also at another node of a cluster. That one has its own attempt.
            if (!host.Journal.TryGetSetting(StoreKeys.Link + id, out var now) || !now.Span.SequenceEqual(kept.Span)) return;
            if (why is not null) host.Journal.PutSetting(StoreKeys.LinkRefused + id, Encoding.UTF8.GetBytes(why));
            host.Journal.PutSetting(StoreKeys.Link + id, null);
        }, replaced).ConfigureAwait(false);
    }

    private HhsException? RefusalFor(ContentHash id) =>
        host.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out var why) ? new(LocalObject.NotForUs, Explained(Encoding.UTF8.GetString(why.Span))) : null;

    private static string Explained(string refusal) => refusal.Contains("is not open any more", StringComparison.Ordinal)
        ? "the invitation is used up or revoked, so this device is no member: ask for a new one"
        : $"the invitation does not give this device access: {refusal}";

    // The store has no passphrase, and the identity can have one.
    private byte[] Hidden(ReadOnlySpan<byte> seed, ContentHash id) => Derivation.Xor(seed, new MemberSecret(host.Identity).Derive("link", id.ToBytes()));

    private async Task<bool> IsUnderWayAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (AttemptFor(handle.Root) is { } attempt)
        {
            if (!attempt.IsCompleted) return true;
            if (Pending.Contains(handle.Root)) await attempt.ConfigureAwait(false);   // it has failed, as on a store that is full
        }
        var progress = await handle.ProgressAsync(cancel).ConfigureAwait(false);
        return progress.Peers + progress.Unheard > 0 && !progress.IsSynced;
    }

    private Task? AttemptFor(ContentHash id)
    {
        lock (_attempts) return _attempts.TryGetValue(id, out var attempt) ? attempt.Done : null;
    }

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
}
