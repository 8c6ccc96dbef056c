using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Handles the requests by which a user's home adds her devices to a group and removes them. See <see cref="GroupDeviceMessages"/>.</summary>
internal sealed class DeviceRequests : IGroupRequests
{
    private readonly GroupContext _context;
    private readonly PinKeeper _pins;
    private bool _isReplaced;

    public DeviceRequests(GroupContext context)
    {
        (_context, _pins) = (context, new(context));
        _pins.Receive();
        // A step that brings a revoked device in would otherwise welcome it, and encrypt the outbox for it.
        context.Replica.Writing += new OwnDeviceUpkeep(context).Run;
    }

    public bool TryHandle(object request, object caller)
    {
        // A newer pin can end the wait for an undone seal. Each opening and each recovery begins with one of these requests.
        if (request is ObjectProtocol.Ask { Query: GroupMessages.GetStatus or MemberMessages.GetMembers }) _pins.Receive();
        object? response = request switch
        {
            ObjectProtocol.Ask { Query: GroupDeviceMessages.GetState } => new ObjectProtocol.Answered(State),
            ObjectProtocol.Ask { Query: GroupDeviceMessages.FindDevices(var keys) } => new ObjectProtocol.Answered(Array.FindAll(keys, IsDevice)),
            ObjectProtocol.Ask { Query: GroupDeviceMessages.GetSuccessor } when _context.View.IsReady => new ObjectProtocol.Answered(Successor()),
            ObjectProtocol.Apply or ObjectProtocol.ApplyAll when _isReplaced => new ObjectProtocol.Refused(Replaced),
            ObjectProtocol.Apply { Command: MoveMessages.Move } => Respond(Replace()),
            ObjectProtocol.Apply { Command: MemberMessages.Decide { All.Items: [var change] } decide } => Decide(change, decide.By?.Signing),
            ObjectProtocol.Apply { Command: GroupMessages.ShowPhrase show } => Respond(ShowPhrase(show.By?.Signing)),
            // The devices of a former member are out. If one returns, the upkeep strikes it.
            ObjectProtocol.Apply { Command: FormerMemberRevocation } => Respond(null),
            _ => null,
        };
        if (response is not null) _context.Answer(caller, response);
        return response is not null;
    }

    public void OnChanged() => _pins.Publish();

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupReplica Replica => _context.Replica;

    private Roster Roster => Replica.Roster;

    private GroupDeviceMessages.State State => new(
        Roster.Sealer.ToString(),
        IsCurrent: Replica.Own.IsIn && Replica.Parts.Reader.IsCurrent,
        HasPhrase: Replica.Own.Person is { } person && Roster.FindReader(person) is { IsIn: true },
        IsUnused);

    // The first entry admits the founder's device and phrase. Any other request but the first base shows a use.
    private bool IsUnused =>
        Replica.Own.Find(Roster.Line[0].Author) is not null
        && Roster.Line.Skip(1).All(seal => seal.Kind == EntryKind.Base)
        && Replica.Parts is { Wishes.Count: 0, Outbox.Count: 0, Reader.Final.State.Numbers.Count: 0 };

    private bool IsDevice(string key) => KeyId.TryParse(key, out var id) && Roster.FindReader(id) is { Kind: ReaderKind.Device };

    private GroupDeviceMessages.Successor Successor() =>
        new(DeviceGroups.NewPayload(_context.Host.Journal, _context.Host.Setup.Identity, Roster.Sealer), _context.View.Final.Rules.Text);

    // The caller deletes the group next, so no write may come in between.
    private Reject? Replace()
    {
        _isReplaced = IsUnused;
        return _isReplaced ? null : new(RejectCode.InvalidOperation, "a group that is in use cannot be replaced");
    }

    private object? Decide(Literal change, SecretKey? phrase) => AccessChange.Read(change, isVerified: true) switch
    {
        AccessChange.AddDevice(var card) => Respond(_context.Host.WhyReadOnly ?? AddDevice(card, phrase)),
        AccessChange.Strikes(var revocation) => Respond(_context.Host.WhyReadOnly ?? Strike(revocation, phrase)),
        _ => null,
    };

    private Reject? ShowPhrase(SecretKey? given) =>
        (given ?? new DeviceUser(_context.Host.Journal, Replica.Own.Node).Secret) is { } phrase ? Replica.Actions.ShowPhrase(phrase).Error : null;

    private Reject? AddDevice(Card card, SecretKey? phrase)
    {
        // Typing a phrase can give this device a new key.
        if (phrase is not null) Replica.ReloadKeys();
        else if (Replica.Parts.Wishes.HasCardOf(card.Device.KeyId)) return null;
        var why = Replica.Actions.AddCard(ReaderCard.Of(card), phrase).Error;
        if (why is null && phrase is not null && Replica.Own.Find(card.Device.KeyId) is not null)
        {
            Replica.Parts.Joining.KeepCard(ReaderCard.Of(card), new(phrase), Replica.Parts.Secrets.GroupSecret);
            if (Replica.Parts.Joining.AwaitsPin) return OtherLine;
        }

        // Home repeats a request after any other refusal, but a person with too many devices must first remove one.
        return why is { Code: RejectCode.OverLimit } limit ? limit with { Code = RejectCode.InvalidOperation } : why;
    }

    // A strike closes the person's invitations. So without her phrase, a device that she lost before she came to this group is left alone.
    private Reject? Strike(DeviceRevocation revocation, SecretKey? phrase)
    {
        var device = KeyId.Parse(revocation.Device);
        bool mayRead = Roster.FindReader(device) is { IsIn: true } || Replica.Parts.Wishes.HasCardOf(device);
        return mayRead || phrase is not null ? Replica.Actions.Strike(revocation, phrase).Error : null;
    }

    private object Respond(Reject? why) => why is { } refusal ? new ObjectProtocol.Refused(refusal) : new ObjectProtocol.Applied(Replica.Id);

    private static readonly Reject OtherLine =
        new(RejectCode.InvalidOperation, "no connected peer has the group as your other devices know it. This device joins when it reaches one");

    private static readonly Reject Replaced = new(RejectCode.InvalidOperation, "the empty group was replaced by that of your recovery phrase: open it again");
}
