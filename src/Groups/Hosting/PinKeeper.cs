using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Exchanges a group's <see cref="GroupPin"/> with the user's home object, through the store's settings.</summary>
internal sealed class PinKeeper(GroupContext context)
{
    private ContentHash _publishedAt;
    private GroupPin? _received;

    /// <summary>Makes a device that has not read the group wait for the seal that the user's other devices have pinned.</summary>
    public void Receive()
    {
        if (HasRead || Replica.Parts.Joining.IsUnderWay || context.Host.WhyReadOnly is not null) return;
        if (GroupPin.Read(context.Host.Journal, StoreKeys.ReceivedPin + Replica.Id) is not { } pin || pin == _received) return;
        _received = pin;
        Replica.Actions.Pin(pin.Seal);
    }

    /// <summary>Pins the newest seal that took an owner's power. A takeover is less likely to undo that than the line's newest seal.</summary>
    public void Publish()
    {
        if (_publishedAt == Roster.Head.Id || !HasRead || context.Host.WhyReadOnly is not null) return;
        _publishedAt = Roster.Head.Id;
        var seal = Roster.Line.LastOrDefault(TakesPower) ?? Roster.Line[0];
        if (seal.Number == 0 && Roster.Reigns.Count == 1) return;
        try
        {
            new GroupPin(Roster.Term.Number, Roster.Reigns.Count - 1, seal.Number, seal.Id).Save(context.Host.Journal, StoreKeys.OwnPin + Replica.Id);
        }
        catch (JournalException)
        {
            // The group's own commit reports a full disk. The next seal or start tries again.
        }
    }

    private GroupReplica Replica => context.Replica;

    private Roster Roster => Replica.Roster;

    private bool HasRead => Replica.Parts.Loader.Origin is not null;

    private bool TakesPower(JudgedSeal seal) => seal.Detail is SealDetail.Struck(var person, _)
        ? seal.EndsChapter && Roster.FindMember(person)!.At(seal.Number).Right == Right.Own
        : seal.Rights.Any(change => change.Before == Right.Own);
}
