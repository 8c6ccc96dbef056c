using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Keeps one device's records of decisions up to date, and asks for them if the device has got some that this store has lost.</summary>
/// <remarks>
/// <para>The device's digest is judged in its request queue. So its collections open only after its decisions have been repeated.</para>
/// <para>Invariant: a device gets no record before the server has all of its records, because new ones can replace them.</para>
/// <para>Source: docs/protocol/recovery.md#decisions.</para>
/// </remarks>
internal sealed class DecisionExchange(DeviceLink link, OpenCollections collections, LoginServer server)
{
    private readonly List<string> _returned = [];
    private List<Decision> _waiting = [];   // The device's erasures that wait for the operator.
    private LoginMessage.DecisionDigest? _shown;
    private TaskCompletionSource? _returning;
    private Task _lastSend = Task.CompletedTask;
    private bool _isSendWaiting;
    private RecentDecisions? _sent;   // The device is up to date with this snapshot. It is null until the digest is judged.
    private int _count;               // The number of records on the device.

    private ILoginHost Host => server.Host;

    /// <summary>Notes the device's digest.</summary>
    /// <param name="shown">The digest.</param>
    /// <param name="after">No record is sent before this task has ended.</param>
    /// <exception cref="FrameFaultException">The device has shown a digest before.</exception>
    public void OnDigest(LoginMessage.DecisionDigest shown, Task after)
    {
        if (_shown is not null) throw new FrameFaultException(RejectCode.UnexpectedMessage, "the device has shown its digest already");
        (_shown, _lastSend) = (shown, after);
    }

    /// <exception cref="FrameFaultException">The server has not asked for these records, or they are too many.</exception>
    public void OnRecords(LoginMessage.Decisions part)
    {
        if (_returning is not { Task.IsCompleted: false } returning || _returned.Count + part.Records.Count > LoginMessage.Decisions.CountMax)
            throw new FrameFaultException(RejectCode.UnexpectedMessage, "the server has not asked for these records");
        _returned.AddRange(part.Records);
        if (!part.More) returning.SetResult();
    }

    /// <summary>Sends the records that the device lacks. Calls that arrive during a send share the next one.</summary>
    public async Task SendNewAsync()
    {
        try
        {
            await SendInTurnAsync(hasReturnedAll: false).On(link.Loop);
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // A failing store must not keep a revoked socket open. The device gets these records with the next ones.
        }
    }

    /// <summary>Sends the new records, and then <c>gone</c> or <c>ended</c>.</summary>
    /// <remarks>A device that erases its copy may never connect again. A stolen one locks itself out of a restored server with its own record.</remarks>
    public async Task SendFarewellAsync(LoginMessage message)
    {
        await SendNewAsync().On(link.Loop);
        await link.SendAsync(message).On(link.Loop);
    }

    /// <summary>Judges the device's digest. Call it from queued work.</summary>
    public async Task ExchangeAsync()
    {
        if (MayLackRecords(server.Decisions.Read()) && Host.IsShared) server.Decisions.Invalidate();
        bool asks = MayLackRecords(server.Decisions.Read());
        if (asks && !await TryRepeatAsync().On(link.Loop)) link.End("the device has not returned its records");
        else await SendInTurnAsync(hasReturnedAll: asks).On(link.Loop);
    }

    private bool MayLackRecords(RecentDecisions recent) =>
        _shown is { Count: > 0 } && (ShownDigest is not { } digest || !recent.Covers(digest, trustsPruned: Host.Recovery.Policy.TrustsPrunedDecisions));

    private DecisionDigest? ShownDigest => field ??= _shown!.Digest is "" ? null : server.Decisions.Cipher.DecryptDigest(_shown.Digest);

    private async Task<bool> TryRepeatAsync()
    {
        // Waiting for the device's records holds up the socket's checks of access. So it is allowed only while no collection is open.
        if (collections.ByName.Count > 0) return false;
        var returned = (_returning = new()).Task;
        await link.SendAsync(new LoginMessage.DecisionRequest()).On(link.Loop);
        if (await Task.WhenAny(returned, Host.DelayAsync(ReturnTimeout)).On(link.Loop) != returned) return false;
        await link.Loop.RunAsync(async () =>
        {
            List<Decision> decisions = [.. _returned.Select(server.Decisions.Cipher.DecryptRecord).OfType<Decision>()];
            _returned.Clear();
            _waiting = await server.Repeater.RepeatAsync(decisions).On(link.Loop);
        }).On(link.Loop);
        return true;
    }

    private Task SendInTurnAsync(bool hasReturnedAll)
    {
        if (_shown is not null && (hasReturnedAll || !_isSendWaiting)) _lastSend = SendAfterAsync(_lastSend, hasReturnedAll);
        return _lastSend;
    }

    private async Task SendAfterAsync(Task earlier, bool hasReturnedAll)
    {
        _isSendWaiting = true;
        await Task.WhenAny(earlier).On(link.Loop);   // The failure of an earlier send is not ours.
        _isSendWaiting = false;
        foreach (var part in NextMessages(hasReturnedAll)) await link.SendAsync(part).On(link.Loop);
    }

    private IEnumerable<LoginMessage.Decisions> NextMessages(bool hasReturnedAll)
    {
        var recent = server.Decisions.Read();
        if (recent == _sent || (_sent is null && !hasReturnedAll && (_returning is not null || MayLackRecords(recent)))) return [];
        List<ListedDecision> missing = [.. FindMissing(recent)];
        int start = _sent is null ? _shown!.Count : _count;
        // The records are encrypted, so a device cannot choose which to drop. When it has no room left, the server's lists replace all its records.
        bool replaces = hasReturnedAll || missing.Count > LoginMessage.Decisions.CountMax - start;
        if (replaces) (start, missing) = (0, [.. recent.All]);
        // An erasure that waits for the operator is in none of the server's lists yet. The device keeps its record and the old digest,
        // so that it can bring the erasure back after a second restore too.
        if (replaces) missing.AddRange(_waiting.Take(LoginMessage.Decisions.CountMax - missing.Count).Select(erasure => new ListedDecision(0, erasure)));
        string digest = _waiting.Count > 0 ? _shown!.Digest : recent.Digest;
        (_sent, _count) = (recent, start + missing.Count);
        return replaces || missing.Count > 0 ? LoginMessage.Decisions.Split(start, recent.RecordsOf(missing), digest) : [];
    }

    private IEnumerable<ListedDecision> FindMissing(RecentDecisions recent)
    {
        // Concurrent decisions can be stored out of order, which a comparison of snapshots notices.
        if (_sent is { } sent) return recent.Except(sent);
        if (ShownDigest is { } digest) return recent.After(digest);
        return _shown!.IsNew ? recent.Newest(NewDeviceRecordsPerList) : recent.All;
    }

    // The devices that were there before carry the earlier decisions, and a rush of new devices must stay cheap.
    private const int NewDeviceRecordsPerList = 32;
    private static readonly TimeSpan ReturnTimeout = TimeSpan.FromMinutes(1);
}
