using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>The step before an <see cref="ObjectMachine"/> takes an entry: it decides whether the object takes any, and whether they need a check.</summary>
/// <remarks>
/// <para>
/// Inputs: entries from peers, and the requests of an app's server: receipts, rechecks and freezing.
/// Outputs: admitted entries, and <see cref="ObjectEffect"/>s. If the server has a check for the object, the entries pass a <see cref="WriteGate"/>.
/// The entries of a private object pass its <see cref="UploadPolicy"/>.
/// </para>
/// <para>
/// Invariants: no entry from a peer passes while it is unknown whether the object has a check.
/// A freeze is confirmed only when its mark and all earlier entries are stored.
/// </para>
/// <para>Threading: not thread-safe. Only the object's machine calls it.</para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings and callbacks.</param>
/// <param name="carryOut">Carries out each effect.</param>
/// <param name="store">Has the admitted entries stored.</param>
/// <param name="giveUp">Ends the wait for an object that will not arrive.</param>
internal sealed class ObjectAdmission(
    LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut, Action<ObjectEffect.Store> store, Action<Reject> giveUp)
{
    private readonly List<object> _pendingFreezes = [];
    private bool _isCheckKnown;
    private IWriteQuota? _quota;
    private MergeLimit? _merges;   // Null without a quota.
    private RepeatedReplays? _repeats;
    private LostRevocations? _revocations;
    private UploadPolicy? _uploads;

    /// <inheritdoc cref="ObjectMachine.ReadOnlyReason"/>
    public string? ReadOnlyReason { get; set; }

    /// <inheritdoc cref="ObjectMachine.IsFrozen"/>
    public bool IsFrozen { get; set; }

    /// <summary>True if the object is shutting down. It then takes no entries from peers, but still takes local writes.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>The gate; null unless the object is known to have a check.</summary>
    public WriteGate? Gate { get; private set; }

    /// <summary>True if the object takes entries from peers.</summary>
    public bool TakesEntries => ReadOnlyReason is null && !IsClosed && !IsFrozen;

    /// <summary>The reason for refusing a local write, or null if the object takes it.</summary>
    public Reject? WhyReadOnly
    {
        get
        {
            if (IsFrozen) return FrozenObjects.Refusal;
            return ReadOnlyReason is null ? null : new Reject(RejectCode.NotStored, $"the journal takes no more writes: {ReadOnlyReason}");
        }
    }

    /// <summary>Admits, queues or postpones the entries that a peer has sent. See <see cref="ObjectMachine.Judge"/>.</summary>
    public void Judge(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        // Send no result if the object is read-only or closed.
        // The sync state machine then keeps the entries pending, and stops requesting more once it has too many pending entries.
        if (!TakesEntries) return;
        if (!TryFindCheck()) Postpone(offered, from);
        else if (Gate is null && _quota is not { IsEnabled: true }) JudgeUnchecked(offered, from, admit, sender);
        else if (sender is not { } device) Postpone(offered, from);
        else if (Gate is not null) Gate.Offer(offered, from, device, admit, _quota?.Find(device, local.Journal));
        else JudgeWithinQuota(offered, from, admit, device);
    }

    /// <summary>Handles a request of an app's server, or any request to a dropped object. Returns false for all other requests.</summary>
    public bool TryHandle(object request, object caller)
    {
        if (request is not ObjectProtocol.Recheck) Gate?.OnRequest();
        switch (request)
        {
            case var any when IsFrozen && Replica.Log.Count == 0 && ObjectProtocol.IsRequest(any): RefuseAsDropped(caller); break;
            case ObjectProtocol.Freeze: OnFreeze(caller); break;
            case ObjectProtocol.ShowReceipt receipt: OnReceipt(receipt, caller); break;
            case ObjectProtocol.Recheck recheck: OnRecheck(recheck, caller); break;
            default: return false;
        }
        return true;
    }

    /// <summary>Handles the entries of an import, before they are stored.</summary>
    public void OnImported(IReadOnlyList<Entry> entries)
    {
        if (setup.Checks is null || !entries.Any(RepeatedReplays.IsReplay) || !TryFindCheck()) return;
        if (_repeats?.Repair(entries) == true) Gate?.OnMerged();
    }

    /// <summary>Handles a finished commit.</summary>
    public void OnStored()
    {
        ConfirmFreezes();
        Gate?.OnStored();
        if (_uploads?.TakeRetry() == true) carryOut(new ObjectEffect.Gossip(new([], [], []) { RetriesSkipped = true }));
    }

    public void Close()
    {
        IsClosed = true;
        Gate?.Close();
    }

    public void RefusePendingFreezes(Reject why)
    {
        foreach (object caller in _pendingFreezes) Refuse(caller, why);
        _pendingFreezes.Clear();
    }

    private Replica Replica => local.Replica;

    private void JudgeUnchecked(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        int firstNew = Replica.Log.Count;
        if (Replica.Object is SealedObject encrypted) _uploads ??= new(local, encrypted, setup.IsChosenPeer);
        var judged = _uploads?.Judge(offered, admit, sender) ?? local.Judge(offered, admit);
        _repeats?.Repair(offered);
        _revocations?.Repair(firstNew);
        PermissionHeads.MergeIfMany(local, setup.Identity);
        if (!judged.IsEmpty) carryOut(new ObjectEffect.Gossip(judged, from));
        store(ObjectEffect.Store.AtOnce);
    }

    private void JudgeWithinQuota(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId device)
    {
        if (_quota!.Find(device, local.Journal) is not { } quota)
        {
            JudgeUnchecked(offered, from, admit, device);
            return;
        }
        var (taken, firstNew) = (0, Replica.Log.Count);
        while (taken < offered.Count && TryJudge(offered[taken], from, admit, device, quota, ContinuesTransaction(offered, taken))) taken++;
        if (taken < offered.Count) Postpone(offered.Skip(taken), from);
        _revocations?.Repair(firstNew);
        JudgeUnchecked([], from, admit, device);
    }

    private static bool ContinuesTransaction(IReadOnlyList<Entry> offered, int index) =>
        index > 0 && TransactionPart.Follows(offered[index], offered[index - 1]);

    // Returns false if the entry must wait. Its stored size is known only after its admission, so the last entry before the limit may exceed it.
    private bool TryJudge(Entry entry, object from, Func<Entry, Judgement>? admit, KeyId device, IQuotaAccount quota, bool isLaterPart)
    {
        // Without a check there are no receipts, so any entry or piece of a file may be one that a restore has lost.
        bool mayBeLost = quota.MayReturnData;
        if (!mayBeLost && !isLaterPart && !quota.RequestRoom(device, Replica.Id)) return false;
        if (!_merges!.RequestRoom(entry, device, out var payer)) return false;

        int unstored = local.Unstored.Count;
        var judged = local.Judge([entry], admit);
        if (mayBeLost) quota.AddReturned(local.Unstored.Skip(unstored));
        else quota.Add(local.Unstored.Skip(unstored));
        _merges.Charge(payer, entry);
        _repeats?.Repair([entry]);
        if (!judged.IsEmpty) carryOut(new ObjectEffect.Gossip(judged, from));
        return true;
    }

    private void Postpone(IEnumerable<Entry> offered, object from) =>
        carryOut(new ObjectEffect.Gossip(new([], [], []) { Postponed = [.. offered.Select(entry => entry.Hash)] }, from));

    // Creates the gate if the object has a check. Returns false if that cannot be found out now, so that no entry may pass.
    private bool TryFindCheck()
    {
        // Only a server has checks. Saying so lets the trimmer leave their code out of a browser's download.
        if (OperatingSystem.IsBrowser()) return true;
        if (_isCheckKnown || setup.Checks is null) return true;
        if (Replica.Object is null) return false;
        try
        {
            var rules = setup.Checks(Replica.Object, local.Journal, setup.Identity);
            if (rules?.Quota is { } quota) _merges = new(local, quota, setup.Identity.KeyId);
            if (rules?.Repair is { } repair) _repeats = new(local, setup.Identity, repair);
            if (rules is { WasRestored: not null, Repair: not null }) _revocations = new(local, setup.Identity, rules.WasRestored, rules.Repair);
            if (rules?.Check is { } check)
                Gate = new(local, check, setup, carryOut, commit: () => store(ObjectEffect.Store.AtOnce)) { Merges = _merges, Revocations = _revocations };
            (_quota, _isCheckKnown) = (rules?.Quota, true);
        }
        catch (Exception failure)
        {
            carryOut(WriteGate.CannotCheck(failure.Message));
        }
        return _isCheckKnown;
    }

    private void OnReceipt(ObjectProtocol.ShowReceipt receipt, object caller)
    {
        if (!TakesEntries || !TryFindCheck())
        {
            Refuse(caller, new(RejectCode.Declined, "the object takes no entries now"));
            return;
        }
        try
        {
            Gate?.OnReceipt(receipt);
        }
        catch (JournalException failure)
        {
            Refuse(caller, new(RejectCode.NotStored, failure.Message));
            return;
        }
        Answer(caller, new ObjectProtocol.Applied(Replica.Id));
    }

    private void OnRecheck(ObjectProtocol.Recheck recheck, object caller)
    {
        Answer(caller, new ObjectProtocol.Applied(Replica.Id));
        Gate?.OnRecheck(recheck);
    }

    private void OnFreeze(object caller)
    {
        // Writes stop even if storing the mark fails, because it may have been stored all the same.
        IsFrozen = true;
        Gate?.Close();
        try
        {
            FrozenObjects.Add(local.Journal, Replica.Id);
            // A node that has taken the object over before the mark was stored would go on writing.
            setup.RequireOwnership?.Invoke();
        }
        catch (JournalException failure)
        {
            Refuse(caller, new(RejectCode.NotStored, failure.Message));
            return;
        }
        if (Replica.Log.Count == 0) RefuseAsDropped(caller);
        else _pendingFreezes.Add(caller);
        store(ObjectEffect.Store.Later);
        ConfirmFreezes();
    }

    private void ConfirmFreezes()
    {
        if (_pendingFreezes.Count == 0 || local.Durable.Count < Replica.Log.Count) return;
        object[] callers = [.. _pendingFreezes];
        _pendingFreezes.Clear();
        foreach (object caller in callers) Answer(caller, local.Status);
    }

    private void RefuseAsDropped(object caller)
    {
        Refuse(caller, FrozenObjects.Refusal);
        giveUp(FrozenObjects.Refusal);
    }

    private void Answer(object to, object message) => carryOut(new ObjectEffect.Answer(to, message));

    private void Refuse(object to, Reject why) => Answer(to, new ObjectProtocol.Refused(why));
}
