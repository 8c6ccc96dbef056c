using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text;
using Hhs.Actors;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Runs the app's check for the writes to one collection, and reports refusals and failures to the devices.</summary>
/// <remarks>
/// <para>
/// The object's actor calls this class on the instance where the object is loaded, which need not have the writer's socket.
/// So the user is found in the store, by the key that signed the write, and reports go through <see cref="HhsUsers"/>.
/// </para>
/// <para>The app's code runs on the thread pool. If it throws or times out, the write is neither accepted nor refused.</para>
/// </remarks>
internal sealed partial class CollectionCheck(string name, ContentHash id, CheckRule rule, IServiceProvider services) : IObjectCheck, IAdditionsCheck
{
    private readonly HhsUsers _users = services.GetRequiredService<HhsUsers>();
    private readonly AuthorLogins _logins = new(name, id, services.GetRequiredService<HhsUsers>(), services.GetRequiredService<HostedNode>());
    private readonly ILogger _log = services.GetRequiredService<ILogger<HhsUsers>>();
    // The devices that were told of a failure, by the keys that signed their writes.
    private readonly ConcurrentDictionary<KeyId, KeyId> _waitingDevices = new();
    // The last logged failure of each author whose write waits.
    private readonly ConcurrentDictionary<KeyId, (string Key, string Cause, long At)> _logged = new();

    public IWritePreview Preview { get; } = rule.Reader.CreatePreview();

    public bool MayReadOtherCollections => rule.Callback is not null && !IsOncePerWrite;

    public bool IsOncePerWrite => rule.Reader.IsOncePerWrite;

    public IAdditionsCheck? Additions => rule.AdditionsCheck is null ? null : this;

    public bool IsPaused => _users.Recovery?.Policy.HoldsCheckedWrites == true;

    public Task<IReadOnlyList<ItemRefusal>> CheckAsync(KeyId author, IReadOnlyList<IProposedChange> changes) => CheckFirstAsync(author, changes, []);

    public async Task<IReadOnlyList<ItemRefusal>> CheckFirstAsync(KeyId author, IReadOnlyList<IProposedChange> changes, IEnumerable<ProposedWrite> later)
    {
        ProposedWrite[] blocked = rule.EntryCheck is not null && _waitingDevices.ContainsKey(author) ? [.. later] : [];
        using var timeout = new CancellationTokenSource(_users.Options.CallbackTimeout);
        var currentKey = new StrongBox<string>("");
        try
        {
            var refusals = await Task.Run(() => AskAppAsync(author, changes, blocked, currentKey, timeout)).WaitAsync(timeout.Token).ConfigureAwait(false);
            EndFailure(author);
            return refusals;
        }
        catch (Exception failure) when (failure is not WritePausedException)
        {
            ReportFailure(author, Reject.Excerpt(currentKey.Value!), failure, timeout.IsCancellationRequested);
            throw;
        }
    }

