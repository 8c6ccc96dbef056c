using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;
using Hhs.Tab;

namespace Hhs.Blazor;

/// <summary>A journal over the files of a <c>TurnStore</c> in turn-store.js.</summary>
/// <remarks>Each turn has its own number, so late work of an ended turn cannot reach the files of the next one.</remarks>
[SupportedOSPlatform("browser")]
internal sealed partial class BrowserStore : ITabStore
{
    private static int _lastTurn;
    private readonly int _turn = ++_lastTurn;
    private readonly TaskCompletionSource<CommitFailure> _failed = new();
    private readonly string _folder;
    private FileJournal? _journal;
    private Task? _closed;

    private BrowserStore(string folder) => _folder = folder;

    public IJournal Journal => _journal!;

    public long? FreeBytes => _closed is null ? (long?)FreeBytesOf(_turn) : null;

    public Task<CommitFailure> Failed => _failed.Task;

    /// <inheritdoc cref="IBrowserTab.OpenStoreAsync"/>
    public static async Task<ITabStore> OpenAsync(string folder, Action<string> warn)
    {
        var store = new BrowserStore(folder);
        string? error = await Open(store._turn, folder, store.OnFailure).ConfigureAwait(false);
        if (error is not null && BrowserErrors.IsTakeover(error)) throw new StoreTakenOverException();
        if (error is not null) throw BrowserErrors.OfOpening(folder, error);
        try
        {
            store.ReadJournal();
            new UserSetting(store.Journal).Recover(warn);
            return store;
        }
        catch
        {
            await store.CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async Task<CommitFailure?> WhenCommittedAsync()
    {
        if (_closed is not null) await _closed.ConfigureAwait(false);
        else if (IsCommitted(_turn) || await Committed(_turn).ConfigureAwait(false)) return null;
        return Failed.IsCompleted ? await Failed.ConfigureAwait(false) : null;
    }

    public async Task EraseAsync()
    {
        await CloseAsync().ConfigureAwait(false);
        if (await Erase(_folder).ConfigureAwait(false) is { } error) throw BrowserErrors.OfErasing(_folder, error);
    }

    public Task CloseAsync() => _closed ??= Close(_turn);

    private void ReadJournal()
    {
        try
        {
            _journal = new(FileOf(0), FileOf(1), WorkerFile.ReservedBytes) { RecoveryKey = new BrowserKeyFile(FileOf(2)) };
        }
        catch (JournalException failure)
        {
            throw BrowserErrors.OfJournal(_folder, failure);
        }
    }

    private TurnFile FileOf(int index) => new(new WorkerFile(_turn * FileCount + index), () => _closed is not null);

    private void OnFailure(string reason, bool isTakenOver) => _failed.SetResult(new(reason, isTakenOver));

    [JSImport("open", ScriptModules.Stores)]
    private static partial Task<string?> Open(
        int turn, string folder, [JSMarshalAs<JSType.Function<JSType.String, JSType.Boolean>>] Action<string, bool> onFailure);

    [JSImport("freeBytes", ScriptModules.Stores)] private static partial double? FreeBytesOf(int turn);

    [JSImport("isCommitted", ScriptModules.Stores)] private static partial bool IsCommitted(int turn);

    /// <summary>Returns false only after the store has reported its failure.</summary>
    [JSImport("committed", ScriptModules.Stores)] private static partial Task<bool> Committed(int turn);

    [JSImport("close", ScriptModules.Stores)] private static partial Task Close(int turn);

    [JSImport("erase", ScriptModules.Stores)] private static partial Task<string?> Erase(string folder);

    // The records, the pieces of attachments, and the key, as in indexeddb-store.js.
    private const int FileCount = 3;
}
