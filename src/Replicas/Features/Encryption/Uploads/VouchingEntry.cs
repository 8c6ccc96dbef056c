namespace Hhs.Replicas;

/// <summary>An empty entry on top of removed authors' entries, so that peers take those from this device. See <see cref="UploadPolicy"/>.</summary>
/// <remarks>
/// A connection proves only the node's key. If the device is a member by another key, peers could skip entries that it has,
/// and its sync would not finish before its next write.
/// </remarks>
internal static class VouchingEntry
{
    /// <summary>Yields the entry's payload if this device needs one.</summary>
    public static IEnumerable<Literal.Map> IfNeeded(MemberView members, Func<DagVersion> on)
    {
        if (members.Keys is not [var nodeKey, _, ..]) yield break;
        var (obj, at) = (members.Outer, on());
        var current = new CurrentMembers(obj);
        if (current.Contains(nodeKey.Id) || obj.JudgeFrom(at).Of(members.WritingKey.Id, at) < Right.Read) yield break;
        if (!at.Tips.ToArray().Select(obj.AuthorOf).All(current.Contains)) yield return members.RequestKeys([], at);
    }
}