    public async Task<int> ApplyAsync(KeyId author, IReadOnlyList<IProposedChange> additions)
    {
        using var timeout = new CancellationTokenSource(_users.Options.CallbackTimeout);
        var cancel = timeout.Token;
        try
        {
            int applied = await Task.Run(() => AskAboutAdditionsAsync(author, additions, cancel)).WaitAsync(cancel).ConfigureAwait(false);
            if (applied > 0) EndFailure(author);
            return applied;
        }
        // The gate now checks these additions one by one. The failing one then meets the same error, and reports it.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return 0;
        }
    }

    public void OnHeld(KeyId device, ContentHash entry) => _users.Report(new(device, name, CheckOutcome.Held, entry.ToBytes()));

    public void OnPaused(KeyId device) => _users.Report(new(device, name, CheckOutcome.Paused, []));

    public void OnLacking(KeyId device, Position lacked) =>
        _users.Report(new(device, name, CheckOutcome.Lacking, [.. lacked.SelectMany(head => head.ToBytes())]));

    public void OnHistoryStored() => _users.OldData?.OnHistoryStored(name, id);

    public void OnRefused(KeyId device, RefusalRound round) =>
        _users.Report(new(device, name, round.HasMore ? CheckOutcome.RefusedWithMore : CheckOutcome.Refused, round.ToBytes()));

    public void Repair(MergedEntries merged) => RepairReporter.RepairAndReport(services, () => name, merged);

    private async Task<List<ItemRefusal>> AskAppAsync(
        KeyId author, IReadOnlyList<IProposedChange> changes, ProposedWrite[] blocked, StrongBox<string> currentKey, CancellationTokenSource timeout)
    {
        var cancel = timeout.Token;
        var login = await _logins.FindAsync(author).ConfigureAwait(false);
        var later = Array.ConvertAll(blocked, write => ReadLeading(write.Changes, login.UserId!));
        var refusals = rule.EntryCheck is { } check
            ? await AskAboutEntryAsync(check, changes, login.UserId!, new([], login.Claims, services, BeginItem, cancel) { Later = later })
                .ConfigureAwait(false)
            : await AskAboutItemsAsync(changes, login.UserId!, login.Claims, BeginItem, cancel).ConfigureAwait(false);
        if (refusals.Count == 0) _users.OldData?.OnApproved(name, login.UserId!, changes);
        return refusals;

        // Each item gets the whole time. Otherwise a write with many items could never pass.
        void BeginItem(string key)
        {
            cancel.ThrowIfCancellationRequested();
            currentKey.Value = key;
            timeout.CancelAfter(_users.Options.CallbackTimeout);
        }
    }

    private async Task<List<ItemRefusal>> AskAboutEntryAsync(EntryCheck check, IReadOnlyList<IProposedChange> changes, string userId, CheckedEntry entry)
    {
        List<ItemRefusal> refusals = [];
        List<object> read = [];
        foreach (var proposed in changes)
        {
            if (rule.Reader.Read(proposed, name, userId, out object? change) is { } reason) refusals.Add(new(proposed.Key, reason));
            else read.Add(change!);
        }
        if (read.Count == 0 || (refusals.Count > 0 && IsTransaction(changes))) return refusals;
        var steps = (changes[0] as StoredItemChange)?.Steps ?? [];
        return [.. refusals, .. await check(entry with { Changes = read, Steps = steps }).ConfigureAwait(false)];
    }

    private async Task<int> AskAboutAdditionsAsync(KeyId author, IReadOnlyList<IProposedChange> additions, CancellationToken cancel)
    {
        var login = await _logins.FindAsync(author).ConfigureAwait(false);
        var read = ReadLeading(additions, login.UserId!);
        if (read.Count == 0) return 0;
        int applied = await rule.AdditionsCheck!(new(read, login.Claims, services, _ => { }, cancel)).ConfigureAwait(false);
        if (applied > 0) _users.OldData?.OnApproved(name, login.UserId!, [.. additions.Take(applied)]);
        return applied;
    }

    // Stops at the first change that cannot be read.
    private List<object> ReadLeading(IReadOnlyList<IProposedChange> changes, string userId)
    {
        List<object> read = [];
        foreach (var proposed in changes)
        {
            if (rule.Reader.Read(proposed, name, userId, out object? change) is not null) break;
            read.Add(change!);
        }
        return read;
    }

    private async Task<List<ItemRefusal>> AskAboutItemsAsync(
        IReadOnlyList<IProposedChange> changes, string userId, ClaimsPrincipal user, Action<string> beginItem, CancellationToken cancel)
    {
        // A check that runs once for each write applies each item as it approves it. It could not take those back if it refused a later item.
        if (IsOncePerWrite && IsTransaction(changes)) return [new(changes[0].Key, "This collection does not accept transactions.")];
        var refusals = new List<ItemRefusal>();
        var approved = new OrderedDictionary<string, object>(StringComparer.Ordinal);
        foreach (var proposed in changes)
        {
            if (refusals is [.., var last] && last.Key == proposed.Key) continue;
            beginItem(proposed.Key);
            approved.Remove(proposed.Key);   // An item can come twice: as written, and then as merged.
            string? reason = rule.Reader.Read(proposed, name, userId, out object? change);
            if (reason is null && rule.Callback is { } callback)
                reason = await callback.InvokeAsync(services, [user, rule.Reader.WithPending(change!, approved.Values)], cancel).ConfigureAwait(false);
            if (reason is null) approved.Add(proposed.Key, change!);
            else refusals.Add(new(proposed.Key, string.IsNullOrWhiteSpace(reason) ? "the server has refused this write" : reason));
        }
        return refusals;
    }

    private static bool IsTransaction(IReadOnlyList<IProposedChange> changes) => changes[0] is StoredItemChange { IsInTransaction: true };

    private void EndFailure(KeyId author)
    {
        _logged.TryRemove(author, out _);
        if (_waitingDevices.TryRemove(author, out var device)) _users.Report(new(device, name, CheckOutcome.Recovered, []));
    }

    private void ReportFailure(KeyId author, string key, Exception failure, bool isTimeout)
    {
        Log(author, key, failure, isTimeout);
        if (_logins.LastOf(author) is not { } login) return;
        _waitingDevices[author] = login.Key;
        _users.Report(new(login.Key, name, CheckOutcome.Failed, Encoding.UTF8.GetBytes(key)));
    }

    // A waiting write is repeated often, so the same failure is logged again only after some time.
    private void Log(KeyId author, string key, Exception failure, bool isTimeout)
    {
        string cause = isTimeout ? "" : failure.GetBaseException().Message;
        bool isKnown = _logged.TryGetValue(author, out var last) && (last.Key, last.Cause) == (key, cause);
        if (isKnown && _users.Time.GetElapsedTime(last.At) < LogAgainAfter) return;
        _logged[author] = (key, cause, _users.Time.GetTimestamp());
        if (isTimeout) LogTimeout(_log, name, _users.Options.CallbackTimeout);
        else LogFailure(_log, failure, name);
    }

    [LoggerMessage(6, LogLevel.Error, "The check of '{Name}' has failed. The write stays unsaved, and is tried again")]
    private static partial void LogFailure(ILogger log, Exception failure, string name);

    [LoggerMessage(7, LogLevel.Error, "The check of '{Name}' has not returned within {CallbackTimeout}. The write stays unsaved, and is tried again")]
    private static partial void LogTimeout(ILogger log, string name, TimeSpan callbackTimeout);

    private static readonly TimeSpan LogAgainAfter = TimeSpan.FromMinutes(30);
}
