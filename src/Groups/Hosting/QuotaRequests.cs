using Hhs.Actors.Objects;

namespace Hhs.Groups;

/// <summary>Tells a relay which devices belong to a group, so that a removed one neither holds the group's quota nor fills the relay with files.</summary>
internal sealed class QuotaRequests(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        object? answer = (request as ObjectProtocol.Ask)?.Query switch
        {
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
