namespace Hhs.Model;

/// <summary>The most recently used replays of one object of a space. All states of that object share the cache.</summary>
/// <remarks>Each concurrent branch needs its own replay of the whole object. Without a limit, memory would grow with the square of the history.</remarks>
/// <param name="create">Creates a replay without operations.</param>
/// <param name="isLog">True if the object is an append-only log.</param>
internal sealed class ReplayCache(Func<MemberReplay> create, bool isLog)
{
    private readonly List<MemberReplay> _recent = [];   // The most recently used replay is the last.
    private MemberReplay? _empty;

    public bool IsLog => isLog;

    /// <summary>Creates a replay that is not cached. Any thread may call it.</summary>
    public MemberReplay Create() => create();

    /// <summary>Creates and caches a replay without operations.</summary>
    public MemberReplay Add()
    {
        if (_recent.Count == Capacity) _recent.RemoveAt(0);
        _recent.Add(create());
        return _recent[^1];
    }

    /// <summary>Returns the replay that currently represents a state, or null.</summary>
    public MemberReplay? Find(ReplayedState state)
    {
        for (int i = _recent.Count - 1; i >= 0; i--)
        {
            var replay = _recent[i];
            if (replay.At != state) continue;
            _recent.RemoveAt(i);
            _recent.Add(replay);
            return replay;
        }
        return null;
    }

    /// <summary>Validates an operation whose validity does not depend on earlier operations.</summary>
    public Reject? CheckOnEmpty(Literal.Map operation)
    {
        _empty ??= create();
        return _empty.Check(operation, _empty.Object.Scope.Log.FrontierVersion);
    }

    private const int Capacity = 16;
}
