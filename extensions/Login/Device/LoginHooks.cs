using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Applies the login to the open objects: it chooses the signing keys, and passes each object's events to the parts of the client.</summary>
internal sealed class LoginHooks(LoginClient login, GenerationMover mover, OpenObjects objects) : IObjectHooks
{
    public SecretKey? WriterOf(ContentHash id)
    {
        if (CollectionOf(id) is not { } collection) return objects.Identity;
        return collection is { Access: Access.Write, IsGone: false } ? collection.Keys.Signing : null;
    }

    public bool TryHoldRequest(ContentHash id, Action submit) => CollectionOf(id) is { } collection && login.Replayers.Of(collection).TryHold(submit);

    public IReadOnlyList<IObjectCommand> BeforeWrite(LocalObject local, IReadOnlyList<IObjectCommand> commands)
    {
        var collection = CollectionOf(local.Replica.Id);
        collection?.OnWriting();
        return collection?.SigningGrants?.PrepareWrite(local, commands) ?? commands;
    }

    public Reject? BeforeUndo(LocalObject local, ObjectProtocol.ApplyAll request)
    {
        if (request is not { Commands: [PatchMessages.Patching undo], By.Mark: { } mark } || local.Replica.Object is not { } target) return null;
        return CollectionOf(target.Id) is null ? null : OpenObjects.TryStore(() => new UndoRecords(objects.Journal, target).Add(mark, undo));
    }

    public void OnSyncActivity(ContentHash id)
    {
        login.States.ScheduleRefresh(id);
        mover.OnSyncActivity(id);
        login.Order.OnSyncActivity();
        login.Watchdog.Wake();
    }

    public bool TryRelease(ContentHash id) => login.Clean.TryRelease(id);

    public Reject? BeforeDelete(ContentHash id) => login.Copies.OnDropping(id);

    public void BeforeStop()
    {
        login.States.SaveChanged();
        OpenObjects.TryStore(login.Clean.MarkChanged);
        login.SaveMark();
    }

    private ServerCollection? CollectionOf(ContentHash id) => login.Collections.GetValueOrDefault(id);
}
