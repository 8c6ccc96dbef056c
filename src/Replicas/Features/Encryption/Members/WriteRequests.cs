using Hhs.Actors.Private;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Requests of readers who have an invitation to write. The rules refuse the join of a member, so a manager's device gives the right.</summary>
/// <remarks>
/// Like those of <see cref="Departures"/>, a request asks for keys that cannot exist. Its names carry the invitation's id and signature.
/// Source: docs/protocol/private.md#asking-to-write.
/// </remarks>
internal static class WriteRequests
{
    /// <summary>Returns the payload of this device's request, none if it has asked already, or null if a manager would ignore the request.</summary>
    public static IEnumerable<Literal.Map>? Request(MemberView members, SecretKey link, DagVersion at)
    {
        var (obj, device) = (members.Sealed, members.WritingKey.Id);
        if (UsableLink(obj, link.KeyId.ToString(), device, at) is null) return null;
        if (PendingAt(obj, at).Any(request => request.Device == device)) return [];
        byte[] signature = Convert.FromBase64String(SignedStatement.Sign(Statement(obj, device), Protocol, link));
        ContentHash[] halves = [.. signature.Chunk(ContentHash.SizeBytes).Select(half => ContentHash.FromDigest(half))];
        return [members.RequestKeys([Name, link.KeyId.Hash, .. halves], at)];
    }

    /// <summary>Yields the payloads that grant the pending requests, if this device manages. Append each payload before requesting the next.</summary>
    public static IEnumerable<Literal.Map> Grants(MemberView members, Func<DagVersion> on)
    {
        var obj = members.Sealed;
        foreach (var (device, asked) in PendingAt(obj, on()).ToArray())
        {
            if (obj.JudgeFrom(on()).Of(members.WritingKey.Id, on()) < Right.Manage) yield break;
            // An earlier request of this loop may have used the invitation up.
            if (UsableLink(obj, asked.Id, device, on()) is not { } link) continue;
            foreach (var payload in new MemberMessages.LetInKnown(device, Right.Write).Entries(members, on, out _) ?? []) yield return payload;
            if (link.Joins.Count + 1 < link.Terms.Uses) continue;
            foreach (var payload in members.Entries(null, [new Change.Closes(link.Id)], on)) yield return payload;
        }
    }

    // Only a device's latest request counts, so that a reader cannot make the managers verify many signatures.
    private static IEnumerable<(string Device, MemberRoster.Link Link)> PendingAt(SealedObject obj, DagVersion at)
    {
        foreach (int request in obj.EntriesTagged(at, SealedTags.RequestedEpoch, Name.ToString()).Reverse().DistinctBy(obj.AuthorOf))
        {
            string device = obj.AuthorOf(request);
            if (obj.EntryAt(request).Needs is not [_, var id, var first, var second]) continue;
            if (UsableLink(obj, id.ToString(), device, at) is not { } link || IsAnswered(obj, request, at)) continue;
            string signature = Convert.ToBase64String([.. first.ToBytes(), .. second.ToBytes()]);
            if (SignedStatement.IsSigned(Statement(obj, device), Protocol, signature, link.Terms.Link)) yield return (device, link);
        }
    }

    // An invitation from before a member was made a reader must not undo that decision.
    private static MemberRoster.Link? UsableLink(SealedObject obj, string id, string device, DagVersion at)
    {
        var (judge, roster) = (obj.JudgeFrom(at), new MemberRoster(obj, at));
        if (judge.Of(device, at) != Right.Read || judge.OpeningOf(id, at) is not { } opening) return null;
        if (roster.LinkOf(id) is not { Terms.Right: Right.Write } link || roster.SpentLinks.Any(spent => spent.Id == id)) return null;
        var takes = obj.EntriesTagged(at, SealedTags.TakenOf(Right.Write), judge.DeviceOf(device, at)!.Value.Person);
        return takes.All(take => obj.Scope.Log.Precedes(take, opening)) ? link : null;
    }

    // A grant that an owner has undone is an answer too. Otherwise it would be repeated at once.
    private static bool IsAnswered(SealedObject obj, int request, DagVersion at)
    {
        string person = obj.JudgeFrom(at).DeviceOf(obj.AuthorOf(request), at)!.Value.Person;
        var later = obj.EntriesTagged(at, SealedTags.RightOf(Right.Write), person).Where(entry => obj.Scope.Log.Precedes(request, entry));
        return later.Any(entry => obj.JudgeFrom(at).Counts(entry) || obj.JudgeFrom(at).IsUndone(entry));
    }

    private static Literal.Map Statement(SealedObject obj, string device) => Literal.Map.Of(("device", device), ("object", obj.Id.ToString()));

    private const string Protocol = "hhs-actors/write/v1";
    private static readonly ContentHash Name = ContentHash.Of("hhs-actors/write/v1"u8);
}
