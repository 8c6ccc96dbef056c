namespace Hhs.Replicas;

/// <summary>Warns a manager of a private object about people who need a decision. Other devices give no warning.</summary>
internal sealed class ManagerWarnings(LocalObject local, Action<ObjectEffect> emit)
{
    private string _extra = "", _late = "", _shutOut = "";
    private RightsJudge? _lastJudge;

    /// <summary>Gives the warnings that are due. A warning is repeated only if its list of people has changed.</summary>
    public void Check()
    {
        var (obj, at) = (local.Members!.Outer, local.Replica.Log.FrontierVersion);
        var judge = obj.JudgeFrom(at);
        if (judge == _lastJudge || judge.Of(local.Members.WritingKey.Id, at) < Right.Manage) return;
        _lastJudge = judge;
        var roster = new MemberRoster(obj, at);
        Warn(ref _extra, roster.ExcessGuests, "an invitation was used by more people than it was for");
        Warn(ref _late, roster.LateJoins.Select(join => join.Card.Person.KeyId.ToString()), "guests joined by a revoked invitation, and have no access");
        Warn(ref _shutOut, roster.ShutOutMembers,
            "members cannot read new changes, because a device that has lost its right had removed them, or they may be a removed member under a new name");
    }

    private void Warn(ref string warned, IEnumerable<string> persons, string message)
    {
        string list = string.Join(' ', persons.Distinct().Order(StringComparer.Ordinal).Take(PersonsMax));
        if (list.Length > 0 && list != warned) emit(new ObjectEffect.Warn($"{message}. Add or remove each of: {list}"));
        warned = list;
    }

    private const int PersonsMax = 16;
}
