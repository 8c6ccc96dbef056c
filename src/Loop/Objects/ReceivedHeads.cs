using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Tracks the latest heads of one peer whose entries are all stored here.</summary>
/// <remarks>
/// While others keep writing, the peer's newest heads can always be ahead of this copy. So the class waits for one announcement at a time.
/// A peer announces a long history in stages, which look like its real heads. Only a small step, or a pause, shows that the stages have ended.
/// </remarks>
/// <param name="local">The local copy.</param>
/// <param name="stageEntries">The number of entries in a stage.</param>
internal sealed class ReceivedHeads(LocalObject local, int stageEntries)
{
    private Position? _awaited;
    private TimeSpan? _receivedAt;
    private bool _isPastStages;

    /// <summary>The latest announced heads that have arrived with all their entries; null before the first.</summary>
    public Position? Latest { get; private set; }

    /// <summary>Returns whether this copy has all entries that the peer had when it joined.</summary>
    public bool HasCaughtUp(TimeSpan now) => _isPastStages || (_awaited is null && now - _receivedAt >= TopicSync.NextStageTimeout);

    /// <summary>Call it after the peer may have announced new heads, and after entries were stored.</summary>
    public void Update(Position announced, TimeSpan now)
    {
        if (_awaited is { } awaited && IsStored(awaited))
        {
            _isPastStages = _isPastStages || IsSmallStep(awaited);
            (Latest, _awaited, _receivedAt) = (awaited, null, now);
        }
        if (!ReferenceEquals(announced, Latest))
        {
            if (IsStored(announced)) (Latest, _awaited, _receivedAt) = (announced, null, _receivedAt ?? now);
            else _awaited ??= announced;
        }
        _isPastStages |= Latest is not null && IsWhole(Latest) && local.Durable.Count < stageEntries;
    }

    private bool IsStored(Position heads) => heads.All(local.Durable.Contains);

    // Each stage has at least half of its entries beyond the previous one.
    private bool IsSmallStep(Position heads)
    {
        var log = local.Replica.Log;
        if (Latest is null || !IsWhole(heads)) return false;
        if (!log.TryVersion(Latest, out var before) || !log.TryVersion(heads, out var after)) return false;
        return log.EntriesBetween(before, after).Count < stageEntries / 4;
    }

    // Very many heads are announced in parts.
    private static bool IsWhole(Position heads) => heads.Count < WireLimits.HashesMax;
}
