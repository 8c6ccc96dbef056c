using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>The laws for each step in which an honest node drops chapters: it has a reason, and it can go on without them.</summary>
internal sealed class DropAudit(World world, TestNode node)
{
    private readonly List<Line> _dropped = [];

    /// <summary>Returns the id of the chapter that a log has, or null.</summary>
    public static ContentHash? ChapterIn(string log) =>
        log.StartsWith(Prefix, StringComparison.Ordinal) ? ContentHash.Parse(log.AsSpan(Prefix.Length, ContentHash.TextLength)) : null;

    // A later copy of a chapter is also dropped if it is on a wrong branch.
    public void OnDrop(string log)
    {
        if (log.EndsWith("/0", StringComparison.Ordinal) && ChapterIn(log) is { } chapter) _dropped.Add(world.Archive[chapter]);
    }

    public void Check(Line head)
    {
        int files = node.Store.Logs.Count(log => log.StartsWith("base/", StringComparison.Ordinal));
        Law.Require(files <= FilesMax + Parts.Logs.Requests.List.Count, "bounds", $"{node.Name} keeps {files} bases");
        if (_dropped.Count == 0) return;

        world.Trace.Add($"  {node.Name} drops {string.Join(' ', _dropped.Select(chapter => $"{chapter.Number}{(head.Has(chapter) ? "" : "'")}"))}");
        int[] starts = [.. _dropped.Where(head.Has).Select(chapter => chapter.Number).DefaultIfEmpty(-1)];
        _dropped.Clear();
        CheckReason(head, starts.Min());
        if (Parts.Loader.Origin is null) CheckRelay(head, starts.Max());
        else CheckDevice(starts.Max());
    }

    private GroupParts Parts => node.Replica.Parts;

    private void CheckReason(Line head, int oldest)
    {
        var later = head.Bases.Where(each => each.Chapter.Number > oldest).ToList();
        string? reason = later switch
        {
            _ when later.Exists(each => each.Request.Body is Request.Base { IsNow: true }) => "at once",
            _ when later.Exists(each => world.Archive.AgeOf(each) >= AgeMin) => "after thirty days",
            [_, ..] when node is { Person: null, IsFull: true } => "for room",
            _ when Parts.Dropper.NeedsScrub => "again before a scrub",
            _ => null,
        };
        Law.Require(reason is not null, "progress", $"{node.Name} drops a chapter before its time");
        world.Count($"drops {reason}");
    }

    private void CheckRelay(Line head, int newest)
    {
        var sealedBase = head.Bases.Last();
        bool hasBase = Parts.Logs.Files.IsComplete((Request.Base)sealedBase.Request.Body);
        Law.Require(hasBase && newest < sealedBase.Chapter.Number, "progress", $"{node.Name} drops what a newcomer needs");
    }

    private void CheckDevice(int newest)
    {
        var origin = Parts.Loader.Origin!;
        Law.Require(Parts.Reader.Chapter?.Start > newest, "progress", $"{node.Name} drops what it has not read");
        bool canRestart = world.Archive[origin.Chapter].Number > newest && origin.TryLoad(Parts.Logs.Files) is not null;
        Law.Require(canRestart, "progress", $"{node.Name} drops what its next start needs");
    }

    private const string Prefix = "chapter/";

    // The origin, the newest base, and the own states at three bases: the newest, the newest with "now", and the one whose days are counted.
    private const int FilesMax = 5;

    // The clocks are wrong by up to an hour in each direction.
    private static readonly TimeSpan AgeMin = TimeSpan.FromDays(30) - TimeSpan.FromHours(2);
}
