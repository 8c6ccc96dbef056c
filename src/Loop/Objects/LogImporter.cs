namespace Hhs.Loop;

/// <summary>Validates the whole logs that a server has sent together, permissions before data, and stores them in one commit.</summary>
/// <remarks>If signatures are verified on another thread, the loop commits in between. Use the class on the event loop.</remarks>
internal sealed class LogImporter(OpenObjects objects)
{
    private readonly Dictionary<ContentHash, ArrivingLog> _importing = [];
    private List<ArrivingLog> _arrived = [];

    /// <summary>Begins to import a log. Returns the receiver of the server's further messages, or null if the object cannot take a whole log.</summary>
    public ArrivingLog? TryAdd(ContentHash id, ReadOnlyMemory<byte> message)
    {
        if (objects.FindOpen(id) is not FullCopyDriver driver || ArrivingLog.TryBegin(driver, message, objects) is not { } log) return null;
        if (_arrived.Count == 0) objects.Loop.Post(ImportArrived);
        _arrived.Add(log);
        return _importing[id] = log;
    }

    /// <summary>Returns the log from this connection that is still being imported, or null if there is none.</summary>
    /// <remarks>A cluster joins a topic again when it places the object, which is often just after it has sent the log.</remarks>
    public ArrivingLog? FindImporting(ContentHash id, ISyncConnection server) =>
        _importing.GetValueOrDefault(id) is { } log && log.WaitsFor(server) ? log : null;

    private void ImportArrived()
    {
        var logs = _arrived;
        _arrived = [];
        var (permissions, data) = (logs.FindAll(log => !log.HasDependencies), logs.FindAll(log => log.HasDependencies));
        ImportAll(permissions, then: () => ImportAll(data, then: () => HandOverWhenStored(logs)));
    }

    private static void ImportAll(List<ArrivingLog> logs, Action then)
    {
        int remaining = logs.Count;
        if (remaining == 0) then();
        foreach (var log in logs) log.Import(OnImported);

        void OnImported()
        {
            if (--remaining == 0) then();
        }
    }

    private void HandOverWhenStored(List<ArrivingLog> logs) => objects.WhenStoredAsync().ContinueWith(
        _ => logs.ForEach(log => objects.Loop.Post(() => Complete(log))),
        CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    private void Complete(ArrivingLog log)
    {
        if (_importing.GetValueOrDefault(log.Id) == log) _importing.Remove(log.Id);
        log.HandOver();
    }
}
