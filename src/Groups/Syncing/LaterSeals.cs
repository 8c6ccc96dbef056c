namespace Hhs.Groups;

/// <summary>Makes a node wait while a peer shows a seal of the present sealer that lies beyond this node's newest.</summary>
/// <remarks>
/// A restored sealer would fork if it sealed first, and a device might encrypt for a removed member. Only a real seal causes a wait,
/// and each one only once, so a peer that shows seals and delivers none cannot stop the group.
/// </remarks>
internal sealed class LaterSeals(GroupLogs logs, PeerAccess access, Downloader downloader, GroupEnvironment environment)
{
    private readonly Dictionary<ContentHash, TimeSpan> _rosterDeadlines = [], _chapterDeadlines = [];

    public bool AwaitsRoster(GroupPeer peer)
    {
        if (peer.Status?.HeadSeal is not { Body: RosterSeal seal } entry || seal.Number <= Roster.Head.Number || !downloader.HasOtherLine(peer)) return false;

        // The seals of an earlier reign were undone. An unknown reign may be one that a backup lacks.
        bool isPossible = seal.Reign == Roster.Reigns[^1].Id || (!Roster.Has(seal.Reign) && access.IsTrusted(peer));
        return isPossible && Awaits(peer, entry, _rosterDeadlines);
    }

    public bool AwaitsChapter(GroupPeer peer)
    {
        if (peer.Status?.ChapterSeal is not { Body: ChapterSeal seal } entry || seal.After.ChapterId != Roster.Present.Id) return false;
        return seal.Number > logs.Chapters.Of(Roster.Present).Count && access.IsTrusted(peer) && Awaits(peer, entry, _chapterDeadlines);
    }

    /// <summary>Starts the waits again, because blocks are arriving.</summary>
    /// <param name="hasRosterChanged">False for blocks of a chapter. Any writer can cause those, and they bring no roster seal nearer.</param>
    public void OnDelivered(bool hasRosterChanged)
    {
        if (hasRosterChanged) _rosterDeadlines.Clear();
        _chapterDeadlines.Clear();
    }

    private Roster Roster => logs.Roster;

    private bool Awaits(GroupPeer peer, GroupEntry seal, Dictionary<ContentHash, TimeSpan> deadlines)
    {
        if (peer.IsIgnored || seal.Author != Roster.Sealer || !seal.IsSigned) return false;
        if (deadlines.Count < SealsMax) deadlines.TryAdd(seal.Id, environment.Elapsed() + Timeout);
        return deadlines.TryGetValue(seal.Id, out var deadline) && !environment.HasCome(deadline);
    }

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private const int SealsMax = 16;
}
