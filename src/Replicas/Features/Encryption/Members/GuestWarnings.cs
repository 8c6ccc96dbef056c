using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>
/// Warns a manager of a private object about guests who need a decision: those who used an invitation beyond its limit, or used a revoked
/// one. Each warning is given once, and only on a manager's device.
/// </summary>
internal sealed class GuestWarnings(LocalObject local, Action<ObjectEffect> emit)
{
    private string _extra = "", _late = "";

    /// <summary>
    /// Warns about guests who used an invitation beyond its limit, or used a revoked one. A warning is repeated only if its list of guests has changed.
    /// </summary>
    public void Check()
    {
        var (obj, at) = (local.Members!.Sealed, local.Replica.Log.FrontierVersion);
        if (obj.JudgeFrom(at).Of(local.Members.WritingKey.Id, at) < Right.Manage) return;
        var roster = new MemberRoster(obj, at);
        Warn(ref _extra, roster.ExcessGuests, "an invitation was used by more people than it was for");
        Warn(ref _late, roster.LateJoins.Select(join => join.Card.Person.KeyId.ToString()), "guests joined by a revoked invitation, and have no access");
    }

    private void Warn(ref string warned, IEnumerable<string> persons, string message)
    {
        string list = string.Join(' ', persons.Distinct().Order(StringComparer.Ordinal).Take(PersonsMax));
        if (list.Length > 0 && list != warned) emit(new ObjectEffect.Warn($"{message}. Add or remove each of: {list}"));
        warned = list;
    }

    private const int PersonsMax = 16;
}
