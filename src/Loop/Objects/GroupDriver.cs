using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The part of a <see cref="FullCopyDriver"/> that runs a group: it connects the <see cref="GroupHost"/> to the peers and the commits.</summary>
/// <remarks>An answer resumes its caller at once, and the caller's code must not run during a commit. So the group learns of a commit afterwards.</remarks>
internal sealed class GroupDriver(FullCopyDriver driver, OpenObjects objects)
{
    private Task<CommitFailure?>? _lastCommit;   // Null unless the peer runs in a browser's tab.
    private bool _wantsCommit, _isAppending, _isStored;

    private GroupHost? Host => driver.Machine.Group;

    public void OnPeerJoined(ISyncConnection connection)
    {
        var joined = connection.CreateJoinedInput(default);
        if (joined.Kind != PeerKind.Native) return;   // A TypeScript peer knows no groups.
        Host?.OnPeerJoined(connection.Peer, joined.KeyId!.Value);
    }

    public void OnPeerLeft(PeerId peer) => Host?.OnPeerLeft(peer);

    public void OnMessage(PeerId peer, ReadOnlyMemory<byte> message)
    {
        Host?.OnMessage(peer, message);
        OnActivity();
    }

    /// <summary>Returns the group's batches for the commit that is about to run.</summary>
    public IReadOnlyList<ObjectBatch> PrepareCommit()
    {
        if (!_wantsCommit) return [];
        (_wantsCommit, _isAppending) = (false, true);
        return Host!.PrepareCommit();
    }

    public void OnAppended()
    {
        if (!_isAppending) return;
        (_isAppending, _isStored, _lastCommit) = (false, true, objects.WhenCommittedInTabAsync());
        objects.Loop.Post(() => TryFinishCommit());
    }

    /// <summary>Tells the group that its commit is stored. Returns false if it knows that already.</summary>
    public bool TryFinishCommit()
    {
        if (!_isStored) return false;
        _isStored = false;
        Host!.OnStored();
        OnActivity();
        return true;
    }

    /// <summary>Carries out the effects that only a group has. Returns false if the driver must carry the effect out.</summary>
    public bool TryExecute(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.StartGroup: objects.Loop.Post(Start); break;
            case ObjectEffect.StoreGroup:
                _wantsCommit = true;
                objects.MarkForCommit(driver);
                break;
            case ObjectEffect.SendToGroupPeer(var peer, var message): driver.FindPeer(peer)?.Send(driver.Topic, message, () => { }); break;
            case ObjectEffect.GroupFailed(var isDamage): objects.Loop.Post(() => CloseAfterFailure(isDamage)); break;
            case ObjectEffect.Answer(var to, ObjectProtocol.Applied) when Host is not null:
                MarkAsWritten(CallWrites.Of(to));
                return false;
            default: return false;
        }
        return true;
    }

    /// <summary>Frees the memory that the store uses for the group's logs.</summary>
    public void Unload()
    {
        if (Host is null || objects.Journal is not FileJournal file) return;
        foreach (var log in Host.Store.Listed) file.Unload(log.Id);
    }

    private void Start()
    {
        if (objects.FindOpen(driver.Id) != driver || Host is not null) return;
        try
        {
            driver.Machine.StartGroup();
        }
        catch
        {
            CloseAfterFailure(isDamage: false);
            throw;
        }
        foreach (var connection in driver.Peers.ToArray()) OnPeerJoined(connection);
        OnActivity();
    }

    // A call that has written must not run again.
    private void MarkAsWritten(CallWrites? call)
    {
        call?.MarkWritten();
        if (_lastCommit is not null) call?.OnAppended(_lastCommit);
    }

    private void OnActivity()
    {
        objects.OnSyncChanged(driver.Id);
        objects.Loading.OnActivity(driver.Id);
    }

    // Only damage is cured by loading again at once. After a bug, that could repeat forever, so the next call or connection loads the group.
    private void CloseAfterFailure(bool isDamage)
    {
        if (objects.FindOpen(driver.Id) != driver) return;
        objects.Close(driver.Id, GroupHost.Stopped);
        if (isDamage) objects.GetOrOpen(driver.Id);
    }
}
