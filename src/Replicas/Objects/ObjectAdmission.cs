using Hhs.Actors.Journal;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>The step before an <see cref="ObjectMachine"/> takes an entry: it decides whether the object takes any, and whether they need a check.</summary>
/// <remarks>
/// <para>
/// Inputs: entries from peers, and the requests of an app's server: receipts, rechecks and freezing.
/// Outputs: admitted entries, and <see cref="ObjectEffect"/>s. On an app's server, the entries pass its <see cref="IServerChecks"/>.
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
    private readonly ReceivedEntries _received = new(local, setup, carryOut, store);
    private bool _areChecksKnown;

    /// <inheritdoc cref="ObjectMachine.ReadOnlyReason"/>
    public string? ReadOnlyReason { get; set; }

    /// <inheritdoc cref="ObjectMachine.IsFrozen"/>
    public bool IsFrozen { get; set; }

    /// <summary>True if the object is shutting down. It then takes no entries from peers, but still takes local writes.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>A server's checks; null unless the object is known to have some.</summary>
    public IServerChecks? Checks { get; private set; }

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
        if (!TryFindChecks()) _received.Postpone(offered, from);
        else if (Checks is not null) Checks.Judge(offered, from, admit, sender);
        else _received.Commit(_received.Admit(offered, admit, sender), from);
    }

    /// <summary>Handles a request of an app's server, or any request to a dropped object. Returns false for all other requests.</summary>
    public bool TryHandle(object request, object caller)
    {
        if (request is not ObjectProtocol.Recheck) Checks?.OnRequest();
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
        if (setup.Checks is null || !entries.Any(WriteIds.IsReplay) || !TryFindChecks()) return;
        Checks?.OnImported(entries);
    }

    /// <summary>Handles an admitted local write, before it is stored.</summary>
    public void OnWritten(IReadOnlyList<IObjectCommand> commands)
    {
        if (commands is [CapabilityMessages.AdvanceReference] && TryFindChecks()) Checks?.OnAdvanced(Replica.Log.Count - 1);
    }

    /// <summary>Handles a finished commit.</summary>
    public void OnStored()
    {
        ConfirmFreezes();
        _received.OnStored();
    }

    public void Close()
    {
        IsClosed = true;
        Checks?.Close();
    }

    public void RefusePendingFreezes(Reject why)
    {
        foreach (object caller in _pendingFreezes) Refuse(caller, why);
        _pendingFreezes.Clear();
    }

    private Replica Replica => local.Replica;

    // Returns false if it cannot be found out now whether the object has checks, so that no entry may pass.
    private bool TryFindChecks()
    {
        if (_areChecksKnown || setup.Checks is null) return true;
        if (Replica.Object is null) return false;
        try
        {
            Checks = setup.Checks(new(local, setup, _received, carryOut, Commit: () => store(ObjectEffect.Store.AtOnce)));
            _areChecksKnown = true;
        }
        catch (Exception failure)
        {
            carryOut(ReceivedEntries.CannotCheck(failure.Message));
        }
        return _areChecksKnown;
    }

    private void OnReceipt(ObjectProtocol.ShowReceipt receipt, object caller)
    {
        if (!TakesEntries || !TryFindChecks())
        {
            Refuse(caller, new(RejectCode.Declined, "the object takes no entries now"));
            return;
        }
        try
        {
            Checks?.OnReceipt(receipt);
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
        Checks?.OnRecheck(recheck);
    }

    private void OnFreeze(object caller)
    {
        // Writes stop even if storing the mark fails, because it may have been stored all the same.
        IsFrozen = true;
        Checks?.Close();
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
