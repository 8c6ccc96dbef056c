using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>One attempt to become a member of a private object by an access invitation.</summary>
/// <remarks>
/// It waits until the entry that opens the invitation has arrived, writes the join, and waits until a peer has confirmed that.
/// Repeating it changes nothing. Source: docs/protocol/private.md#joining.
/// </remarks>
/// <param name="host">The device.</param>
/// <param name="handle">The object.</param>
/// <param name="link">The invitation's secret.</param>
internal sealed class InvitationJoin(IDeviceHost host, ObjectHandle handle, SecretKey link)
{
    private readonly DeviceUser _user = new(host.Journal, host.Identity);
    private readonly ObjectHandle _root = handle.RootHandle;
    private volatile string _awaited = "";
    private volatile bool _lacksInvitation, _isEntering, _isDownloading;
    private volatile GroupWait? _groupWait;
    private long _storedBytes;

    /// <summary>The text that follows "waiting for". Any thread may read it.</summary>
    public string Awaited => (_groupWait?.Awaited ?? _awaited) + DescribeTrouble(host);

    /// <exception cref="HhsException">The invitation is closed, used up or expired, or this person may not use it.</exception>
    public Task RunAsync(CancellationToken cancel) =>
        WaitNotice.AwaitAsync(JoinAsync(cancel), handle.Host, () => Awaited, HasAdvanced, cancel);

