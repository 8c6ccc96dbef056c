using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Admits the valid entries from peers, and reports the results. The entries of a private object pass its <see cref="UploadPolicy"/>.</summary>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings and callbacks.</param>
/// <param name="carryOut">Carries out each effect.</param>
/// <param name="store">Has the admitted entries stored.</param>
internal sealed class ReceivedEntries(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut, Action<ObjectEffect.Store> store)
{
    private UploadPolicy? _uploads;

    /// <summary>Returns the warning for entries that are postponed because a server's check has failed.</summary>
    public static ObjectEffect.Warn CannotCheck(string failure) => new($"a device's write cannot be checked now, and stays unsaved: {failure}");

    /// <summary>Appends the valid entries to the log in memory. Pass the result to <see cref="Commit"/>.</summary>
    public ObjectProtocol.Judged Admit(IReadOnlyList<Entry> offered, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        if (local.Replica.Object is PrivateObject encrypted) _uploads ??= new(local, encrypted, setup.IsChosenPeer);
        return _uploads?.Judge(offered, admit, sender) ?? local.Judge(offered, admit);
    }

    /// <summary>Reports a result to the sender of the entries, and has all admitted entries stored.</summary>
    public void Commit(ObjectProtocol.Judged judged, object from)
    {
        PermissionHeads.MergeIfMany(local, setup.Identity);
        if (!judged.IsEmpty) carryOut(new ObjectEffect.Gossip(judged, from));
        store(ObjectEffect.Store.AtOnce);
    }

    /// <summary>Gives entries back without a verdict. The sync fetches them again later.</summary>
    public void Postpone(IEnumerable<Entry> offered, object from) =>
        carryOut(new ObjectEffect.Gossip(new([], [], []) { Postponed = [.. offered.Select(entry => entry.Hash)] }, from));

    /// <summary>Handles a finished commit.</summary>
    public void OnStored()
    {
        if (_uploads?.TakeRetry() == true) carryOut(new ObjectEffect.Gossip(new([], [], []) { RetriesSkipped = true }));
    }
}
