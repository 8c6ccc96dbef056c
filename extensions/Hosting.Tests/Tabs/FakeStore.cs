using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Peer.Tests.Store;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>The committed files of a browser, and the faults of its commits.</summary>
internal sealed class FakeDatabase
{
    public (byte[] Records, byte[] Pieces) Files { get; set; } = ([], []);

    /// <summary>Only the store that was opened last may commit.</summary>
    public FakeStore? Owner { get; set; }

    /// <summary>Awaited before each commit.</summary>
    public Func<Task> BeforeCommit { get; set; } = () => Task.CompletedTask;

    public Func<bool> IsFull { get; set; } = () => false;

    public Exception? OpeningError { get; set; }
}

/// <summary>A real journal in memory, which commits later, as IndexedDB does.</summary>
internal sealed class FakeStore : ITabStore
{
    private readonly FakeDatabase _database;
    private readonly FakeBrowser.Tab _tab;
    private readonly MemoryFile _records = new() { NeedsTrial = true }, _pieces = new();
    private readonly FileJournal _journal;
    private readonly TaskCompletionSource<CommitFailure> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private TaskCompletionSource<CommitFailure?>? _next;
    private Task<CommitFailure?> _last = Task.FromResult<CommitFailure?>(null);
    private readonly TaskCompletionSource _loaded = new();
    private int _writes;

    public FakeStore(FakeDatabase database, FakeBrowser.Tab tab)
    {
        (_database, _tab) = (database, tab);
        if (database.OpeningError is { } error) throw error;
        lock (database) (database.Owner, (_records.Bytes, _pieces.Bytes)) = (this, database.Files);
        _records.Crashes = _pieces.Crashes = OnWrite;
        _journal = new(_records, _pieces);
        _loaded.SetResult();
    }

    public IJournal Journal => _journal;

    public long? FreeBytes => null;

    public Task<CommitFailure> Failed => _failed.Task;

    public int Writes => Volatile.Read(ref _writes);

    public Task<CommitFailure?> WhenCommittedAsync()
    {
        lock (_lock) return _last;
    }

    public Task EraseAsync()
    {
        lock (_database) (_database.Files, _database.Owner) = (([], []), null);
        return Task.CompletedTask;
    }

    public Task CloseAsync() => WhenCommittedAsync();

    private bool OnWrite()
    {
        Interlocked.Increment(ref _writes);
        lock (_lock)
        {
            if (_next is not null) return false;
            var (earlier, next) = (_last, _next = new(TaskCreationOptions.RunContinuationsAsynchronously));
            _last = next.Task;
            _ = Task.Run(async () => next.SetResult(await earlier ?? await CommitAsync()));
        }
        return false;
    }

    private async Task<CommitFailure?> CommitAsync()
    {
        await _loaded.Task;
        (byte[], byte[]) files;
        // A browser has one thread, so a commit never begins within a call of the journal.
        lock (LockOf(_journal))
        {
            lock (_lock) (files, _next) = ((_records.Bytes, _pieces.Bytes), null);
        }
        await _database.BeforeCommit();
        await _tab.Awake;
        lock (_database)
        {
            var failure = _database.Owner != this ? TakenOver : _database.IsFull() ? Full : null;
            if (failure is null) _database.Files = files;
            else _failed.SetResult(failure);
            return failure;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_lock")]
    private static extern ref Lock LockOf(FileJournal journal);

    public static readonly CommitFailure Full = new("the disk is full", IsTakenOver: false);
    private static readonly CommitFailure TakenOver = new("another tab has taken over", IsTakenOver: true);
}