    /// <summary>Returns true if the stored entries show that the invitation has nothing more to give to this device. It asks no peer.</summary>
    public async Task<bool> IsDoneAsync(CancellationToken cancel)
    {
        if (handle.TypeId.Length == 0) return false;
        var status = await _root.StatusAsync(cancel).ConfigureAwait(false);
        if (status.IsGroup) return false;   // A group itself answers at once if nothing is left to do.
        if (status.Access < MemberAccess.Read || status.TypeId == PrivateType.Id) return false;
        if ((await _root.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link.KeyId) is not { } opened) return false;
        return await IsAdmittedAsync(status, opened, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the errors of the device's connections as further sentences of a message, or an empty text.</summary>
    public static string DescribeTrouble(IDeviceHost host) => string.Concat(host.ConnectionErrors.Select(error => $". {error}"));

    /// <summary>Describes the wait for an object that has not arrived, for <see cref="WaitNotice"/>.</summary>
    public static string DescribeSource(ContentHash id) => $"a peer that sends object {id}, such as the relay or the inviter's device";

    // Entering waits for no peer, but decrypts the log. Once the invitation is known to be missing, the members' writes are no progress.
    private bool HasAdvanced()
    {
        if (_isEntering) return true;
        if (_lacksInvitation) return false;
        long before = _storedBytes;
        _storedBytes = host.Journal.BytesOf(_root.Id);
        return _isDownloading || _storedBytes != before;
    }

    // On a slow line or device, many seconds pass before the entries of one answer are stored.
    private async Task DownloadAsync(CancellationToken cancel)
    {
        await new SyncWait(SyncGoal.WeHaveTheirs) { ShouldStopAsync = OnProgressAsync }.WaitAsync(handle, cancel).ConfigureAwait(false);
        _isDownloading = false;

        Task<bool> OnProgressAsync(SyncProgress progress)
        {
            _isDownloading = progress is { IsUnderWay: true } or { Peers: > 0, Waiting: > 0 };
            return Task.FromResult(false);
        }
    }

    private async Task JoinAsync(CancellationToken cancel)
    {
        _user.GetOrCreate();
        _awaited = DescribeSource(_root.Id);
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        if ((await _root.StatusAsync(cancel).ConfigureAwait(false)).IsGroup)
        {
            _groupWait = new(_root, new LinkMessages.ComeIn(Seed(), _user.GetOrCreate().Card)) { Timeout = TimeSpan.MaxValue };
            await _groupWait.PollAsync(ticket: null, cancel).ConfigureAwait(false);
            return;
        }
        if (await WaitForOpeningAsync(cancel).ConfigureAwait(false) is not { } opened) return;
        _isEntering = true;
        _awaited = $"a peer to confirm that this device has joined object {_root.Id}";
        var card = _user.GetOrCreate().Card;   // The user may have typed a recovery phrase during the wait.
        // Read the members first. A concurrent attempt on this device then cannot look like the join of another device.
        var people = await _root.AllPeopleAsync(cancel).ConfigureAwait(false);
        var before = await _root.StatusAsync(cancel).ConfigureAwait(false);
        if (await IsAdmittedAsync(before, opened, cancel).ConfigureAwait(false)) return;
        if (before.Access >= MemberAccess.Read) await AskToWriteAsync(cancel).ConfigureAwait(false);
        else await EnterAsync(card, people, opened, cancel).ConfigureAwait(false);
        _isEntering = false;

        var sending = new SyncWait(SyncGoal.PeerHasOurs) { Timeout = ConfirmTimeout, TimeoutWithoutPeers = TimeSpan.Zero };
        if (!await sending.WaitAsync(_root, cancel).ConfigureAwait(false))
            handle.Host.Runtime.Warn($"no peer has confirmed the join of object {_root.Id} yet: the members learn of it when this device has synced");
    }

    private async Task<bool> IsAdmittedAsync(ObjectProtocol.Status status, LinkList.Listed opened, CancellationToken cancel)
    {
        // A guest whose role was lowered since may still open the same invitation, as a page does at each visit.
        if (opened.Guests.Contains(_user.GetOrCreate().Card.Person.KeyId.ToString())) return status.Access >= MemberAccess.Read;
        return status.Access >= (MemberAccess)opened.Right;
    }

    // Returns null if the invitation is unknown, but this device is a member anyway.
    // Each round first syncs with the connected peers, to learn whether the invitation has been closed in the meantime.
    private async Task<LinkList.Listed?> WaitForOpeningAsync(CancellationToken cancel)
    {
        for (var backoff = InitialBackoff; ; backoff = backoff < MaxBackoff ? 2 * backoff : backoff)
        {
            await DownloadAsync(cancel).ConfigureAwait(false);
            if ((await _root.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link.KeyId) is { } opened) return opened;
            var access = (await _root.StatusAsync(cancel).ConfigureAwait(false)).Access;
            // A reader looks a little longer, because a new invitation to write may be on its way from the relay.
            if (access >= MemberAccess.Write || (access == MemberAccess.Read && backoff >= MaxBackoff)) return null;
            RequireUnexpired();
            _lacksInvitation = true;
            _awaited = $"the inviter's device to come online and sync object {_root.Id}, because no connected peer has the invitation";
            await Task.Delay(backoff, cancel).ConfigureAwait(false);
        }
    }

    private async Task AskToWriteAsync(CancellationToken cancel)
    {
        RequireUnexpired();
        await _root.ApplyAsync(new LinkMessages.AskToWrite(Seed()), cancel).ConfigureAwait(false);
        handle.Host.Runtime.Warn($"you are a reader of object {_root.Id} already, so you may write only after a manager's device has synced");
    }

    private async Task EnterAsync(Card card, MemberList people, LinkList.Listed opened, CancellationToken cancel)
    {
        var member = people.Member(card.Person.KeyId.ToString());
        if (member is null) await JoinAsGuestAsync(card, people, cancel).ConfigureAwait(false);
        else await JoinAsFurtherDeviceAsync(card, opened, cancel).ConfigureAwait(false);
        if (member?.Right != Right.Own) await AddOwnDevicesAsync(cancel).ConfigureAwait(false);
    }

    private async Task JoinAsGuestAsync(Card card, MemberList people, CancellationToken cancel)
    {
        RequireUnexpired();
        try
        {
            await _root.ApplyAsync(new LinkMessages.ComeIn(Seed(), card) { Time = Now }, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsRefusal(refused) && people.Former.Any(one => one.Person == card.Person.KeyId.ToString()))
        {
            throw HhsException.Invalid($"{refused.Message}. A new invitation does not help: ask a manager to add your id, {card.Person.KeyId}");
        }
    }

    // The rules refuse the join of a member. So the member's own key adds this device, or this device joins concurrently with the first one.
    private async Task JoinAsFurtherDeviceAsync(Card card, LinkList.Listed opened, CancellationToken cancel)
    {
        bool isAdded = Phrase() is { } phrase
            && await TryAsync(_root, new MemberMessages.Decide(new AccessChange.AddDevice(card)) { By = phrase }, cancel).ConfigureAwait(false);
        bool isUsable = opened.IsOpen && opened.Used < opened.Uses && InvitationSecret.WhyExpired(link, handle.Host.Notes.Now) is null;
        if (!isAdded && isUsable && await OpeningAsync(cancel).ConfigureAwait(false) is { } opening)
            await TryAsync(_root.At(Position.Of(opening)), new LinkMessages.WriteJoin(Seed(), card, Now), cancel).ConfigureAwait(false);
        if ((await _root.StatusAsync(cancel).ConfigureAwait(false)).Access < MemberAccess.Read)
            throw HhsException.Invalid("you are a member on another device, and the invitation cannot admit this one: type your recovery phrase here");
        await _root.ApplyAsync(new LinkMessages.PassOnKeys(Seed()), cancel).ConfigureAwait(false);
    }

    // A guest's device may not add devices. The phrase may, as long as it is stored here.
    private async Task AddOwnDevicesAsync(CancellationToken cancel)
    {
        if (Phrase() is not { } phrase) return;
        var own = new MemberKeys(host.Journal, host.Identity).Ids;
        var others = (await handle.Host.Notes.DeviceCardsAsync().ConfigureAwait(false)).Where(card => !own.Contains(card.Device.KeyId));
        foreach (var card in others.Prepend(Card.Create(phrase, PaperDevice.Of(phrase))))
            await TryAsync(_root, new MemberMessages.Decide(new AccessChange.AddDevice(card)) { By = phrase }, cancel).ConfigureAwait(false);
        await TryAsync(_root, new MemberMessages.Decide(), cancel).ConfigureAwait(false);   // This hands out the keys.
    }

    private async Task<ContentHash?> OpeningAsync(CancellationToken cancel)
    {
        await foreach (var entry in _root.LogAsync(cancel).ConfigureAwait(false))
        {
            if (((Literal.Map)entry.Payload)["change"] is not Literal.Array changes) continue;
            var openings = changes.Items.ToArray().Select(change => AccessChange.Read(change, isVerified: true)).OfType<AccessChange.OpenLink>();
            if (openings.Any(opening => opening.Id == link.KeyId.ToString())) return entry.Hash;
        }
        return null;
    }

    private void RequireUnexpired()
    {
        if (InvitationSecret.WhyExpired(link, handle.Host.Notes.Now) is { } why) throw new HhsException(why);
    }

    // In a cluster the object may run on another node, and a phrase never leaves its process.
    private MemberSecret? Phrase() => !handle.Host.Runtime.IsCluster && _user.Secret is { } secret ? new(secret) : null;

    private long Now => handle.Host.Notes.Now.ToUnixTimeMilliseconds();

    private byte[] Seed() => InvitationSecret.SeedOf(link);

    // Returns false if the object's rules refuse the command, for example because the device has a card already.
    private static async Task<bool> TryAsync(ObjectHandle target, IObjectCommand command, CancellationToken cancel)
    {
        try
        {
            await target.ApplyAsync(command, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (IsRefusal(refused))
        {
            return false;
        }
    }

    private static bool IsRefusal(HhsException failure) => failure.Why.Code == RejectCode.InvalidOperation;

    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(30);
}
