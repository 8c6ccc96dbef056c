using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Commands and questions about links that let people into a private object, and what its members' nodes write by themselves.</summary>
internal static class LinkMessages
{
    /// <summary>This device comes in by a link; nothing where it may as much already.</summary>
    /// <param name="Link">The link's 32 secret bytes.</param>
    /// <param name="Card">The device's card.</param>
    public sealed record ComeIn(byte[] Link, Card Card) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at, link) = (members.Sealed, on(), new MemberSecret(SecretKey.FromSeed(Link)));
            string device = Card.Device.KeyId.ToString();
            var judge = obj.JudgeFrom(at);
            var right = judge.Of(device, at);
            // Of one that is closed the rules say so.
            var opened = judge.Open(link.Id, at) ?? obj.Within(at, SealedTags.Link, link.Id).Select(entry => obj.OpeningIn(entry, link.Id)).FirstOrDefault();
            why = opened is null && right == Right.None ? NotOpened : default;
            if (opened is null || right >= opened.Right) return why == default ? [] : null;
            string byLink = Statement.Sign(Change.JoinText(device, obj.Id, obj.Scope.Log.PositionOf(at)), Change.JoinProtocol, link.Signing);
            return members.With(link).Entries(null, [new Change.Joins(link.Id, Card, byLink, opened.Right)], on);
        }
    }

    /// <summary>A person reads nothing that comes, and the links that this person has opened or came by are closed.</summary>
    /// <param name="Key">Key id of the person, or of one of the person's devices.</param>
    public sealed record SendAway(string Key) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Sealed, on());
            var roster = new Roster(obj, at);
            if (roster.PersonOf(Key) is not { } person) return MemberMessages.Refuse($"nobody is removed: {roster.Describe(Key)}", out why);
            if (obj.Owners.ContainsKey(person)) return MemberMessages.Refuse(OfOwner(person), out why);
            why = default;
            var links = roster.Links.Where(link => link.IsOpen && (MakerOf(obj, link, at) == person || roster.GuestsOf(link).Contains(person)));
            return members.Entries(null, [new Change.Takes(person, Right.Read), .. links.Select(link => new Change.Closes(link.Id))], on);
        }

        private string OfOwner(string owner) => owner == Key ? $"nobody is removed: {Key} is an owner, and an owner stays for good"
            : $"nobody is removed: {Key} is a device of the owner {owner}. {Advice.OwnerRemovesDevice}";
    }

    /// <summary>A link lets nobody in any more.</summary>
    /// <param name="Key">Its key id.</param>
    public sealed record Close(string Key) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            var roster = new Roster(members.Sealed, on());
            if (roster.LinkOf(Key) is null) return MemberMessages.Refuse($"no invitation is closed: {roster.Describe(Key)}", out why);
            why = default;
            return members.Entries(null, [new Change.Closes(Key)], on);
        }
    }

    /// <summary>What a member's node writes by itself, see <see cref="Upkeep"/>; mostly nothing.</summary>
    public sealed record Tend : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return members.Tend(on);
        }

        /// <summary>Whether there is something to write now. Nothing is written.</summary>
        public static bool IsOwed(LocalObject local) => local.IsTended && local.Members!.Tend(() => local.Replica.Log.FrontierVersion).Any();

        /// <summary>A while after which to do it once something has come: of its own on each node, so that not all write the same.</summary>
        public static TimeSpan After(IRandomSource random)
        {
            Span<byte> part = stackalloc byte[2];
            random.Fill(part);
            return LongestWait * ((part[0] << 8) | part[1]) / ushort.MaxValue;
        }

        private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);
    }

    /// <summary>All links that were ever opened; answers <see cref="LinkList"/>.</summary>
    public sealed record GetLinks : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is not SealedObject obj) return MemberMessages.Open;
            var roster = new Roster(obj, at);
            return new LinkList([.. roster.Links.Select(Listed)]);

            LinkList.Listed Listed(Roster.Link link) =>
                new(link.Id, link.Terms.Right, link.Terms.Uses, link.Joins.Count, MakerOf(obj, link, at), link.IsOpen, [.. roster.GuestsOf(link)]);
        }
    }

    /// <summary>Refusal of who comes by a link that nobody has opened in what is here: more may come.</summary>
    public static readonly Reject NotOpened = new(RejectCode.InvalidOperation,
        "the link by which this device is to come in has not arrived yet: whoever has shared it has to sync the object with a peer");

    private static string MakerOf(SealedObject obj, Roster.Link link, DagVersion at) => obj.CardOf(link.Maker, at)?.Person.KeyId.ToString() ?? link.Maker;
}

/// <summary>Links of a private object.</summary>
/// <param name="Links">Each by its key id, in their order.</param>
internal sealed record LinkList(LinkList.Listed[] Links)
{
    /// <summary>A link; null if its opening is not here.</summary>
    public Listed? Find(KeyId link) => Array.Find(Links, one => one.Link == link.ToString());

    /// <summary>A link that was opened.</summary>
    /// <param name="Link">Its key id.</param>
    /// <param name="Right">What it gives.</param>
    /// <param name="Uses">How many it is for.</param>
    /// <param name="Used">How many have come.</param>
    /// <param name="By">Who has opened it.</param>
    /// <param name="IsOpen">False once it is closed. One that is used up is open until a manager's device hears of that.</param>
    /// <param name="Guests">The people whom it has let in.</param>
    public sealed record Listed(string Link, Right Right, int Uses, int Used, string By, bool IsOpen, string[] Guests);
}
