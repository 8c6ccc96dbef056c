namespace Hhs.Replicas;

/// <summary>Requests of readers who have an invitation to write. The rules refuse the join of a member, so a manager's device gives the right.</summary>
/// <remarks><see cref="WriteRequestProofs"/> has their format. Source: docs/protocol/private.md#asking-to-write.</remarks>
internal static class WriteRequests
{
    /// <summary>Returns the payload of this device's request, none if it has asked already, or null if a manager would ignore the request.</summary>
    public static IEnumerable<Literal.Map>? Request(MemberView members, SecretKey link, DagVersion at)
    {
        var (obj, device) = (members.Outer, members.WritingKey.Id);
        if (!MayUse(obj, link.KeyId.ToString(), device, at)) return null;
        if (PendingAt(obj, at).Any(request => request.Device == device)) return [];
        return [members.RequestKeys(obj.WriteRequests.Create(device, link), at)];
    }

    /// <summary>Returns true if this device manages, and a request is pending.</summary>
    public static bool AreDue(MemberView members, DagVersion at) => members.MayManage && PendingAt(members.Outer, at).Any();

    /// <summary>Yields the payloads that grant each pending request, if this device manages. Append each payload before requesting the next.</summary>
    public static IEnumerable<IEnumerable<Literal.Map>> Grants(MemberView members, Func<DagVersion> on)
    {
        var obj = members.Outer;
        if (obj.JudgeFrom(on()).Of(members.WritingKey.Id, on()) < Right.Manage) yield break;
        foreach (var (device, link) in PendingAt(obj, on()).ToArray())
        {
            // An earlier request of this loop may have used the invitation up.
            if (MayUse(obj, link, device, on())) yield return new MemberMessages.LetInKnown(device, Right.Write).Entries(members, on, out _) ?? [];
        }
    }

    private static IEnumerable<(string Device, string Link)> PendingAt(PrivateObject obj, DagVersion at)
    {
        foreach (var link in new MemberRoster(obj, at).UnclosedLinks)
        {
            foreach (int request in link.Requests.Reverse().DistinctBy(obj.AuthorOf))
            {
                string device = obj.AuthorOf(request);
                if (MayUse(obj, link.Id, device, at) && !IsAnswered(obj, request, at)) yield return (device, link.Id);
            }
        }
    }

    // An invitation from before a member was made a reader must not undo that decision.
    private static bool MayUse(PrivateObject obj, string link, string device, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.Of(device, at) != Right.Read || judge.OpeningOf(link, at) is not { } opening) return false;
        if (obj.OpeningIn(opening, link)!.Right != Right.Write || !judge.KeyPolicy.IsUsable(link)) return false;
        string person = judge.DeviceOf(device, at)!.Value.Person;
        // A device's key can also be a member's personal key. The grant would then go to that member.
        if (new MemberRoster(obj, at).PersonOf(device) != person) return false;
        return obj.EntriesTagged(at, PrivateTags.TakenOf(Right.Write), person).All(take => obj.Scope.Log.Precedes(take, opening));
    }

    // A grant that an owner has undone is an answer too. Otherwise it would be repeated at once.
    private static bool IsAnswered(PrivateObject obj, int request, DagVersion at)
    {
        string person = obj.JudgeFrom(at).DeviceOf(obj.AuthorOf(request), at)!.Value.Person;
        var later = obj.EntriesTagged(at, PrivateTags.RightOf(Right.Write), person).Where(entry => obj.Scope.Log.Precedes(request, entry));
        return later.Any(entry => obj.JudgeFrom(at).Counts(entry) || obj.JudgeFrom(at).IsUndone(entry));
    }
}
