using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Refuses the requests of spaces and private objects that mean nothing in a group. It comes after the handlers that take member commands.</summary>
internal sealed class InapplicableRequests(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        if (WhyNot(request) is not { } why) return false;
        context.Answer(caller, new ObjectProtocol.Refused(why));
        return true;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private static Reject? WhyNot(object request) => request switch
    {
        ObjectProtocol.Apply { Command: SpaceMessages.Write(var payload) } when payload.Text("action") == "seal" =>
            Ruling.No("a group's sealer seals each write by itself: wait until your write is final"),
        ObjectProtocol.Apply { Command: IMemberCommand } => Ruling.No("a group has no such change of members: invite, set a right, or remove a member"),
        ObjectProtocol.Ask { Query: ObjectCopy.Get or ObjectCopy.GetWithOldSpellings } =>
            Ruling.No($"a group cannot be copied like this: {MessageHints.CopyGroup}"),
        _ => null,
    };
}
