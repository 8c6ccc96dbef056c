using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A store in memory that a node takes for a database server. It records the calls that would block a thread of the pool.</summary>
internal sealed class WatchedServerStore : IServerStore
{
    private readonly MemoryJournal _memory = new();
    private int _calls;

    public int Calls => Volatile.Read(ref _calls);

    /// <summary>The callers' stacks.</summary>
    public ConcurrentQueue<string> CallsOnPool { get; } = [];

    public Outage Outage { get; } = new("memory");

    public JournalOpening Opening => _memory.Opening;

    public IReadOnlyList<ObjectSummary> Objects => Watched.Objects;

    public IReadOnlyList<QuarantinedRecord> Quarantine => Watched.Quarantine;

    private IJournal Watched
    {
        get
        {
            Interlocked.Increment(ref _calls);
            if (Thread.CurrentThread.IsThreadPoolThread) CallsOnPool.Enqueue(Callers());
            return _memory;
        }
    }

    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary) => Watched.TryGetSummary(objectId, out summary);

    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => Watched.ObjectsFrom(number);

    public bool Contains(ContentHash objectId, ContentHash entry) => Watched.Contains(objectId, entry);

    public void Append(IReadOnlyList<ObjectBatch> batches) => Watched.Append(batches);

    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId) => Watched.ReadIndex(objectId);

    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload) =>
        Watched.TryReadPayload(objectId, entry, out payload);

    public long BytesOf(ContentHash objectId) => Watched.BytesOf(objectId);

    public void Drop(ContentHash objectId) => Watched.Drop(objectId);

    public JournalVerification VerifyAll(IProgress<long>? progress = null) => Watched.VerifyAll(progress);

    public void ForgetQuarantine() => Watched.ForgetQuarantine();

    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value) => Watched.TryGetSetting(name, out value);

    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => Watched.PutSetting(name, value);

    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => Watched.Settings(prefix);

    public bool IsLatest(ContentHash objectId, Epoch epoch) => true;

    public void Release(ContentHash objectId)
    {
    }

    public void CheckHealth(bool write)
    {
    }

    public string? Scrub() => null;

    public void Dispose() => _memory.Dispose();

    private static string Callers() => string.Join(" < ", new StackTrace(skipFrames: 3).GetFrames()
        .Select(frame => frame.GetMethod())
        .Where(method => method?.DeclaringType?.Namespace?.StartsWith("Hhs", StringComparison.Ordinal) == true)
        .Select(method => $"{method!.DeclaringType!.Name}.{method.Name}")
        .Take(6));
}
