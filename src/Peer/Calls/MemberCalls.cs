using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for the members of private objects.</summary>
internal static class MemberCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("members.all", async call => Told.List(
            (await (await call.ObjectAsync().ConfigureAwait(false)).MembersAsync().ConfigureAwait(false)).Select(Member))),
        Idempotent("members.late", async call => Told.List(
            (await (await call.ObjectAsync().ConfigureAwait(false)).LateGuestsAsync().ConfigureAwait(false)).Select(Member))),
        // This call is idempotent, because adding an existing member changes nothing.
        Idempotent("members.add", async call =>
        {
            var (obj, card) = (await call.ObjectAsync().ConfigureAwait(false), call.Text("card"));
            var adding = KeyId.TryParse(card, out var key)
                ? obj.AddKnownMemberAsync(key, call.Has("right") ? Right(call) : null)
                : obj.AddMemberAsync(card, Right(call));
            return await Told.EntryAsync(adding).ConfigureAwait(false);
        }),
        Once("members.remove", async call =>
            await Told.EntryAsync((await call.ObjectAsync().ConfigureAwait(false)).RemoveMemberAsync(call.Key("key"))).ConfigureAwait(false)),
        Once("members.invite", async call =>
        {
            var right = Right(call);
            if (right == MemberRight.Manage || !call.Has("right")) throw Call.Wrong("right", "is to be read or write");
            int uses = call.Number("uses", 1);
            if (uses is < 1 or > Change.UsesMax) throw Call.Wrong("uses", $"is to be from 1 to {Change.UsesMax}");
            string? name = call.TextOrNothing("for");
            if (name is not null && uses > 1) throw Call.Wrong("for", "names one person, so 'uses' is to be 1");
            TimeSpan? expires = call.Has("expires") ? TimeSpan.FromSeconds(call.Number("expires")) : null;
            if (expires <= TimeSpan.Zero) throw Call.Wrong("expires", "is to be a number of seconds over 0");
            var obj = await call.ObjectAsync().ConfigureAwait(false);
            return await (name is null ? obj.InviteAsync(right, uses, expires) : obj.InviteForAsync(name, right, expires)).ConfigureAwait(false);
        }),
        Idempotent("members.links", async call => Told.List(
            (await (await call.ObjectAsync().ConfigureAwait(false)).LinksAsync().ConfigureAwait(false)).Select(Link))),
        Once("members.close", async call =>
            await Told.EntryAsync((await call.ObjectAsync().ConfigureAwait(false)).CloseLinkAsync(call.Key("key"))).ConfigureAwait(false)),
        Idempotent("members.changes", async call => Told.List((await UndoingAsync(call).ConfigureAwait(false)).All().Select(Undoable))),
        Once("members.undo", async call =>
        {
            var undoing = await UndoingAsync(call).ConfigureAwait(false);
            return Outcome(await undoing.UndoAsync(undoing.Of(call.Key("key")), isMeant: !call.Flag("preview")).ConfigureAwait(false));
        }),
        Once("members.restoreTexts", async call =>
        {
            var undoing = await UndoingAsync(call).ConfigureAwait(false);
            return Outcome(await undoing.RestoreTextsAsync([call.Id("entry")], isMeant: !call.Flag("preview")).ConfigureAwait(false));
        }),
    ];

    private static Literal Member(ObjectMember member) => Literal.Map.Of(
        ("person", member.Person.ToString()), ("right", NameOf(member.Right)), ("devices", Told.Texts(member.Devices.Select(device => device.ToString()))),
        ("name", Told.OrNothing(member.Name)), ("claimedName", Told.OrNothing(member.ClaimedName)), ("isExtra", member.IsExtra));

    private static Literal Outcome(MemberUndo comes) => Literal.Map.Of(
        ("undone", Told.List(comes.Undone.Select(Told.Of))), ("before", Told.List(comes.Before.Select(Member))),
        ("after", Told.List(comes.After.Select(Member))), ("back", comes.Back.Count), ("gone", comes.Gone.Count), ("entry", Told.OrNothing(comes.Entry)),
        ("writers", Told.Texts(comes.Writers.Select(person => person.ToString()))), ("reopened", Told.Texts(comes.Reopened.Select(link => link.ToString()))));

    private static Literal Link(ObjectLink link) => Literal.Map.Of(
        ("link", link.Link.ToString()), ("right", NameOf(link.Right)), ("uses", link.Uses), ("used", link.Used), ("openedBy", link.OpenedBy.ToString()));

    // Commits first, because the undo reads the store, which may still lack the page's latest writes.
    private static async Task<MemberChangeUndo> UndoingAsync(Call call)
    {
        await call.Peer.StoreAsync().ConfigureAwait(false);
        return new(call.Peer.Journal, call.Peer.Identity, await call.ObjectAsync().ConfigureAwait(false)) { StoreAsync = call.Peer.StoreAsync };
    }

    private static Literal Undoable(MemberChangeUndo.Undoable one) => Literal.Map.Of(
        ("entry", Told.Of(one.Entry)), ("person", one.Person), ("device", one.Author), ("changes", Told.List(one.Changes.Select(Said))));

    private static Literal Said(Change change) => change switch
    {
        Change.Closes(var link) => Said("closes", link),
        Change.Gives(var person, var right) => Said("gives", person, right),
        Change.Opens opens => Said("opens", opens.Id, opens.Right),
        Change.Strikes(var strike) => Said("removes", strike.Device),
        Change.Takes(var person, var right) => Said("takes", person, right),
        _ => throw new System.Diagnostics.UnreachableException(change.GetType().Name),
    };

    private static Literal.Map Said(string what, string key, Right right = default) => Literal.Map.Of(
        ("what", what), ("key", key), ("right", right == default ? Told.Nothing : Change.NameOf(right)));

    private static MemberRight Right(Call call) => call.TextOrNothing("right") is not { } name ? MemberRight.Write
        : Given.FirstOrDefault(right => NameOf(right) == name) is > 0 and var right ? right
        : throw Call.Wrong("right", $"is to be one of {string.Join(", ", Given.Select(NameOf))}");

    private static string NameOf(MemberRight right) => right.ToString().ToLowerInvariant();

    private static readonly MemberRight[] Given = [MemberRight.Read, MemberRight.Write, MemberRight.Manage];
}
