using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

// Who reads and writes a private object; of a nested one, who does so with its root. Source: docs/protocol/private.md.
public sealed partial class ObjectHandle
{
    private bool? _isPrivate;   // whether it was seen to be; null where it need not be

    /// <summary>Who reads and writes the object, in the order of their key ids.</summary>
    /// <exception cref="HhsException">The object is open: it has no members, and whoever knows its id can read it.</exception>
    public async Task<IReadOnlyList<ObjectMember>> MembersAsync(CancellationToken cancel = default) =>
        await NamedAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Persons).ConfigureAwait(false);

    /// <summary>Guests who are out because their invitation was closed elsewhere while they came. Each has the right that it would have given.</summary>
    /// <remarks>Anybody who saw the invitation can be among them. Each stays here until a manager adds or removes the person by the key id.</remarks>
    /// <exception cref="HhsException">The object is open.</exception>
    public async Task<IReadOnlyList<ObjectMember>> LateGuestsAsync(CancellationToken cancel = default) =>
        await NamedAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Late).ConfigureAwait(false);

    /// <summary>Lets somebody read or write, with the device on a card. Who may more already keeps that.</summary>
    /// <remarks>The person's devices that are known to be removed, in any private object here, stay out.</remarks>
    /// <param name="card">What <c>HhsNode.CardAsync</c> answers on that device, or <c>hhs id --card</c> shows there.</param>
    /// <param name="right">The least that the person may do: anything but <see cref="MemberRight.Own"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That is no card or one of a removed device, the object is open, or you may not let others in.</exception>
    public Task<ContentHash> AddMemberAsync(string card, MemberRight right = MemberRight.Write, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(card);
        CheckGiven(right);
        return CardText.TryRead(card, out var read, out var why) ? EntryAsync(AddAsync(read, right, cancel))
            : Task.FromException<ContentHash>(new HhsException(why));
    }

    /// <summary>Lets in somebody whose card the object has already: a guest who came too late or is one too many, or a former member.</summary>
    /// <param name="key">Key id of the person, or of one of the person's devices.</param>
    /// <param name="right">The least that the person may do; null for what the guest's invitation gave, and else to write.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is nobody's here, the object is open, or you may not let others in.</exception>
    public Task<ContentHash> AddKnownMemberAsync(KeyId key, MemberRight? right = null, CancellationToken cancel = default)
    {
        if (right is { } given) CheckGiven(given);
        return EntryAsync(AddAsync(key, right, cancel));
    }

    /// <summary>Lets in by a card, and answers the member as the object has it then.</summary>
    internal async Task<Decided> AddAsync(Card card, MemberRight right, CancellationToken cancel)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        await BringStrikesAsync(person, device, cancel).ConfigureAwait(false);
        var entry = await RootHandle.ApplyAsync(new MemberMessages.LetIn(card, (Right)right), cancel).ConfigureAwait(false);
        var listed = await RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers { Only = person }, null, cancel).ConfigureAwait(false);
        var member = listed.Member(person);
        if (member is { IsShutOut: false } && member.Right >= (Right)right && member.Devices.Contains(device)) return new(entry, member);
        throw NotSo($"the device {device} of {person} is not in");
    }

    /// <summary>The same by a key.</summary>
    internal async Task<Decided> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel)
    {
        string person = (await AllPeopleAsync(cancel).ConfigureAwait(false)).Anybody(key.ToString())?.Person ?? key.ToString();
        await BringStrikesAsync(person, "", cancel).ConfigureAwait(false);
        var entry = await RootHandle.ApplyAsync(new MemberMessages.LetInKnown(key.ToString(), (Right)(right ?? 0)), cancel).ConfigureAwait(false);
        var member = (await AllPeopleAsync(cancel).ConfigureAwait(false)).Member(key.ToString());
        if (member is { IsShutOut: false } && member.Right >= (Right)(right ?? 0)) return new(entry, member);
        throw NotSo($"{key} is not in");
    }

    // Before the right is given: with it, all devices of the person that have cards here get the key.
    private async Task BringStrikesAsync(string person, string device, CancellationToken cancel)
    {
        var known = await _host.Notes.StrikesAsync().ConfigureAwait(false);
        DeviceRevocation[] strikes = [.. known.Where(strike => strike.Person.KeyId.ToString() == person)];
        if (strikes.Length > 0) await RootHandle.ApplyAsync(MemberMessages.BringAlong.Of(strikes, device), cancel).ConfigureAwait(false);
    }

    /// <summary>An invitation for others, by which they find the object. Whoever joins a private one by it reads nothing until he is let in.</summary>
    /// <remarks>A node that nobody can dial names its peers that have the object, such as a relay. The call waits until one has all of it.</remarks>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Nobody could find the object: the node neither listens nor has a tracker, and no peer has the object.</exception>
    public Task<string> InviteAsync(CancellationToken cancel = default) => _host.InviteAsync(Root, null, cancel);

    /// <summary>An invitation that lets others into a private object, whether this node runs or not: whoever joins by it reads, or writes, at once.</summary>
    /// <remarks>Whoever sees it can use it first, and reads until it is used up or closed. <see cref="CloseLinkAsync"/> does that.</remarks>
    /// <param name="right">What they may do: read or write.</param>
    /// <param name="uses">How many people it is for, at most 1,000.</param>
    /// <param name="expires">After what time one of your devices closes the link, as soon as it runs and is connected; null for never.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, who asks may not let others in, or nobody could find the object.</exception>
    public Task<string> InviteAsync(MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default) =>
        InviteAsync(new AccessInvitationTerms(right, uses, expires, null), cancel);

    /// <summary>An invitation that lets in one person, who then has a name on all your devices.</summary>
    /// <remarks>The first to use it gets the name, unless you have a name for that person or have given this one to somebody else.</remarks>
    /// <param name="name">Your name for the guest: 1 to 47 characters.</param>
    /// <param name="right">The guest's right: read or write.</param>
    /// <param name="expires">After what time one of your devices closes the link; null for never.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, the object is open, you may not let others in, or nobody could find the object.</exception>
    public Task<string> InviteForAsync(string name, MemberRight right, TimeSpan? expires = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return InviteAsync(new AccessInvitationTerms(right, 1, expires, name), cancel);
    }

    /// <summary>The links by which somebody can still come into a private object.</summary>
    /// <exception cref="HhsException">The object is open.</exception>
    public async Task<IReadOnlyList<ObjectLink>> LinksAsync(CancellationToken cancel = default) =>
        [.. (await AllLinksAsync(cancel).ConfigureAwait(false)).Links.Where(one => one.IsOpen && one.Used < one.Uses)
            .Select(one => new ObjectLink(KeyId.Parse(one.Link), (MemberRight)one.Right, one.Uses, one.Used, KeyId.Parse(one.By)))];

    /// <summary>Lets nobody in by a link any more. Who is in stays; who came by it and was not heard of yet is not in.</summary>
    /// <param name="link">Its key id, as <see cref="LinksAsync"/> answers it.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is no link's, or you may not close it.</exception>
    public async Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel = default)
    {
        var entry = await RootHandle.ApplyAsync(new LinkMessages.Close(link.ToString()), cancel).ConfigureAwait(false);
        var closed = (await AllLinksAsync(cancel).ConfigureAwait(false)).Find(link);
        return closed is { IsOpen: false } ? entry : throw NotSo($"the invitation {link} is still open");
    }

    /// <summary>All people who are or were in the object.</summary>
    internal Task<MemberList> AllPeopleAsync(CancellationToken cancel) => RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers(), null, cancel);

    /// <summary>All links that were ever opened.</summary>
    internal Task<LinkList> AllLinksAsync(CancellationToken cancel) => RootHandle.AskAsync<LinkList>(new LinkMessages.GetLinks(), null, cancel);

    /// <summary>Opens a link, and keeps its end and its guest's name. Whoever has its key may come in by it.</summary>
    internal async Task OpenLinkAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel = default)
    {
        if (terms.For is { } name && _host.Notes.WhyNoName(name) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        string byLink = Statement.Sign(Change.OpeningText(Root, (Right)terms.Right, terms.Uses), Change.OpeningProtocol, link);
        var opening = new Change.Opens(link.PublicKey, new MemberSecret(link).Boxes, (Right)terms.Right, terms.Uses, byLink);
        await RootHandle.ApplyAsync(new MemberMessages.Decide(opening), cancel).ConfigureAwait(false);
        await _host.Notes.KeepAsync(Root, link.KeyId, terms.For, terms.Expires).ConfigureAwait(false);
    }

    private async Task<string> InviteAsync(AccessInvitationTerms terms, CancellationToken cancel)
    {
        CheckTerms(terms.Right, terms.Uses, terms.Expires);
        var link = SecretKey.Generate(SystemRandom.Instance);
        string invitation = await _host.InviteAsync(Root, link, cancel).ConfigureAwait(false);   // a link that nobody is told of is not opened
        await OpenLinkAsync(link, terms, cancel).ConfigureAwait(false);
        await _host.DeliverAsync(invitation, cancel).ConfigureAwait(false);
        return invitation;
    }

    /// <summary>Comes in by a link, as soon as its opening is here and all that the connected peers have: it may be closed by now.</summary>
    /// <param name="link">The link's key.</param>
    /// <param name="card">This device's card.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The link is closed or used up, or is none for this person.</exception>
    internal async Task ComeInAsync(SecretKey link, Card card, CancellationToken cancel)
    {
        var secret = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(secret);
        for (var pause = BetweenLooks; ; pause = pause < LongestPause ? 2 * pause : pause)
        {
            await WhenSyncedAsync(cancel).ConfigureAwait(false);
            try
            {
                await RootHandle.ApplyAsync(new LinkMessages.ComeIn(secret, card), cancel).ConfigureAwait(false);
                return;
            }
            catch (HhsException early) when (early.Why == LinkMessages.NotOpened)
            {
                await Task.Delay(pause, cancel).ConfigureAwait(false);
            }
        }
    }

    private static void CheckTerms(MemberRight right, int uses, TimeSpan? expires)
    {
        if (right is not (MemberRight.Read or MemberRight.Write))
            throw new ArgumentOutOfRangeException(nameof(right), right, "an invitation gives access to read or to write");
        if (uses is < 1 or > Change.UsesMax) throw new ArgumentOutOfRangeException(nameof(uses), uses, $"an invitation is for 1 to {Change.UsesMax} people");
        if (expires <= TimeSpan.Zero) throw new ArgumentOutOfRangeException(nameof(expires), expires, "an invitation must expire in the future");
    }

    private static void CheckGiven(MemberRight right)
    {
        if (right is < MemberRight.Read or > MemberRight.Manage)
            throw new ArgumentOutOfRangeException(nameof(right), right, "a user can be added as a reader, a writer or a manager");
    }

    /// <summary>Removes a person, with all devices: they keep what they have read, and get nothing new.</summary>
    /// <remarks>Links that the person has opened or came by are closed. <see cref="LinksAsync"/> answers those that stay open.</remarks>
    /// <param name="person">Key id of the person, or of one of the person's devices.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is an owner's or nobody's here, the object is open, or you may not remove this person.</exception>
    public Task<ContentHash> RemoveMemberAsync(KeyId person, CancellationToken cancel = default) => EntryAsync(RemoveAsync(person, cancel));

    /// <summary>Removes a person, and answers whom the key stood for.</summary>
    internal async Task<Decided> RemoveAsync(KeyId key, CancellationToken cancel)
    {
        var entry = await RootHandle.ApplyAsync(new LinkMessages.SendAway(key.ToString()), cancel).ConfigureAwait(false);
        var people = await AllPeopleAsync(cancel).ConfigureAwait(false);
        if (people.Member(key.ToString()) is { } still) throw NotSo($"{key} still reads, as the member {still.Person}");
        return new(entry, people.Anybody(key.ToString()) ?? new(key.ToString(), Right.None, []));
    }

    private async Task<IReadOnlyList<ObjectMember>> NamedAsync(MemberList.Listed[] people)
    {
        var names = await _host.Notes.NamesAsync(RootHandle).ConfigureAwait(false);
        return [.. people.Select(one => ObjectMember.Of(one).Named(names))];
    }

    private static async Task<ContentHash> EntryAsync(Task<Decided> deciding) => (await deciding.ConfigureAwait(false)).Entry;

    private static HhsException NotSo(string what) =>
        new(new(RejectCode.InvalidOperation, $"{what}, although this device has written the change: it conflicts with another change to the members"));

    /// <summary>The same object for who takes it for a private one, and is refused an open one: an id, a name or an invitation says nothing of that.</summary>
    internal ObjectHandle OnlyPrivate() => new(_host, Id) { Root = Root, Path = Path, TypeId = TypeId, Followed = Followed, _seen = _seen, _isPrivate = false };

    /// <summary>Refuses an open object to who takes it for a private one.</summary>
    internal async Task CheckPrivateAsync(CancellationToken cancel)
    {
        if (_isPrivate != false) return;
        if (!(await StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw new HhsException(new(RejectCode.InvalidOperation, $"object {Root} is not private, which you asked for: anybody with its id can read it"));
        _isPrivate = true;
    }

    private async Task<T> SendCheckedAsync<T>(object message, CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        return await _host.AskAsync<T>(Root, message, cancel).ConfigureAwait(false);
    }

    /// <summary>The object in whose log it is, with all that is known.</summary>
    internal ObjectHandle RootHandle => new(_host, Root);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    /// <summary>A change about a person: its last entry, and the person as the object has them afterwards.</summary>
    internal sealed record Decided(ContentHash Entry, MemberList.Listed Person);
}
