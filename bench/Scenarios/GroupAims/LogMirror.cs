using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Bench.GroupAims;

/// <summary>Keeps a group's logs in a real journal equal to those of a replica that runs in memory.</summary>
internal sealed class LogMirror
{
    private readonly IJournal _journal;
    private readonly GroupStore _store;

    public LogMirror(IJournal journal, Entry create)
    {
        Histories.Store([create], journal);
        (_journal, _store) = (journal, new(journal, create.Hash));
    }

    /// <summary>Commits all appends and drops since the last call. With <paramref name="only"/>, it leaves out all other logs.</summary>
    public void Follow(IGroupStore source, string? only = null)
    {
        foreach (string log in _store.Logs.Except(source.Logs)) _store.Drop(log);
        foreach (string log in source.Logs.Where(log => only is null || log == only))
        {
            for (int position = _store.CountOf(log); position < source.CountOf(log); position++) _store.Append(log, source.Read(log, position));
        }
        var changes = _store.Take();
        _journal.Append(_store.Prepare(changes));
        _store.Finish(changes);
    }
}
