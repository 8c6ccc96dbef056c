using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Takes stored objects over for a cluster node without loading them. Only <see cref="ObjectOwnership"/> uses it.</summary>
/// <remarks>
/// Devices join thousands of objects that have not changed, and a summary is enough to answer them. The summary stays current,
/// because the former owner is fenced before it is read. One batch runs at a time, and the objects that are added meanwhile form the next.
/// </remarks>
internal sealed class FencingBatches(IBatchJournal journal)
{
    private HashSet<ContentHash> _next = [], _running = [];

    /// <summary>The outcome for one object. <c>Summary</c> is null if the object is missing, or must be loaded.</summary>
    internal sealed record Outcome(bool IsStored, ObjectSummary? Summary);

    public void Add(ContentHash id) => _next.Add(id);

    /// <summary>Removes a waiting object. Returns false if its batch is running, which can still fence the next owner.</summary>
    public bool TryCancel(ContentHash id) => _next.Remove(id) || !_running.Contains(id);

    /// <summary>Returns the work of the next batch, which blocks on the store. Returns null if no object waits, or a batch is running.</summary>
    public Func<Dictionary<ContentHash, Outcome>>? TryStart()
    {
        if (_running.Count > 0 || _next.Count == 0) return null;
        (_running, _next) = (_next, []);
        ContentHash[] ids = [.. _running];
        return () => Fence(ids);
    }

    /// <summary>Ends the running batch, and returns its objects.</summary>
    public HashSet<ContentHash> Complete()
    {
        var completed = _running;
        _running = [];
        return completed;
    }

    private Dictionary<ContentHash, Outcome> Fence(ContentHash[] ids)
    {
        var fenced = journal.FenceWriters(ids);
        var summaries = journal.GetSummaries(ids);
        // An attachment is loaded, because its topic must be opened as a quiet one.
        var attachments = journal.GetSettings([.. summaries.Keys.Select(id => StoreKeys.AttachmentPieces + id)]);
        return ids.ToDictionary(id => id, id =>
        {
            bool canStayUnloaded = fenced.Contains(id) && !attachments.ContainsKey(StoreKeys.AttachmentPieces + id);
            return new Outcome(summaries.ContainsKey(id), canStayUnloaded ? summaries.GetValueOrDefault(id) : null);
        });
    }
}
