using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Answers the queries about a group's members, invitations, sealer and status. They work on any node, because the roster is not encrypted.</summary>
internal sealed class MemberQueries(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        if (request is not ObjectProtocol.Ask ask || Answer(ask.Query) is not { } answer) return false;
        context.Answer(caller, new ObjectProtocol.Answered(answer));
        return true;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupReplica Replica => context.Replica;

    private Roster Roster => Replica.Roster;

    private object? Answer(IObjectQuery query) => query switch
    {
        GroupMessages.GetEvents(var most) => GroupPast.EventsOf(Replica, most),
        GroupMessages.GetRoster => GroupRoster.Of(Roster, context.Host.UtcNow.ToUnixTimeSeconds()),
        GroupMessages.GetSelf => new GroupSelf(Replica.Own.Person?.ToString(), HasNothing()),
        GroupMessages.GetStatus => GroupTroubles.StatusOf(Replica, context.Host.UtcNow),
        GroupMessages.HasItems => context.View.IsReady,
        LinkMessages.GetLinks => ListLinks(),
        MemberMessages.GetMembers { Only: var only } => ListMembers(only),
        _ => null,
    };

    private bool HasNothing()
    {
        if (Replica.Own.Person is null) return true;
        bool isShared = Roster.Line.Any(decision => decision.Kind is EntryKind.Open or EntryKind.Give);
        return !isShared && Replica.Condition is { IsReady: true, Unsealed: 0 } && Replica.Parts.Reader.Final is { State.Numbers.Count: 0 };
    }

    private MemberList ListMembers(string? only)
    {
        var people = only is null ? Roster.Line.SelectMany(decision => decision.Rights).Select(change => change.Person).Distinct() : [KeyId.Parse(only)];
        var all = people.Select(Roster.FindMember).OfType<Member>().Select(Listed).OrderBy(member => member.Person, StringComparer.Ordinal).ToList();
        return new([.. all.Where(member => member.Right > Right.None)]) { Former = [.. all.Where(member => member.Right == Right.None)] };

        static MemberList.Listed Listed(Member member)
        {
            var devices = member.Readers.Where(reader => reader.Kind == ReaderKind.Device && (reader.IsIn || member.Right == Right.None));
            return new($"{member.Id}", member.Right, [.. devices.Select(device => $"{device.Key}").Distinct().Order(StringComparer.Ordinal)]);
        }
    }

    private LinkList ListLinks()
    {
        var guests = Roster.Line.Where(decision => decision.Kind == EntryKind.Join).ToLookup(join => join.Links[0], join => $"{join.Rights[0].Person}");
        var links = Roster.Line.Where(decision => decision.Kind == EntryKind.Open).Select(open => Roster.FindReader(open.Admitted[0].Key)!);
        return new([.. links.Select(Listed).OrderBy(link => link.Link, StringComparer.Ordinal)]);

        LinkList.Listed Listed(Reader link) =>
            new($"{link.Key}", link.Terms!.Right, link.Terms.Uses, link.Terms.Uses - link.UsesLeft, $"{link.Person}", link.IsOpen, [.. guests[link.Key]]);
    }
}
