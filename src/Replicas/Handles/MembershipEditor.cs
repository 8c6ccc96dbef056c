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
    /// <summary>Lets in by a card, and answers the member as the object has it then.</summary>
    public async Task<MembershipResult> AddAsync(Card card, MemberRight right, CancellationToken cancel)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        await BringStrikesAsync(person, device, cancel).ConfigureAwait(false);
        var entry = await handle.RootHandle.ApplyAsync(new MemberMessages.LetIn(card, (Right)right), cancel).ConfigureAwait(false);
        var listed = await handle.RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers { Only = person }, null, cancel).ConfigureAwait(false);
        var member = listed.Member(person);
        if (member is { IsShutOut: false } && member.Right >= (Right)right && member.Devices.Contains(device)) return new(entry, member);
        throw NotSo($"the device {device} of {person} is not in");
    }

    /// <summary>The same by a key.</summary>
    public async Task<MembershipResult> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel)
    {
        string person = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Anybody(key.ToString())?.Person ?? key.ToString();
        await BringStrikesAsync(person, "", cancel).ConfigureAwait(false);
        var entry = await handle.RootHandle.ApplyAsync(new MemberMessages.LetInKnown(key.ToString(), (Right)(right ?? 0)), cancel).ConfigureAwait(false);
        var member = (await handle.AllPeopleAsync(cancel).ConfigureAwait(false)).Member(key.ToString());
        if (member is { IsShutOut: false } && member.Right >= (Right)(right ?? 0)) return new(entry, member);
        throw NotSo($"{key} is not in");
    }

    /// <summary>Removes a person, and answers whom the key stood for.</summary>
    public async Task<MembershipResult> RemoveAsync(KeyId key, CancellationToken cancel)
    {
        var entry = await handle.RootHandle.ApplyAsync(new LinkMessages.SendAway(key.ToString()), cancel).ConfigureAwait(false);
        var people = await handle.AllPeopleAsync(cancel).ConfigureAwait(false);
        if (people.Member(key.ToString()) is { } still) throw NotSo($"{key} still reads, as the member {still.Person}");
        return new(entry, people.Anybody(key.ToString()) ?? new(key.ToString(), Right.None, []));
    }

    /// <summary>Creates an invitation that gives access, and returns its text.</summary>
    public async Task<string> InviteAsync(AccessInvitationTerms terms, CancellationToken cancel)
    {
        CheckTerms(terms.Right, terms.Uses, terms.Expires);
        var link = SecretKey.Generate(SystemRandom.Instance);
        // Create the text first: if that fails, no unusable invitation stays open in the object.
        string invitation = await handle.Host.InviteAsync(handle.Root, link, cancel).ConfigureAwait(false);
        await OpenLinkAsync(link, terms, cancel).ConfigureAwait(false);
        await handle.Host.DeliverAsync(invitation, cancel).ConfigureAwait(false);
        return invitation;
    }

    /// <summary>Opens a link, and keeps its end and its guest's name. Whoever has its key may come in by it.</summary>
    public async Task OpenLinkAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel)
    {
        if (terms.For is { } name && handle.Host.Notes.WhyNoName(name) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        string byLink = Statement.Sign(Change.OpeningText(handle.Root, (Right)terms.Right, terms.Uses), Change.OpeningProtocol, link);
        var opening = new Change.Opens(link.PublicKey, new MemberSecret(link).Boxes, (Right)terms.Right, terms.Uses, byLink);
        await handle.RootHandle.ApplyAsync(new MemberMessages.Decide(opening), cancel).ConfigureAwait(false);
        await handle.Host.Notes.KeepAsync(handle.Root, link.KeyId, terms.For, terms.Expires).ConfigureAwait(false);
    }

    /// <summary>Closes an invitation, and checks that it is closed afterwards.</summary>
    public async Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel)
    {
        var entry = await handle.RootHandle.ApplyAsync(new LinkMessages.Close(link.ToString()), cancel).ConfigureAwait(false);
        var closed = (await handle.AllLinksAsync(cancel).ConfigureAwait(false)).Find(link);
        return closed is { IsOpen: false } ? entry : throw NotSo($"the invitation {link} is still open");
    }

    /// <summary>Comes in by a link, as soon as its opening is here and all that the connected peers have: it may be closed by now.</summary>
    /// <param name="link">The link's key.</param>
    /// <param name="card">This device's card.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The link is closed or used up, or is none for this person.</exception>
    public async Task ComeInAsync(SecretKey link, Card card, CancellationToken cancel)
    {
        var secret = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(secret);
        for (var pause = FirstPause; ; pause = pause < LongestPause ? 2 * pause : pause)
        {
            await handle.WhenSyncedAsync(cancel).ConfigureAwait(false);
            try
            {
                await handle.RootHandle.ApplyAsync(new LinkMessages.ComeIn(secret, card), cancel).ConfigureAwait(false);
                return;
            }
            catch (HhsException early) when (early.Why == LinkMessages.NotOpened)
            {
                await Task.Delay(pause, cancel).ConfigureAwait(false);
            }
        }
    }

    public static void CheckGiven(MemberRight right)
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

    // Before the right is given: with it, all devices of the person that have cards here get the key.
    private async Task BringStrikesAsync(string person, string device, CancellationToken cancel)
    {
        var known = await handle.Host.Notes.StrikesAsync().ConfigureAwait(false);
        DeviceRevocation[] strikes = [.. known.Where(strike => strike.Person.KeyId.ToString() == person)];
        if (strikes.Length > 0) await handle.RootHandle.ApplyAsync(MemberMessages.BringAlong.Of(strikes, device), cancel).ConfigureAwait(false);
    }

    private static HhsException NotSo(string what) =>
        new(new(RejectCode.InvalidOperation, $"{what}, although this device has written the change: it conflicts with another change to the members"));

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
}

/// <summary>The result of adding or removing a member.</summary>
/// <param name="Entry">The last entry that the change wrote.</param>
/// <param name="Person">The person as the object lists them after the change.</param>
internal sealed record MembershipResult(ContentHash Entry, MemberList.Listed Person);
