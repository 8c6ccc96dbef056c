using Akka.Actor;
using Akka.Event;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Upkeep of a private object by its members: what came may leave somebody without a key, or a link without use.</summary>
public sealed partial class ObjectActor
{
    private (string Extra, string Late) _guestsLogged = ("", "");

    private sealed record Tend
    {
        public static readonly Tend Instance = new();
    }

    private sealed record LookForOwed
    {
        public static readonly LookForOwed Instance = new();
    }

    private void ReceiveUpkeep()
    {
        Receive<Tend>(_ => TendNow());
        Receive<LookForOwed>(_ => { if (LinkMessages.Tend.IsOwed(_local)) TendLater(); });
    }

    // The actor before this one may have ended before its time for upkeep had come.
    private void LookForOwedSoon()
    {
        if (!_services.IsOffline && Replica.Object is SealedObject) Self.Tell(LookForOwed.Instance);
    }

    private void TendNow()
    {
        if (_readOnly is not null || _releasing) return;
        _local.Write([new LinkMessages.Tend()], _services.Identity, AdmitTraced);
        LogGuests();
        StoreNext();
    }

    private void TendLater()
    {
        if (_services.IsOffline || IsToTend || !_local.IsTended) return;
        Timers.StartSingleTimer(nameof(Tend), Tend.Instance, LinkMessages.Tend.After(_services.Random));
    }

    private bool IsToTend => Timers.IsTimerActive(nameof(Tend));

    // Only a manager can do something about them.
    private void LogGuests()
    {
        var (obj, at) = (_local.Members!.Sealed, Replica.Log.FrontierVersion);
        if (obj.JudgeFrom(at).Of(_local.Members.Own.Id, at) < Right.Manage) return;
        var roster = new Roster(obj, at);
        (string Extra, string Late) now = (Some(roster.Extras), Some(roster.Late.Select(join => join.Card.Person.KeyId.ToString())));
        if (now.Extra.Length > 0 && now.Extra != _guestsLogged.Extra)
            Context.GetLogger().Warning("Object {0}: an invitation has let in more people than it was for. Add or remove each of: {1}", _id, now.Extra);
        if (now.Late.Length > 0 && now.Late != _guestsLogged.Late)
            Context.GetLogger().Warning("Object {0}: guests came while their invitation was closed, and are out. Add or remove each of: {1}", _id, now.Late);
        _guestsLogged = now;

        static string Some(IEnumerable<string> persons) => string.Join(' ', persons.Distinct().Order(StringComparer.Ordinal).Take(GuestsLoggedMax));
    }

    private const int GuestsLoggedMax = 16;
}
