using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Returns a server's checks of an object, or null if the object takes all valid entries.</summary>
/// <remarks>
/// It is called on the object's thread, before the first entry from a peer is validated. The result holds until the object is unloaded.
/// If it throws, the object takes no entries, and asks again when they are next offered.
/// </remarks>
internal delegate IServerChecks? FindChecks(CheckContext context);

/// <summary>The parts of an object's machine that its checks use.</summary>
/// <param name="Local">The object, which has its create entry.</param>
/// <param name="Setup">The driver's settings and callbacks.</param>
/// <param name="Received">Admits the entries that need no approval.</param>
/// <param name="CarryOut">Carries out each effect.</param>
/// <param name="Commit">Has the admitted entries stored at once.</param>
internal sealed record CheckContext(LocalObject Local, ObjectMachineSetup Setup, ReceivedEntries Received, Action<ObjectEffect> CarryOut, Action Commit);

/// <summary>The checks, quotas and repairs that an app's server applies to one object. <c>Hhs.Hosting</c> implements it, and devices have none.</summary>
/// <remarks>All members are called on the object's thread, so they must not block.</remarks>
internal interface IServerChecks
{
    /// <summary>True if the app approves each write. The checks then collect approved entries, and ask for their commit themselves.</summary>
    bool NeedsApproval { get; }

    /// <summary>True if an entry awaits its verdict.</summary>
    bool HasPendingEntries { get; }

    /// <summary>Admits, queues or postpones the entries that a peer has sent. See <see cref="ObjectMachine.Judge"/>.</summary>
    void Judge(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit, KeyId? sender);

    /// <summary>Holds a request if it must wait for a commit, and returns true then. The caller must have the admitted entries stored.</summary>
    bool TryHold(ObjectMachineBase.Request request);

    /// <summary>Notes a request to the object, which may come from the running check.</summary>
    void OnRequest();

    /// <summary>Handles a device's proof that the server has saved its entries before.</summary>
    /// <exception cref="Hhs.Actors.Journal.JournalException">The receipt could not be stored.</exception>
    void OnReceipt(ObjectProtocol.ShowReceipt receipt);

    /// <summary>Judges a device's held or paused entries again.</summary>
    void OnRecheck(ObjectProtocol.Recheck recheck);

    /// <summary>Handles the entries of an import, before they are stored.</summary>
    void OnImported(IReadOnlyList<Entry> entries);

    /// <summary>Handles the server's own ref-advance at a log index, before it is stored.</summary>
    void OnAdvanced(int entry);

    /// <inheritdoc cref="ObjectMachine.OnHeaders"/>
    void OnHeaders(SyncEffect.HeadersFetched fetched);

    /// <summary>Handles <see cref="ObjectTimer.Commit"/> and <see cref="ObjectTimer.Hold"/>.</summary>
    void OnTimer(ObjectTimer timer);

    /// <summary>Handles a finished commit, and passes the requests that waited for it to <paramref name="handle"/>.</summary>
    void OnStored(Func<ObjectMachineBase.Request, bool> handle);

    /// <summary>Stops judging entries for good.</summary>
    void Close();

    /// <summary>Removes and returns all held requests.</summary>
    IEnumerable<ObjectMachineBase.Request> TakeHeld();
}
