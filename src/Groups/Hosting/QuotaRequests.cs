using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Tells a relay which devices belong to a group, so that a removed one neither holds the group's quota nor fills the relay with files.</summary>
internal sealed class QuotaRequests(GroupContext context) : IGroupRequests
{
    private (GetMemberNodes.Result Result, int ActiveVersion)? _members;

    public bool TryHandle(object request, object caller)
    {
        object? answer = (request as ObjectProtocol.Ask)?.Query switch
        {
            GetMemberNodes => MemberNodes(),
            GetPayers query => PayersInsteadOf(query.Payer),
            GetRemovedDevices query => RemovedAmong(query.Keys, query.Previous),
            _ => null,
        };
        if (answer is not null) context.Answer(caller, new ObjectProtocol.Answered(answer));
        return answer is not null;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private Roster Roster => context.Replica.Roster;

    private GetMemberNodes.Result MemberNodes()
    {
        var (active, head) = (context.Replica.Parts.ActiveDevices, Position.Of([Roster.Head.Id]));
        if (_members is var (last, version) && last.Rights.Equals(head) && version == active.Version) return last;
        var nodes = active.NodesByDevice();
        _members = (new([.. Roster.Members.Select(Listed)], head) { Migrants = Migrants() }, active.Version);
        return _members.Value.Result;

        MemberList.Listed Listed(Member member)
        {
            var devices = member.Readers.Where(reader => reader is { Kind: ReaderKind.Device, IsIn: true }).Select(device => device.Key);
            return new($"{member.Id}", member.Right, [.. devices.SelectMany(device => nodes[device].Prepend(device)).Select(key => $"{key}")]);
        }
    }

    // Only an upgrade admits people ahead of the first base. The relay takes the first of them for the founder, and anybody can add an owner's card.
    private string[] Migrants()
    {
        if (Roster.Bases is not [var first, ..]) return [];
        var named = Roster.Line.Take(first.Number).SelectMany(decision => decision.Rights).Select(change => change.Person).Distinct();
        string[] people = [.. named.Where(person => Roster.FindMember(person)!.At(first.Number).Right > Right.None).Select(person => $"{person}")];
        return people.Length > 1 && people[0] == $"{Roster.Line[0].Rights[0].Person}" ? people : [];
    }

    private string[] PayersInsteadOf(string payer)
    {
        if (DeviceOf(payer) is { IsIn: true }) return [];
        var active = ActiveKeys();
        var devices = Roster.Readers.Where(reader => reader.Kind == ReaderKind.Device && active.Contains(reader.Key));
        return [.. devices.OrderByDescending(device => Roster.RightOf(device.Person)).Take(PayersMax).Select(device => device.Key.ToString())];
    }

    private GetRemovedDevices.Result RemovedAmong(string[] keys, GetRemovedDevices.Result? previous)
    {
        // The relay asks after each write, but only the roster can change the answer.
        var head = Position.Of([Roster.Head.Id]);
        if (previous?.Rights.Equals(head) == true) return previous;
        var active = ActiveKeys();
        string[] removed = [.. keys.Where(key => DeviceOf(key) is { IsIn: false } device && active.Contains(device.Key))];
        return new(removed, [.. keys.Where(key => DeviceOf(key) is { IsIn: true })], head);
    }

    private Reader? DeviceOf(string key) => KeyId.TryParse(key, out var id) && Roster.FindReader(id) is { Kind: ReaderKind.Device } device ? device : null;

    private HashSet<KeyId> ActiveKeys() => context.Replica.Parts.ActiveDevices.FindAll();

    private const int PayersMax = 256;
}
