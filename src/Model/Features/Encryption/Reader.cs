namespace Hhs.Model.Types.Sealed;

/// <summary>Somebody who is to have the keys: a device, an owner's own key, or an open link.</summary>
/// <param name="Id">Key id.</param>
/// <param name="Boxes">Its keys for boxes.</param>
internal sealed record Reader(ContentHash Id, BoxKeys Boxes)
{
    /// <summary>Those at a version, as known there.</summary>
    public static IReadOnlyList<Reader> At(SealedObject obj, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        var readers = obj.Owners.Select(owner => new Reader(ContentHash.Parse(owner.Key), owner.Value.Boxes)).ToList();
        foreach (string device in Named(SealedTags.Device).Concat(Named(SealedTags.Guest)).Distinct())
            if (OfDevice(obj, device, at) is { } reader) readers.Add(reader);
        foreach (string link in Named(SealedTags.Link).Distinct())
            if (judge.Open(link, at) is { } open
                && obj.Within(at, SealedTags.Joined, link).Count < open.Uses) readers.Add(new(ContentHash.Parse(link), open.Boxes));
        return readers;

        IEnumerable<string> Named(string key) => obj.Scope.TagsWithKey(key).Select(tag => tag.Value);
    }

    /// <summary>A device as a reader; null if it is to have no keys.</summary>
    public static Reader? OfDevice(SealedObject obj, string device, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.DeviceOf(device, at) is not var (person, _)) return null;
        if (judge.OfPerson(person, at) < Right.Read || IsBackByChance(obj, person, at)) return null;
        return new(ContentHash.Parse(device), obj.CardOf(device, at)!.Boxes);
    }

    /// <summary>Whether somebody was sent away, and reads only because who did that has lost the right to it.</summary>
    /// <remarks>
    /// Nobody has decided that he reads what comes. One decision is enough, whatever is dated back after it: else who was sent away could shut out others
    /// again and again. An owner who undoes that he was sent away has decided it, too.
    /// </remarks>
    public static bool IsBackByChance(SealedObject obj, string person, DagVersion at)
    {
        var log = obj.Scope.Log;
        var judge = obj.JudgeFrom(at);
        var sentAway = log.Cover(at, TagFilter.Of(obj.Scope.Tag(SealedTags.TakenOf(Right.Read), person)), entry => !judge.IsUndone(entry));
        if (sentAway.Count == 0 || obj.Owners.ContainsKey(person)) return false;
        int[] given = [.. obj.Within(at, SealedTags.RightOf(Right.Read), person)
            .Where(entry => !obj.Scope.TagsOf(entry, SealedTags.TakenOf(Right.Read)).Any(tag => tag.Value == person) && judge.Counts(entry))];
        return sentAway.Any(entry => given.All(each => log.Precedes(each, entry)));
    }
}
