using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Applies an app's <see cref="ObjectRules"/> to one object.</summary>
/// <remarks>With a check, entries pass a <see cref="WriteGate"/>. Without one, this class charges the quota and starts the repairs itself.</remarks>
internal sealed class ServerChecks : IServerChecks
{
    private readonly LocalObject _local;
    private readonly ReceivedEntries _received;
    private readonly Action<ObjectEffect> _carryOut;
    private readonly IWriteQuota? _quota;
    private readonly MergeLimit? _merges;   // Null without a quota.
    private readonly RepeatedReplays? _repeats;
    private readonly LostRevocations? _revocations;
    private readonly WriteGate? _gate;   // Null without a check, like the barrier.
    private readonly ReadBarrier<ObjectMachineBase.Request>? _barrier;

    public ServerChecks(CheckContext context, ObjectRules rules)
    {
        _local = context.Local;
        _received = context.Received;
        _carryOut = context.CarryOut;
        _quota = rules.Quota;
        var identity = context.Setup.Identity;
        if (_quota is not null) _merges = new(_local, _quota, identity.KeyId);
        if (rules.Repair is not null) _repeats = new(_local, identity, rules.Repair);
        if (rules is { WasRestored: not null, Repair: not null }) _revocations = new(_local, identity, rules.WasRestored, rules.Repair);
        if (rules.Check is null) return;
        _gate = new(_local, rules.Check, context.Setup, _carryOut, context.Commit) { Merges = _merges, Revocations = _revocations };
        _barrier = new(_local);
    }

    public bool NeedsApproval => _gate is not null;

    public bool HasPendingEntries => _gate is { IsEmpty: false };

    public void Judge(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        if (_gate is null && _quota is not { IsEnabled: true }) JudgeUnchecked(offered, from, admit, sender);
        else if (sender is not { } device) _received.Postpone(offered, from);
        else if (_gate is not null) _gate.Offer(offered, from, device, admit, _quota?.Find(device, _local.Journal));
        else JudgeWithinQuota(offered, from, admit, device);
    }

    public bool TryHold(ObjectMachineBase.Request request) => _gate is not null && _barrier!.TryHold(request, request.Unwrapped, _gate.IsChecking);

    public void OnRequest() => _gate?.OnRequest();

    public void OnReceipt(ObjectProtocol.ShowReceipt receipt) => _gate?.OnReceipt(receipt);

    public void OnRecheck(ObjectProtocol.Recheck recheck) => _gate?.OnRecheck(recheck);

    public void OnImported(IReadOnlyList<Entry> entries)
    {
        if (_repeats?.Repair(entries) == true) _gate?.OnMerged();
    }

    public void OnAdvanced(int entry) => _revocations?.Repair(entry);

    public void OnHeaders(SyncEffect.HeadersFetched fetched) => _gate?.OnHeaders(fetched);

    public void OnTimer(ObjectTimer timer)
    {
        if (timer == ObjectTimer.Commit) _gate?.OnCommitTimer();
        else _gate?.OnHoldTimer();
    }

    public void OnStored(Func<ObjectMachineBase.Request, bool> handle)
    {
        _barrier?.Release(handle);
        _gate?.OnStored();
    }

    public void Close() => _gate?.Close();

    public IEnumerable<ObjectMachineBase.Request> TakeHeld() => _barrier?.TakeAll() ?? [];

    private void JudgeUnchecked(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        int firstNew = _local.Replica.Log.Count;
        var judged = _received.Admit(offered, admit, sender);
        _repeats?.Repair(offered);
        _revocations?.Repair(firstNew);
        _received.Commit(judged, from);
    }

    private void JudgeWithinQuota(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId device)
    {
        if (_quota!.Find(device, _local.Journal) is not { } quota)
        {
            JudgeUnchecked(offered, from, admit, device);
            return;
        }
        var (taken, firstNew) = (0, _local.Replica.Log.Count);
        while (taken < offered.Count && TryJudge(offered[taken], from, admit, device, quota, ContinuesTransaction(offered, taken))) taken++;
        if (taken < offered.Count) _received.Postpone(offered.Skip(taken), from);
        _revocations?.Repair(firstNew);
        JudgeUnchecked([], from, admit, device);
    }

    private static bool ContinuesTransaction(IReadOnlyList<Entry> offered, int index) =>
        index > 0 && TransactionPart.Follows(offered[index], offered[index - 1]);

    // Returns false if the entry must wait. Its stored size is known only after its admission, so the last entry before the limit may exceed it.
    private bool TryJudge(Entry entry, object from, Func<Entry, Judgement>? admit, KeyId device, IQuotaAccount quota, bool isLaterPart)
    {
        // After a restore, devices send lost data again, which must not use up their daily quota.
        // Only a checked collection has receipts to prove which data that is. Here, any entry or piece of a file may be such data.
        bool mayBeLost = quota.MayReturnData;
        if (!mayBeLost && !isLaterPart && !quota.RequestRoom(device, _local.Replica.Id)) return false;
        if (!_merges!.RequestRoom(entry, device, out var payer)) return false;

        int unstored = _local.Unstored.Count;
        var judged = _local.Judge([entry], admit);
        if (mayBeLost) quota.AddReturned(_local.Unstored.Skip(unstored));
        else quota.Add(_local.Unstored.Skip(unstored));
        _merges.Charge(payer, entry);
        _repeats?.Repair([entry]);
        if (!judged.IsEmpty) _carryOut(new ObjectEffect.Gossip(judged, from));
        return true;
    }
}
