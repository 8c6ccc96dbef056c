using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Changes the members and invitations of a private object on behalf of an <see cref="ObjectHandle"/>.</summary>
/// <remarks>
/// A stored change can still lose against another change to the members. Adding, removing and closing therefore read the result back,
/// and throw if the change had no effect. A nested object has the members of its root. Source: docs/protocol/private.md.
/// </remarks>
internal sealed class MembershipEditor(ObjectHandle handle)
{
    /// <summary>Adds the person and device on a card, and returns the member as the object lists them afterwards.</summary>
    public async Task<MembershipResult> AddAsync(Card card, MemberRight right, CancellationToken cancel)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        await WriteDeviceRevocationsAsync(person, device, cancel).ConfigureAwait(false);
        var entry = await handle.RootHandle.ApplyAsync(new MemberMessages.LetIn(card, (Right)right), cancel).ConfigureAwait(false);
        var listed = await handle.RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers { Only = person }, null, cancel).ConfigureAwait(false);
        var member = listed.Member(person);
        if (member is { IsShutOut: false } && member.Right >= (Right)right && member.Devices.Contains(device)) return new(entry, member);
        throw ConflictError($"the device {device} of {person} has no access");
    }

    /// <summary>Adds a person whose card the object already has. The key can be the person's or that of one of the person's devices.</summary>
    public async Task<MembershipResult> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel)
    {
        string person = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).AnyKnown(key.ToString())?.Person ?? key.ToString();
        await WriteDeviceRevocationsAsync(person, "", cancel).ConfigureAwait(false);
        var entry = await handle.RootHandle.ApplyAsync(new MemberMessages.LetInKnown(key.ToString(), (Right)(right ?? 0)), cancel).ConfigureAwait(false);
        var member = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Member(key.ToString());
        if (member is { IsShutOut: false } && member.Right >= (Right)(right ?? 0)) return new(entry, member);
        throw ConflictError($"{key} has no access");
    }

    /// <summary>Removes the person with this person or device key, and returns that person.</summary>
    public async Task<MembershipResult> RemoveAsync(KeyId key, CancellationToken cancel)
    {
        var entry = await handle.RootHandle.ApplyAsync(new LinkMessages.SendAway(key.ToString()), cancel).ConfigureAwait(false);
        var people = await handle.AllPeopleAsync(cancel).ConfigureAwait(false);
        if (people.Member(key.ToString()) is { } remaining) throw ConflictError($"{key} can still read as the member {remaining.Person}");
        return new(entry, people.AnyKnown(key.ToString()) ?? new(key.ToString(), Right.None, []));
    }

    /// <summary>Creates an invitation that gives access, and returns its text.</summary>
    public async Task<string> InviteAsync(AccessInvitationTerms terms, CancellationToken cancel)
    {
        CheckTerms(terms.Right, terms.Uses, terms.Expires);
        var link = SecretKey.Generate(SystemRandom.Instance);
        // Create the text first: if that fails, no unusable invitation stays open in the object.
        string invitation = await handle.Host.InviteAsync(handle.Root, link, cancel).ConfigureAwait(false);
        await OpenInvitationAsync(link, terms, cancel).ConfigureAwait(false);
        await handle.Host.DeliverAsync(invitation, cancel).ConfigureAwait(false);
        return invitation;
    }

    /// <summary>Opens an invitation in the object's log, and stores its expiry time and guest name. Anyone with the invitation's key can then join.</summary>
    public async Task OpenInvitationAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel)
    {
        if (terms.For is { } name && handle.Host.Notes.ValidateName(name) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        string signature = SignedStatement.Sign(Change.OpeningStatement(handle.Root, (Right)terms.Right, terms.Uses), Change.OpeningProtocol, link);
        var opening = new Change.OpenLink(link.PublicKey, new MemberSecret(link).Boxes, (Right)terms.Right, terms.Uses, signature);
        await handle.RootHandle.ApplyAsync(new MemberMessages.Decide(opening), cancel).ConfigureAwait(false);
        await handle.Host.Notes.SaveInvitationAsync(handle.Root, link.KeyId, terms.For, terms.Expires).ConfigureAwait(false);
    }

    /// <summary>Closes an invitation, and checks that it is closed afterwards.</summary>
    public async Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel)
    {
        var entry = await handle.RootHandle.ApplyAsync(new LinkMessages.Close(link.ToString()), cancel).ConfigureAwait(false);
        var closed = (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(link);
        return closed is { IsOpen: false } ? entry : throw ConflictError($"the invitation {link} is still open");
    }

    /// <summary>Joins a private object by an invitation. It retries with back-off until the entry that opens the invitation has arrived.</summary>
    /// <remarks>Each attempt first syncs with the connected peers, because the invitation may have been closed since.</remarks>
    /// <param name="link">The invitation's secret key.</param>
    /// <param name="card">This device's card.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The invitation is closed or used up, or this person may not use it.</exception>
    public async Task JoinByInvitationAsync(SecretKey link, Card card, CancellationToken cancel)
    {
        var secret = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(secret);
        for (var backoff = InitialBackoff; ; backoff = backoff < MaxBackoff ? 2 * backoff : backoff)
        {
            await handle.WhenSyncedAsync(cancel).ConfigureAwait(false);
            try
            {
                await handle.RootHandle.ApplyAsync(new LinkMessages.ComeIn(secret, card), cancel).ConfigureAwait(false);
                return;
            }
            catch (HhsException notOpened) when (notOpened.Why == LinkMessages.NotOpened)
            {
                await Task.Delay(backoff, cancel).ConfigureAwait(false);
            }
        }
    }

    public static void CheckGrantable(MemberRight right)
    {
        if (right is < MemberRight.Read or > MemberRight.Manage)
            throw new ArgumentOutOfRangeException(nameof(right), right, "a user can be added as a reader, a writer or a manager");
    }

    private static void CheckTerms(MemberRight right, int uses, TimeSpan? expires)
    {
        if (right is not (MemberRight.Read or MemberRight.Write))
            throw new ArgumentOutOfRangeException(nameof(right), right, "an invitation gives access to read or to write");
        if (uses is < 1 or > Change.UsesMax) throw new ArgumentOutOfRangeException(nameof(uses), uses, $"an invitation is for 1 to {Change.UsesMax} people");
        if (expires <= TimeSpan.Zero) throw new ArgumentOutOfRangeException(nameof(expires), expires, "an invitation must expire in the future");
    }

    // Writes the person's known device revocations into the object. This must precede the grant, because the grant gives the key to
    // every device of the person whose card the object has.
    private async Task WriteDeviceRevocationsAsync(string person, string device, CancellationToken cancel)
    {
        var known = await handle.Host.Notes.RevocationsAsync().ConfigureAwait(false);
        DeviceRevocation[] revocations = [.. known.Where(revocation => revocation.Person.KeyId.ToString() == person)];
        if (revocations.Length > 0) await handle.RootHandle.ApplyAsync(MemberMessages.BringAlong.Of(revocations, device), cancel).ConfigureAwait(false);
    }

    private static HhsException ConflictError(string problem) =>
        new(new(RejectCode.InvalidOperation, $"{problem}, although this device has written the change: it conflicts with another change to the members"));

    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);
}

/// <summary>The result of adding or removing a member.</summary>
/// <param name="Entry">The last entry that the change wrote.</param>
/// <param name="Person">The person as the object lists them after the change.</param>
internal sealed record MembershipResult(ContentHash Entry, MemberList.Listed Person);
