using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Asks a relay's admitted objects for their members, a few at a time, and keeps the latest results.</summary>
/// <param name="send">Sends a query to an object, and passes the result to <see cref="OnAnswered"/>.</param>
internal sealed class MemberQueries(Action<ContentHash, GetMemberNodes> send)
{
    private readonly Dictionary<ContentHash, GetMemberNodes.Result> _results = [];
    private readonly HashSet<ContentHash> _due = [], _running = [], _unanswered = [], _failed = [];

    public IReadOnlyDictionary<ContentHash, GetMemberNodes.Result> Results => _results;

    public bool IsIdle => _running.Count == 0;

    /// <summary>True while the first query of an object is waiting or running.</summary>
    public bool IsLoading => _unanswered.Count > 0;

    /// <summary>True if the members of all objects are known.</summary>
    public bool IsComplete => _unanswered.Count == 0 && _failed.Count == 0;

    /// <summary>Returns the members in an object's response, or null if it is worth asking again. An invalid object has none.</summary>
    public static GetMemberNodes.Result? ResultOf(object response) => response switch
    {
        ObjectProtocol.Answered(GetMemberNodes.Result result) => result,
        ObjectProtocol.Refused({ Code: RejectCode.Declined or RejectCode.NotStored or RejectCode.TimedOut }) => null,
        _ => new([], Position.Empty),
    };

    public bool Contains(ContentHash id) => _results.ContainsKey(id) || _unanswered.Contains(id) || _failed.Contains(id);

    /// <summary>Asks an object now, or after its running query.</summary>
    public void Request(ContentHash id)
    {
        if (!Contains(id)) _unanswered.Add(id);
        _due.Add(id);
        SendDue();
    }

    public void RepeatFailed()
    {
        _due.UnionWith(_failed);
        SendDue();
    }

    /// <summary>Records a result, which is null if the query has failed. Returns true if the members may have changed.</summary>
    public bool OnAnswered(ContentHash id, GetMemberNodes.Result? result)
    {
        _running.Remove(id);
        bool isChanged = Contains(id) && Record(id, result);
        SendDue();
        return isChanged;
    }

    /// <summary>Returns false if the object was not known.</summary>
    public bool Forget(ContentHash id)
    {
        _due.Remove(id);
        return _results.Remove(id) | _unanswered.Remove(id) | _failed.Remove(id);
    }

    private bool Record(ContentHash id, GetMemberNodes.Result? result)
    {
        bool isFirst = _unanswered.Remove(id);
        if (result is null)
        {
            _failed.Add(id);
            return isFirst;
        }
        bool isNew = !ReferenceEquals(result, _results.GetValueOrDefault(id));
        _results[id] = result;
        return _failed.Remove(id) || isNew;
    }

    private void SendDue()
    {
        foreach (var id in _due.Where(id => !_running.Contains(id)).Take(RunningMax - _running.Count).ToArray())
        {
            _due.Remove(id);
            _running.Add(id);
            send(id, new(_results.GetValueOrDefault(id)));
        }
    }

    // A query loads its object, and a relay may have stored thousands before it became members-only.
    private const int RunningMax = 8;
}
