namespace Hhs.Groups;

/// <summary>The requests that would count now, and wait for a seal. Nodes pass them on, so that a sealer cannot hide a removal.</summary>
internal sealed class PendingRequests(Diary diary, RosterLog roster, Func<long> seconds)
{
    private readonly HashSet<ContentHash> _lost = [];

    public PendingList List { get; } = new(diary, Note.PendingRequest);

    /// <summary>The requests in the order of sealing. Removals come first, and lost ones before others, so that no subject can strike back.</summary>
    public List<GroupEntry> InOrder() => [.. List.Entries.OrderBy(entry => (!_lost.Contains(entry.Id), entry.Body is not Removal))];

    /// <summary>The effects of the pending removals that would end the chapter.</summary>
    public IEnumerable<JudgedSeal> Removals =>
        List.Entries.Where(entry => entry.Body is Removal).Select(entry => Judge(entry).JudgedSeal).OfType<JudgedSeal>().Where(removal => removal.EndsChapter);

    public void Load()
    {
        foreach (var entry in List.Stored(roster.Group).Where(entry => Judge(entry).JudgedSeal is not null)) List.Add(entry, null);
        List.ForgetOthers();
    }

    public Ruling Judge(GroupEntry request) =>
        request.Body is Request or Removal ? RosterJudge.Judge(roster.Roster, request, seconds()) : Ruling.No("this is no request");

    /// <summary>Returns the reason why a peer's request is not taken now, or null. The caller verifies its signatures.</summary>
    public Reject? WhyNot(GroupEntry request)
    {
        if (Judge(request) is { JudgedSeal: null } refused) return refused.Why;
        if (!HasRoomFor(request.Author)) return NoRoom;

        // Anybody with a link can make up authors, so those must not take the room of members' requests.
        if (request.Body is Request.Join && List.Count >= JoinsMax) return NoRoom;
        if (request.Body is Request.Base && List.Entries.Any(other => other.Body is Request.Base && other.Author == request.Author)) return NoRoom;
        return request.Body is Removal || List.Bytes < BytesMax ? null : NoRoom;
    }

    /// <summary>Takes a removal that another line has sealed, if it counts in this one.</summary>
    public void AddLost(GroupEntry request)
    {
        if (request.Body is not Removal || Judge(request).JudgedSeal is null) return;
        _lost.Add(request.Id);
        if (!List.Has(request.Id)) List.Add(request, null);
    }

    /// <summary>Works like <see cref="AddLost"/> for a line that this node does not store. A sealer can sign any number of those.</summary>
    public void AddDeclined(GroupEntry request)
    {
        if (List.Has(request.Id) || HasRoomFor(request.Author)) AddLost(request);
    }

    /// <summary>Drops the requests that are sealed, stale or overtaken.</summary>
    public void CheckAgain()
    {
        foreach (var entry in List.Entries.Where(entry => Judge(entry).JudgedSeal is null).ToList()) List.Remove(entry.Id);
        _lost.RemoveWhere(id => !List.Has(id));
    }

    private bool HasRoomFor(KeyId author) => List.ShareOf(author).Count < AuthorRequestsMax;

    private const int AuthorRequestsMax = 256, JoinsMax = 1_024, BytesMax = 16 << 20;

    public static readonly Reject NoRoom = Ruling.Over($"too many requests wait for the sealer: at most {AuthorRequestsMax} of one device");
}
