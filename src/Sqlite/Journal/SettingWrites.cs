using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace Hhs.Sqlite;

/// <summary>Joins the settings that several threads write at the same time into one commit, so that they share its flush.</summary>
/// <param name="writeLock">The journal's write lock.</param>
/// <param name="commit">Writes the changes in one transaction. It is called under the lock.</param>
internal sealed class SettingWrites(Lock writeLock, Action<IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>>> commit)
{
    private readonly ConcurrentQueue<Request> _pending = [];

    /// <summary>Returns when the changes are on the disk. If the commit fails, each of its callers gets the exception.</summary>
    internal void Write(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        var own = new Request(changes);
        _pending.Enqueue(own);
        lock (writeLock)
        {
            if (!own.IsDone) CommitPending();
        }
        own.Failure?.Throw();
    }

    private void CommitPending()
    {
        List<Request> requests = [];
        while (_pending.TryDequeue(out var request)) requests.Add(request);
        ExceptionDispatchInfo? failure = null;
        try
        {
            commit(requests is [var only] ? only.Changes : [.. requests.SelectMany(request => request.Changes)]);
        }
        catch (Exception error)
        {
            failure = ExceptionDispatchInfo.Capture(error);
        }
        foreach (var request in requests) (request.IsDone, request.Failure) = (true, failure);
    }

    private sealed class Request(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> Changes => changes;

        public bool IsDone { get; set; }

        public ExceptionDispatchInfo? Failure { get; set; }
    }
}
