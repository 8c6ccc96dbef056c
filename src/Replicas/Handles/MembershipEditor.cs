using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Changes the members and invitations of a private object on behalf of an <see cref="ObjectHandle"/>.</summary>
/// <remarks>
/// A membership change can be stored and still have no effect, because a conflicting change wins.
/// So the methods that add a member, remove a member or close an invitation read the result back, and throw if the change had no effect.
/// In a group, a change returns once it is sealed: see <see cref="GroupWait"/>.
/// A nested object has the members of its root object. Source: docs/protocol/private.md.
/// </remarks>
internal sealed class MembershipEditor(ObjectHandle handle)
{
    /// <summary>The time for which a change of a group waits for its seal.</summary>
    public TimeSpan SealTimeout { get; init; } = GroupWait.DefaultTimeout;

    /// <summary>True if the caller could not sync, so that guests may have joined unknown to this device.</summary>
    public bool IsUnsynced { get; init; }

    /// <summary>Adds a member from a card, which holds the public keys of a person and of one device. Returns the member's record after the change.</summary>
    public async Task<MembershipResult> AddAsync(Card card, MemberRight right, CancellationToken cancel)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        var entry = await AdmitAsync(new MemberMessages.LetIn(card, (Right)right), person, device, cancel).ConfigureAwait(false);
        var listed = await handle.RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers { Only = person }, null, cancel).ConfigureAwait(false);
        var member = listed.Member(person);
        if (member is { IsShutOut: false } && member.Right >= (Right)right && member.Devices.Contains(device)) return new(entry, member);
        throw ConflictError($"the device {device} of {person} has no access");
    }

    /// <summary>
    /// Adds a person whose card (public keys) is already in the object's log. <paramref name="key"/> identifies the person or one of the person's devices.
    /// </summary>
    public async Task<MembershipResult> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel)
    {
        string person = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).AnyKnown(key.ToString())?.Person ?? key.ToString();
        var entry = await AdmitAsync(new MemberMessages.LetInKnown(key.ToString(), (Right)(right ?? 0)), person, "", cancel).ConfigureAwait(false);
        var member = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Member(key.ToString());
        if (member is { IsShutOut: false } && member.Right >= (Right)(right ?? 0)) return new(entry, member);
        throw ConflictError($"{key} has no access");
    }

    /// <summary>Removes a member, and returns the removed person. <paramref name="key"/> identifies the person or one of the person's devices.</summary>
    public Task<MembershipResult> RemoveAsync(KeyId key, CancellationToken cancel) => RemoveAsync(key, new(key.ToString()) { IsUnsynced = IsUnsynced }, cancel);

    /// <summary>Removes a member, but tries to sync first if that revokes an invitation by which other guests may have joined.</summary>
    public async Task<MembershipResult> SyncAndRemoveAsync(KeyId key, CancellationToken cancel)
    {
        try
        {
            return await RemoveAsync(key, new(key.ToString()) { SparesUsableLinks = true }, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == LinkMessages.WaitsForSync)
        {
            bool isSynced = await UnseenGuests.TrySyncAsync(handle.RootHandle, cancel).ConfigureAwait(false);
            return await RemoveAsync(key, new(key.ToString()) { IsUnsynced = !isSynced }, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Raises or lowers a member's right. Returns the member's record after the change.</summary>
    public async Task<MembershipResult> SetRightAsync(KeyId key, MemberRight right, CancellationToken cancel)
    {
        var member = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Member(key.ToString())
            ?? throw HhsException.Invalid($"{key} is neither a member nor a member's device, as far as this device knows: add or invite the person");
        if (member.Right == Right.Own && !await IsGroupAsync(cancel).ConfigureAwait(false))
            throw HhsException.Invalid($"{key} belongs to an owner, and an owner stays for good");
        if (member.Right <= (Right)right) return await AddAsync(key, right, cancel).ConfigureAwait(false);
        // Take only the rights above the new one. Taking a right voids the concurrent entries that need it.
        var lowering = new MemberMessages.Decide(new AccessChange.Takes(member.Person, (Right)right + 1));
        var entry = await WriteAsync(lowering, cancel).ConfigureAwait(false);
        var after = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Member(member.Person);
        return after?.Right == (Right)right ? new(entry, after) : throw ConflictError($"{key} has another role");
    }

    /// <summary>Creates an invitation that gives access, and returns its text.</summary>
    public async Task<string> InviteAsync(AccessInvitationTerms terms, CancellationToken cancel)
    {
        CheckTerms(terms.Right, terms.Uses, terms.Expires);
        var link = InvitationSecret.Create(await handle.WithNotesAsync(notes => Task.FromResult(notes.Now)).ConfigureAwait(false), terms.Expires);
        // Create the invitation's text before registering the invitation in the log.
        // If creating the text fails, the log then has no open invitation that nobody can use.
        string invitation = await handle.Host.InviteAsync(handle.Root, link, cancel).ConfigureAwait(false);
        await OpenInvitationAsync(link, terms, cancel).ConfigureAwait(false);
        try
        {
            await handle.Host.DeliverAsync(invitation, cancel).ConfigureAwait(false);
        }
        catch (HhsException undelivered) when (undelivered.Why.Code == RejectCode.TimedOut)
        {
            await CloseNowAsync(link.KeyId, cancel).ConfigureAwait(false);   // Nobody gets the invitation's text.
            throw;
        }
        return invitation;
    }

    /// <summary>Creates an invitation that only names the object and its peers, and returns its text.</summary>
    public async Task<string> InviteWithoutAccessAsync(CancellationToken cancel)
    {
        string invitation = await handle.Host.InviteAsync(handle.Root, null, cancel).ConfigureAwait(false);
        await handle.Host.DeliverAsync(invitation, cancel).ConfigureAwait(false);
        if ((await handle.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            handle.Host.Runtime.Warn($"object {handle.Root} is private, so this invitation gives no access: invite with the right to read or to write");
        return invitation;
    }

    /// <summary>
    /// Registers an invitation in the object's log, so that anyone with the invitation's key can join.
    /// It also saves the expiry time and the guest's name outside that log.
    /// </summary>
    public async Task OpenInvitationAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel)
    {
        if (terms.For is { } name && await handle.WithNotesAsync(notes => Task.FromResult(notes.ValidateName(name))).ConfigureAwait(false) is { } why)
            throw new HhsException(new(RejectCode.InvalidOperation, why));
        IObjectCommand opening = await IsGroupAsync(cancel).ConfigureAwait(false)
            ? new GroupMessages.OpenLink(InvitationSecret.SeedOf(link), (Right)terms.Right, terms.Uses)
            : SignOpening(link, terms);
        await WriteAsync(opening, cancel).ConfigureAwait(false);
        await handle.Host.Scope.RunAsync(SaveAsync, CancellationToken.None).ConfigureAwait(false);

        Task SaveAsync(CancellationToken _) => handle.Host.Notes.SaveInvitationAsync(handle.Root, link.KeyId, terms.For, terms.Expires);
    }

    /// <summary>Closes an invitation, and checks that it is closed afterwards. It tries to sync first, so that the guests who have joined stay.</summary>
    public async Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel)
    {
        bool shouldSync = !IsUnsynced && !await IsGroupAsync(cancel).ConfigureAwait(false)
            && (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link) is { IsOpen: true } open && open.Used < open.Uses;
        if (shouldSync) await UnseenGuests.TrySyncAsync(handle.RootHandle, cancel).ConfigureAwait(false);
        return await CloseNowAsync(link, cancel).ConfigureAwait(false);
    }

    public static void CheckGrantable(MemberRight right)
    {
        if (right == MemberRight.Own)
        {
            throw new ArgumentOutOfRangeException(
                nameof(right), right, "owners are fixed when an object is created: pass their owner cards to Members.CreateAsync");
        }
        if (right is < MemberRight.Read or > MemberRight.Manage)
            throw new ArgumentOutOfRangeException(nameof(right), right, "a user can be added as a reader, a writer or a manager");
    }

    private static void CheckTerms(MemberRight right, int uses, TimeSpan? expires)
    {
        if (right is not (MemberRight.Read or MemberRight.Write))
            throw new ArgumentOutOfRangeException(nameof(right), right, "an invitation gives access to read or to write");
        if (uses is < 1 or > AccessChange.UsesMax)
            throw new ArgumentOutOfRangeException(nameof(uses), uses, $"an invitation is for 1 to {AccessChange.UsesMax} people");
        if (expires <= TimeSpan.Zero) throw new ArgumentOutOfRangeException(nameof(expires), expires, "an invitation must expire in the future");
    }

    private async Task<MembershipResult> RemoveAsync(KeyId key, LinkMessages.SendAway removal, CancellationToken cancel)
    {
        var now = await handle.WithNotesAsync(notes => Task.FromResult(notes.Now)).ConfigureAwait(false);
        var entry = await WriteAsync(removal with { RevokesSharedLinks = true, Time = now.ToUnixTimeMilliseconds() }, cancel).ConfigureAwait(false);
        var people = await handle.AllPeopleAsync(cancel).ConfigureAwait(false);
        var remaining = people.Member(key.ToString());
        if (remaining is not null && !await IsOwnAsync(remaining).ConfigureAwait(false))
            throw ConflictError($"{key} can still read as the member {remaining.Person}");
        if (remaining is not null) return new(entry, remaining) { IsLeaving = true };
        return new(entry, people.AnyKnown(key.ToString()) ?? new(key.ToString(), Right.None, []));
    }

    private async Task<ContentHash> CloseNowAsync(KeyId link, CancellationToken cancel)
    {
        var entry = await WriteAsync(new LinkMessages.Close(link.ToString()), cancel).ConfigureAwait(false);
        var closed = (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link);
        return closed is { IsOpen: false } ? entry : throw ConflictError($"the invitation {link} is still open");
    }

    private MemberMessages.Decide SignOpening(SecretKey link, AccessInvitationTerms terms)
    {
        string signature = SignedStatement.Sign(AccessChange.OpeningStatement(handle.Root, (Right)terms.Right, terms.Uses), AccessChange.OpeningProtocol, link);
        return new(new AccessChange.OpenLink(link.PublicKey, new MemberSecret(link).Boxes, (Right)terms.Right, terms.Uses, signature));
    }

    private async Task<ContentHash> WriteAsync(IObjectCommand command, CancellationToken cancel)
    {
        var written = await handle.RootHandle.ApplyAsync(command, cancel).ConfigureAwait(false);
        if (!await IsGroupAsync(CancellationToken.None).ConfigureAwait(false)) return written;
        return await new GroupWait(handle.RootHandle, command) { Timeout = SealTimeout }.RunAsync(written, cancel).ConfigureAwait(false);
    }

    private async Task<bool> IsGroupAsync(CancellationToken cancel) => (await handle.StatusAsync(cancel).ConfigureAwait(false)).IsGroup;

    // The object must learn the known revocations of the person's devices first. Otherwise a revoked device could get the encryption key.
    private async Task<ContentHash> AdmitAsync(IObjectCommand admission, string person, string device, CancellationToken cancel)
    {
        var known = await handle.WithNotesAsync(notes => notes.RevocationsAsync()).ConfigureAwait(false);
        DeviceRevocation[] revocations = [.. known.Where(revocation => revocation.Person.KeyId.ToString() == person)];
        if (revocations.Length == 0) return await WriteAsync(admission, cancel).ConfigureAwait(false);
        // A group takes revocations only for its members.
        if (await IsGroupAsync(cancel).ConfigureAwait(false))
            return await WriteAsync(new GroupMessages.Excluding(admission, [.. revocations.Select(each => each.Device)]), cancel).ConfigureAwait(false);
        await handle.RootHandle.ApplyAsync(MemberMessages.BringAlong.Of(revocations, device), cancel).ConfigureAwait(false);
        return await WriteAsync(admission, cancel).ConfigureAwait(false);
    }

    private Task<bool> IsOwnAsync(MemberList.Listed person) =>
        handle.WithNotesAsync(notes => Task.FromResult(person.Devices.Any(device => notes.IsOwnKey(KeyId.Parse(device)))));

    private static HhsException ConflictError(string problem) =>
        new(new(RejectCode.InvalidOperation, $"{problem}, although this device has written the change: it conflicts with another change to the members"));
}

/// <summary>The result of adding or removing a member.</summary>
/// <param name="Entry">The last entry that the change wrote.</param>
/// <param name="Person">The person as the object lists them after the change.</param>
internal sealed record MembershipResult(ContentHash Entry, MemberList.Listed Person)
{
    /// <summary>True if the person is this device's user, who has asked to leave, and stays a member until a manager's device has acted.</summary>
    public bool IsLeaving { get; init; }
}
